package io.submarine.cluster.internal.member;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.server.replicated.JRaftClusterServer;
import io.submarine.cluster.internal.server.replicated.TestCluster;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies that the record of a dead member is removed and never reappears with missing
 * fields, and that two servers on one host have separate records.
 */
@Tag("server")
class OfflineRecordsAreRemovedTests {

	@TempDir
	private Path root;

	private TestCluster cluster;

	private final List<RoutedClusterClient> clients = new ArrayList<>();

	/** The members as each server sees them. */
	private final List<FeedClusterMembers> views = new ArrayList<>();

	@BeforeEach
	void start() {
		this.cluster = new TestCluster(this.root, 3).start();
		for (JRaftClusterServer server : this.cluster.servers()) {
			RoutedClusterClient client = this.cluster.newClientIn(server);
			this.clients.add(client);
			this.views.add(this.cluster.newMembers(client, server.address().toString()));
		}
	}

	@AfterEach
	void stop() {
		this.cluster.close();
	}

	@Test
	void memberThatStopsWithoutDeregisteringIsRemovedOnAllServersAndDoesNotRejoin() {
		RoutedClusterClient process = this.cluster.newClient("python-1");
		RecordingListener listener = new RecordingListener();
		this.views.get(1).listen(listener);
		LivingMember member = LivingMember.of(process,
				MemberRecord.client("python-1").reachedAt("127.0.0.1", 9000).build(Map.of()));
		listener.awaitReceived("JOINED python-1");
		process.stop();
		Awaitility.await().atMost(TestCluster.TIMEOUT).until(() -> listener.received().contains("LOST python-1"));
		for (int i = 0; i < 3; i++) {
			FeedClusterMembers directory = this.views.get(i);
			Awaitility.await().atMost(TestCluster.TIMEOUT).until(() -> directory.find("python-1").isEmpty());
		}
		assertThat(listener.received().stream().filter("JOINED python-1"::equals)).hasSize(1);
		member.close();
	}

	@Test
	void memberThatDeregistersIsReportedAsLeftRatherThanLost() {
		RoutedClusterClient process = this.cluster.newClient("python-1");
		RecordingListener listener = new RecordingListener();
		// Load the directory first, because a member that joins and leaves before the
		// initial load is not reported.
		assertThat(this.views.get(1).list()).isEmpty();
		this.views.get(1).listen(listener);
		// The lease outlasts the test, so its expiry cannot race with the deregistration.
		HeartbeatSettings settings = new HeartbeatSettings(Duration.ofSeconds(3), Duration.ofMinutes(5),
				TestCluster.TIMEOUT);
		MemberRegistration registration = new MemberRegistration(process,
				() -> MemberRecord.client("python-1").build(Map.of()), settings, () -> new byte[0],
				(lease, replaced) -> {
				});
		try {
			assertThat(registration.start()).succeedsWithin(TestCluster.TIMEOUT);
		}
		finally {
			registration.close(TestCluster.TIMEOUT);
		}
		listener.awaitReceived("JOINED python-1", "LEFT python-1");
	}

	@Test
	void runningMemberWhoseRecordIsRemovedRegistersAgainWithAllItsFields() {
		RoutedClusterClient process = this.cluster.newClient("python-1");
		try (LivingMember member = LivingMember.of(process,
				MemberRecord.client("python-1").reachedAt("127.0.0.1", 9000).build(Map.of("gpu", "true")))) {
			long first = member.leaseId();
			new Registrations(this.clients.get(0)).leave(first);
			var back = Awaitility.await()
				.atMost(60, TimeUnit.SECONDS)
				.until(() -> this.views.get(2).find("python-1").orElse(null),
						(found) -> found != null && found.incarnation() > first);
			assertThat(back.port()).isEqualTo(9000);
			assertThat(back.attribute("gpu")).isEqualTo("true");
		}
	}

	@Test
	void twoServersOnOneHostHaveTwoRecords() {
		try (LivingMember first = LivingMember.of(this.clients.get(0), server(0));
				LivingMember second = LivingMember.of(this.clients.get(1), server(1))) {
			assertThat(first.leaseId()).isNotEqualTo(second.leaseId());
			FeedClusterMembers directory = this.views.get(2);
			for (int i = 0; i < 2; i++) {
				var found = directory.await(this.cluster.servers().get(i).address().toString(), TestCluster.TIMEOUT)
					.orElseThrow();
				assertThat(found.host()).isEqualTo("127.0.0.1");
				assertThat(found.port()).isEqualTo(this.cluster.servers().get(i).address().port());
				assertThat(directory.details(found.kind(), found.id()).orElseThrow())
					.containsEntry("SUBMARINE_SERVER_PORT", found.port());
			}
		}
	}

	private MemberRecord server(int index) {
		var address = this.cluster.servers().get(index).address();
		return MemberRecord.server(address).addressIn("SUBMARINE", address).build(Map.of());
	}

}
