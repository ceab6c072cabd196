package io.submarine.cluster.internal.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.GreetingReply;
import io.submarine.cluster.internal.protocol.GreetingReply.Verdict;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.stats.ServerStats.ConnectionRefusal;
import io.submarine.cluster.internal.transport.frame.FrameType;
import io.submarine.cluster.testing.Addresses;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests connection failures. Each failure reports whether the request may have reached
 * the server.
 */
@Tag("server")
class LostConnectionTests {

	private final Loopback loopback = new Loopback();

	@AfterEach
	void closeAll() {
		this.loopback.close();
	}

	@Test
	void callsFailAsNotSentWhenTheConnectionIsRefused() {
		ServerAddress unused = freeAddress();
		Connection connection = this.loopback.connect(unused, TransportSettings.DEFAULT);
		Inbox inbox = new Inbox();
		connection.call(Loopback.request(1), inbox);
		Loopback.soon().until(() -> inbox.size() == 1);
		assertUnsent(inbox.failures, unused);
		connection.call(Loopback.request(2), inbox);
		assertThat(inbox.failures).as("at once, once the first attempt has failed").hasSize(2);
		assertUnsent(inbox.failures, unused);
	}

	@Test
	void callFailsAsNotSentWhenConnectingToAnUnresponsiveServerTimesOut() throws IOException {
		try (ServerSocket mute = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
			ServerAddress address = new ServerAddress("127.0.0.1", mute.getLocalPort());
			Connection connection = this.loopback.connect(address, withShortTimeout());
			Inbox inbox = new Inbox();
			connection.call(Loopback.request(1), inbox);
			Loopback.soon().until(() -> inbox.size() == 1);
			assertUnsent(inbox.failures, address);
		}
	}

	/** This happens, for example, when the client's machine loses power. */
	@Test
	void serverClosesASilentConnectionButNotAnIdleClient() throws IOException {
		try (AttackedPort port = new AttackedPort(withShortSilence()); RawConnection dead = port.connect().greet()) {
			dead.readToEnd();
			assertThat(port.isClientFromBeforeUp()).isTrue();
			port.assertUnharmed();
			assertThat(port.port().stats().refused()).containsEntry(ConnectionRefusal.SILENT, 1L);
		}
	}

	@Test
	void requestWithoutATimeoutFailsWhenTheServerFallsSilent() throws IOException {
		assertThat(failureAfter(withShortSilence(),
				RawConnection.frameBytes(FrameType.GREETING, 0,
						GreetingReply.newBuilder().setVerdict(Verdict.ACCEPTED).build().toByteArray())))
			.returns(true, LinkException::sent)
			.hasMessageContaining("the server stopped responding");
	}

	@Test
	void serverOfAnEarlierReleaseIsReportedWithTheUpgradeStep() throws IOException {
		byte[] http2Settings = { 0, 0, 6, 4, 0, 0, 0, 0, 0, 0, 3, 0, 0, 1, 0 };
		assertThat(failureAfter(withShortSilence(), http2Settings)).returns(true, LinkException::refused)
			.hasMessageContainingAll("runs an earlier release", "stop all instances of the earlier release");
	}

	@Test
	void otherProgramAtTheAddressOfAServerIsNamedAsTheCause() throws IOException {
		assertThat(failureAfter(withShortSilence(), "HTTP/1.1 400 \r\n\r\n".getBytes(StandardCharsets.US_ASCII)))
			.returns(false, LinkException::sent)
			.hasMessageContaining("the server does not use the protocol of the cluster port");
	}

