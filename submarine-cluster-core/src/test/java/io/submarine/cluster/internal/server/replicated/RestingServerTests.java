package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.member.HeartbeatSettings;
import io.submarine.cluster.internal.member.MemberRecord;
import io.submarine.cluster.internal.member.MemberRegistration;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.internal.protocol.MemberStatus;
import io.submarine.cluster.internal.protocol.MembersQuery;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.server.read.Replica;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests a real single server while it rests. */
@Tag("server")
class RestingServerTests {

	@Test
	void writeWakesTheWatchdogOfARestingServer(@TempDir Path root) {
		// Only a server on a free port starts without network threads.
		ServerAddress anyPort = new ServerAddress("127.0.0.1", 0);
		InjectedFaults faults = new InjectedFaults();
		JRaftClusterServer server = TestCluster
			.newServer(new TestSettings("resting", anyPort, List.of(anyPort), root).minFreeDisk(0)
				.customizeNodeOptions(faults::install)
				.build());
		try {
			server.start();
			ServerParts runtime = ((ServerCalls) server.local()).parts();
			TestCluster.eventually().until(() -> runtime.watchdog().nanosUntilCheck() == Watchdog.REST_NANOS);
			faults.hang(server, "onApply");
			CompletionStage<Void> endOfRest = server.local().endOfRest();
			assertThat(endOfRest).isNotDone();
			var _ = TestClient.of(server).submit(TestClient.put("key", "value"));
			assertThat(endOfRest).isDone();
			assertThat(runtime.watchdog().nanosUntilCheck()).isEqualTo(Watchdog.PERIOD_NANOS);
			TestCluster.eventually().untilAsserted(() -> assertThat(server.failure()).contains("has not applied"));
		}
		finally {
			faults.heal();
			server.stop();
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void failureOrShutdownEndsTheRest(boolean fails, @TempDir Path root) {
		try (TestCluster cluster = new TestCluster(root, 1)) {
			JRaftClusterServer server = cluster.start().leader();
			CompletionStage<Void> endOfRest = TestCluster.eventually()
				.until(server.local()::endOfRest, (end) -> !end.toCompletableFuture().isDone());
			if (fails) {
				cluster.runtime('a').failure().report("the test has caused a failure");
			}
			else {
				server.stop();
			}
			assertThat(endOfRest).succeedsWithin(Duration.ofSeconds(30));
		}
	}

	@Test
	void watchdogOfARestingServerKeepsMonitoringTheNetworkThreads(@TempDir Path root) {
		try (TestCluster cluster = new TestCluster(root, 1)) {
			cluster.start().leader();
			ServerParts server = cluster.runtime('a');
			TestCluster.eventually().until(server::isResting);
			TestCluster.eventually()
				.during(Duration.ofNanos(4 * Watchdog.PERIOD_NANOS))
				.untilAsserted(() -> assertThat(server.watchdog().nanosUntilCheck()).isEqualTo(Watchdog.PERIOD_NANOS));
		}
	}

	@Test
	void readersSeeCurrentHeartbeatsAndUsageThatAreNotWrittenToTheLog(@TempDir Path root) {
		try (TestCluster cluster = new TestCluster(root, 1,
				(settings) -> settings.reportInterval(Duration.ofMillis(100)))) {
			RoutedClusterClient client = cluster.newClientIn(cluster.start().leader());
			ServerParts server = cluster.runtime('a');
			MemberRecord member = new MemberRecord(MemberKeys.PREFIXES.get(0) + "a", ByteString.copyFromUtf8("{}"),
					null);
			AtomicInteger usage = new AtomicInteger();
			Duration limit = Duration.ofSeconds(30);
			MemberRegistration registration = new MemberRegistration(client, () -> member,
					new HeartbeatSettings(Duration.ofSeconds(1), limit, limit),
					() -> new byte[] { (byte) usage.incrementAndGet() }, (lease, replaced) -> {
					});
			try {
				assertThat(registration.start()).succeedsWithin(limit);
				// A read that waits for a member report would postpone the rest.
				TestCluster.eventually().until(server::isResting);
				Query query = Query.newBuilder().setMembers(MembersQuery.getDefaultInstance()).build();
				TestCluster.eventually().untilAsserted(() -> {
					MemberStatus read = client.query("read the members", query, limit)
						.join()
						.getMembers()
						.getMembers(0)
						.getStatus();
					MemberStatus logged = Replica.members(server.state()).get(0).getStatus();
					assertThat(logged.getUsage()).isNotEmpty();
					assertThat(read.getHeartbeatMillis()).isGreaterThan(logged.getHeartbeatMillis());
					assertThat(read.getUsage().byteAt(0) - logged.getUsage().byteAt(0)).isGreaterThan(1);
				});
				assertThat(cluster.leader().heartbeats()).isGreaterThan(2);
			}
			finally {
				registration.close(limit);
			}
		}
	}

}
