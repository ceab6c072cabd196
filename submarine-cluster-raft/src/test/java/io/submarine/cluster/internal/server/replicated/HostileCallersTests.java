package io.submarine.cluster.internal.server.replicated;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.fuzz.Fuzz;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.Delete;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.KeepAlive;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StatusQuery;
import io.submarine.cluster.internal.stats.ServerStats.ConnectionRefusal;
import io.submarine.cluster.internal.transport.NetworkConnector;
import io.submarine.cluster.internal.transport.Loopback;
import io.submarine.cluster.internal.transport.RawConnection;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.internal.transport.frame.FrameType;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that hostile traffic on the leader's port causes no election and does not change
 * the data on any server.
 */
@Tag("server")
class HostileCallersTests {

	@TempDir
	private static Path root;

	private static TestCluster cluster;

	private static JRaftClusterServer leader;

	private static long term;

	private static int connections;

	@BeforeAll
	static void start() {
		cluster = new TestCluster(root, 3, TestCluster.STEADY).start();
		cluster.put("kept", "as it was");
		leader = cluster.leader();
		term = leader.view().term();
		connections = leader.stats().port().connections();
	}

	@AfterAll
	static void stop() {
		cluster.close();
	}

	@AfterEach
	void leaderIsUnharmed() {
		assertThat(leader.view().leader()).isEqualTo(leader.address());
		assertThat(leader.view().term()).isEqualTo(term);
		assertThat(TestClient.of(leader).read("kept")).isEqualTo("as it was");
		long revision = cluster.put("new", "1").getRevision();
		for (JRaftClusterServer server : cluster.servers()) {
			Awaitility.await().until(() -> server.view().revision() >= revision);
			assertThat(server.local().localGet("kept").getValue().toStringUtf8()).isEqualTo("as it was");
		}
		Awaitility.await()
			.atMost(Duration.ofSeconds(30))
			.untilAsserted(() -> assertThat(leader.stats().port().connections()).isLessThanOrEqualTo(connections));
	}

	private static byte[] call(int type, byte[] message) {
		return RawConnection.conversation(TestCluster.NAME, type, message);
	}

	private static List<byte[]> requests() {
		return Stream
			.of(CallRequest.newBuilder().setId(1).setStatus(StatusQuery.getDefaultInstance()),
					TestClient.get("kept", Query.Consistency.LINEARIZABLE).setId(2).setTimeoutMillis(9),
					CallRequest.newBuilder().setId(3).setKeepAlive(KeepAlive.newBuilder().addLeaseIds(7)))
			.map((request) -> request.build().toByteArray())
			.toList();
	}

	@Test
	void leaderAndDataAreUnaffectedByRandomBytes() {
		List<byte[]> samples = new ArrayList<>();
		requests().forEach((request) -> samples.add(call(FrameType.CALL, request)));
		samples.add(call(FrameType.SCAN, ScanRequest.getDefaultInstance().toByteArray()));
		samples.add(call(FrameType.FEED,
				FeedRequest.newBuilder().setFromRevision(1).addPrefixes("").build().toByteArray()));
		Fuzz.run(samples, HostileCallersTests::send);
	}

	@Test
	void leaderAndDataAreUnaffectedByRandomMessagesInValidFrames() {
		Fuzz.run(requests(), (input) -> send(call(FrameType.CALL, input)));
		Fuzz.run(List.of(FeedRequest.newBuilder().setFromRevision(1).addPrefixes("a").build().toByteArray()),
				(input) -> send(call(FrameType.FEED, input)));
		Fuzz.run(List.of(ScanRequest.newBuilder().setPrefix("a").setPageSize(1).build().toByteArray()),
				(input) -> send(call(FrameType.SCAN, input)));
	}

	@Test
	void commandsOnLockKeysAreRejectedWhenTheOwnerIsMissingOrWrong() {
		String key = "_cluster/locks/job/!1";
		Command.Builder ofHolder = Command.newBuilder().setReservedKeys(true).setOwner(7);
		long lease = cluster.apply(ofHolder.setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(600_000)).build())
			.getLease()
			.getId();
		cluster.apply(ofHolder.setPut(Put.newBuilder().setKey(key).setLeaseId(lease)).build());
		try (NetworkConnector connector = new NetworkConnector(TestCluster.NAME, "stranger",
				TransportSettings.DEFAULT)) {
			Connection connection = connector.connect(leader.address());
			Loopback.ask(connection);
			TestClient client = new TestClient(connection);
			Command.Builder command = Command.newBuilder()
				.setReservedKeys(true)
				.setPut(Put.newBuilder().setKey(key + "0"));
			assertThat(TestClient.await(client.submit(command.build())).getRefusal().getMessage())
				.contains("must specify an owner");
			command.setOwner(9).setDelete(Delete.newBuilder().setKey(key));
			assertThat(TestClient.await(client.submit(command.build())).getCommand().getFailure().getCode())
				.isEqualTo(Failure.Code.NOT_OWNER);
		}
		assertThat(leader.local().localGet(key)).isNotNull();
	}

	/** The flood comes from the same IP address that the other servers use. */
	@Test
	void followerRejoinsAndWritesSucceedWhileTheLeaderIsFloodedWithConnections() throws IOException {
		JRaftClusterServer follower = cluster.followers().get(0);
		AtomicBoolean over = new AtomicBoolean();
		CompletableFuture<Integer> flood = CompletableFuture.supplyAsync(() -> flood(over), Thread.ofPlatform()::start);
		try {
			Awaitility.await().until(() -> refused() > 0);
			follower.stop();
			follower.start();
			TestCluster.awaitStatus(follower, ClusterStatus.AVAILABLE);
			cluster.put("during", "the flood");
		}
		finally {
			over.set(true);
		}
		assertThat(flood.join()).isGreaterThan(1_000);
	}

	/**
	 * Holds more connections than the server allows, and keeps opening new ones. A busy
	 * server is slow to accept connections, so we close none until the server has
	 * rejected one.
	 */
	private static int flood(AtomicBoolean over) {
		Deque<RawConnection> open = new ArrayDeque<>();
		int opened = 0;
		try {
			while (!over.get() || opened <= 1_000) {
				open.add(new RawConnection(leader.address().port()));
				opened++;
				if (open.size() > 400 && refused() > 0) {
					open.remove().close();
				}
			}
			for (RawConnection connection : open) {
				connection.close();
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		return opened;
	}

	private static long refused() {
		return leader.stats().port().refused().get(ConnectionRefusal.TOO_MANY);
	}

	private static void send(byte[] conversation) throws IOException {
		try (RawConnection connection = new RawConnection(leader.address().port())) {
			connection.write(conversation);
		}
	}

}