	/** Returns how a request fails if the server sends only the given bytes. */
	private LinkException failureAfter(TransportSettings settings, byte[] bytes) throws IOException {
		try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
			Inbox inbox = new Inbox();
			this.loopback.connect(new ServerAddress("127.0.0.1", server.getLocalPort()), settings)
				.call(Loopback.request(1).toBuilder().clearTimeoutMillis().build(), inbox);
			try (Socket socket = server.accept()) {
				socket.getOutputStream().write(bytes);
				Loopback.soon().until(() -> inbox.size() == 1);
			}
			return inbox.failures.getFirst();
		}
	}

	private static TransportSettings withShortSilence() {
		return Loopback.settings(new LinkSettings(Duration.ofMinutes(1), Duration.ofSeconds(6)));
	}

	@Test
	void pendingRequestsFailAsPossiblySentWhenTheConnectionIsLost() {
		ScriptedService service = ScriptedService.silentAfter(1);
		ClusterPort port = this.loopback.port(service);
		Connection connection = this.loopback.connected(port);
		Inbox inbox = new Inbox();
		connection.call(Loopback.request(1), inbox);
		connection.call(Loopback.request(2), inbox);
		Loopback.soon().until(() -> service.requests.size() == 3);
		port.close();
		Loopback.soon().until(() -> inbox.size() == 2);
		assertThat(inbox.failures).hasSize(2).allMatch(LinkException::sent);
		connection.call(Loopback.request(3), inbox);
		assertThat(inbox.failures).hasSize(3);
		assertThat(inbox.failures.get(2).sent()).isFalse();
	}

	@Test
	void clientReconnectsAfterTheServerRestarts() {
		ClusterPort first = this.loopback.port(ScriptedService.answering());
		ServerAddress address = Loopback.address(first);
		Connection connection = this.loopback.connected(first);
		first.close();
		Loopback.soon().until(() -> isDown(connection));
		this.loopback.port(ScriptedService.answering(), address, TransportSettings.DEFAULT);
		Loopback.ask(connection);
	}

	@Test
	void clientConnectsToAServerThatStartsLater() {
		ServerAddress address = freeAddress();
		Connection connection = this.loopback.connect(address, TransportSettings.DEFAULT);
		Loopback.soon().until(() -> isDown(connection));
		this.loopback.port(ScriptedService.answering(), address, TransportSettings.DEFAULT);
		Loopback.ask(connection);
	}

	@Test
	void requestFailsAsNotSentWhenTheServerBelongsToAnotherCluster() {
		ScriptedService service = ScriptedService.answering();
		ClusterPort port = this.loopback.port(service);
		Connection connection = this.loopback.connector("workbench-server", TransportSettings.DEFAULT)
			.connect(Loopback.address(port));
		Inbox inbox = new Inbox();
		connection.call(Loopback.request(1), inbox);
		Loopback.soon().until(() -> inbox.size() == 1);
		assertUnsent(inbox.failures, Loopback.address(port));
		assertThat(inbox.failures.get(0)).hasMessageContaining("does not belong to cluster 'workbench-server'");
		assertThat(service.requests).isEmpty();
	}

	@Test
	void unansweredCallFailsAfterItsTimeout() {
		Connection connection = this.loopback.connected(this.loopback.port(ScriptedService.silentAfter(1)));
		Inbox inbox = new Inbox();
		connection.call(Loopback.request(1).toBuilder().setTimeoutMillis(50).build(), inbox);
		Loopback.soon().until(() -> inbox.size() == 1);
		assertThat(inbox.failures).singleElement().returns(true, LinkException::sent);
	}

	@Test
	void closeFailsPendingCallsAndStreams() {
		Connection connection = this.loopback.connected(this.loopback.port(ScriptedService.silentAfter(1)));
		Inbox inbox = new Inbox();
		StreamInbox<FeedChunk> feed = new StreamInbox<>();
		connection.call(Loopback.request(1), inbox);
		connection.feed(FeedRequest.getDefaultInstance(), feed);
		connection.close();
		Loopback.soon().until(() -> inbox.size() == 1 && feed.failures.size() == 1);
		connection.call(Loopback.request(2), inbox);
		Loopback.soon().until(() -> inbox.size() == 2);
		assertThat(inbox.failures.get(1).sent()).isFalse();
	}

	@Test
	void streamFailsInsteadOfWaitingWhileDisconnected() {
		Connection connection = this.loopback.connect(freeAddress(), TransportSettings.DEFAULT);
		Loopback.soon().until(() -> isDown(connection));
		StreamInbox<FeedChunk> feed = new StreamInbox<>();
		connection.feed(FeedRequest.getDefaultInstance(), feed).request(1);
		Loopback.soon().until(() -> feed.failures.size() == 1);
		assertThat(feed.failures.get(0).sent()).isFalse();
	}

	private static boolean isDown(Connection connection) {
		Inbox inbox = new Inbox();
		connection.call(Loopback.request(Long.MIN_VALUE), inbox);
		Loopback.soon().until(() -> inbox.size() == 1);
		return inbox.failures.size() == 1;
	}

	private static void assertUnsent(List<LinkException> failures, ServerAddress address) {
		assertThat(failures).isNotEmpty()
			.noneMatch(LinkException::sent)
			.allSatisfy((failure) -> assertThat(failure).hasMessageContaining(address.toString()));
	}

	private static TransportSettings withShortTimeout() {
		LinkSettings links = LinkSettings.DEFAULT;
		return Loopback.settings(new LinkSettings(Duration.ofMillis(300), links.silence()));
	}

	/** Returns an address on which no server is listening. */
	private static ServerAddress freeAddress() {
		return Addresses.onLoopback(1).get(0);
	}

}
