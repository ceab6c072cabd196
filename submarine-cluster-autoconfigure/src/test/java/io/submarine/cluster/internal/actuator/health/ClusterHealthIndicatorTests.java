package io.submarine.cluster.internal.actuator.health;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.stats.DatabaseView;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.stats.RetryQueueView;
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.stats.VotersView;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoMoreInteractions;

class ClusterHealthIndicatorTests {

	private static final RetryQueueView QUEUE = new RetryQueueView(7, 900, Duration.ofSeconds(3), 1, 2);

	private final Cluster cluster = mock(Cluster.class);

	private ClusterParts parts = new ClusterParts(this.cluster, null, null, null, () -> QUEUE, null);

	@ParameterizedTest
	@CsvSource({ "AVAILABLE,UP", "STARTING,OUT_OF_SERVICE", "READ_ONLY,OUT_OF_SERVICE", "UNAVAILABLE,DOWN",
			"STOPPED,DOWN" })
	void statusOfTheClusterIsMappedToHealth(ClusterStatus status, String health) {
		assertThat(health(status, null, null).getStatus()).isEqualTo(new Status(health));
		assertThat(new ClusterHealthIndicator(this.parts).health(false)).isEqualTo(Health.status(health).build());
	}

	@Test
	void detailsIncludeRoleLeaderTermAndRetryQueue() {
		Health health = health(ClusterStatus.AVAILABLE, ServerAddress.parse("10.0.0.2"), null);
		assertThat(health.getDetails()).containsEntry("cluster", "submarine-server")
			.containsEntry("status", "AVAILABLE")
			.containsEntry("self", "10.0.0.1:6060")
			.containsEntry("role", "FOLLOWER")
			.containsEntry("leader", "10.0.0.2:6060")
			.containsEntry("term", 3L)
			.containsEntry("revision", 42L)
			.containsEntry("staleness", "PT0.1S")
			.containsEntry("retryQueue", Map.of("depth", 7, "oldestAge", "PT3S", "rejected", 1L, "retried", 2L))
			.doesNotContainKeys("reason", "server");
	}

	@Test
	void detailsOfAServerIncludeItsStatisticsAndPeers() {
		MonitoredServer server = mock(MonitoredServer.class);
		given(server.stats()).willReturn(new ServerStats(12, 10, 7, 0, Map.of(), new ServerStats.Writes(4, 400),
				new ServerStats.Feed(0, 0), new ServerStats.Store(0, 0, 0, 0, 0, 0), new ServerStats.Members(0, 0),
				new ServerStats.Disk(5000, 1, 1, Instant.EPOCH), new ServerStats.Port(0, Map.of(), 0, 0)));
		given(server.voters()).willReturn(
				new VotersView(
						List.of(new VotersView.Server(ServerAddress.parse("a:1"), 11, true, true, 0L),
								new VotersView.Server(ServerAddress.parse("b:2"), null, false, false, null)),
						"start b:2"));
		this.parts = new ClusterParts(this.cluster, server, server, null, () -> QUEUE, null);
		Health health = health(ClusterStatus.AVAILABLE, null, null);
		assertThat(health.getStatus()).isEqualTo(Status.UP);
		assertThat(health.getDetails()).containsEntry("waitingFor", "start b:2")
			.containsEntry("servers",
					List.of(Map.of("address", "a:1", "id", 11, "voter", true, "reachable", true, "lag", 0L),
							Map.of("address", "b:2", "voter", false, "reachable", false)));
		assertThat(health.getDetails()).containsEntry("server",
				Map.of("committedIndex", 10L, "appliedIndex", 7L, "indexLag", 3L, "voters", 0, "queueDepth", 4,
						"diskFreeBytes", 5000L, "lastSnapshot", "1970-01-01T00:00:00Z"));
	}

	@Test
	void detailsShowToleratedFailures() {
		MonitoredServer server = mock(MonitoredServer.class);
		given(server.stats()).willReturn(ServerStats.NONE);
		given(server.voters())
			.willReturn(new VotersView(List.of(new VotersView.Server(ServerAddress.parse("a:1"), 1, true, true, 0L),
					new VotersView.Server(ServerAddress.parse("b:1"), 2, true, true, 0L),
					new VotersView.Server(ServerAddress.parse("c:1"), 3, true, true, 0L),
					new VotersView.Server(ServerAddress.parse("d:1"), 4, false, true, null)), null));
		this.parts = new ClusterParts(this.cluster, server, server, null, () -> QUEUE, null);
		Map<String, Object> details = health(ClusterStatus.AVAILABLE, ServerAddress.parse("a:1"), null).getDetails();
		assertThat(details).containsEntry("failuresTolerated", 1);
	}

	@Test
	void detailsInDatabaseModeDescribeTheLogAndNoQuorum() {
		MonitoredServer server = mock(MonitoredServer.class);
		DatabaseView database = new DatabaseView(null, Duration.ofMillis(50), 7, 900, Instant.EPOCH,
				Duration.ofSeconds(3));
		this.parts = new ClusterParts(this.cluster, server, server, () -> database, () -> QUEUE, null);
		assertThat(health(ClusterStatus.AVAILABLE, ServerAddress.parse("a:1"), null).getDetails())
			.containsEntry("database",
					Map.of("writable", true, "lag", "PT0.05S", "logRows", 7L, "logBytes", 900L, "lastSnapshot",
							"1970-01-01T00:00:00Z", "compactionDelay", "PT3S"))
			.doesNotContainKeys("server", "failuresTolerated", "databaseProblem");
	}

	@Test
	void clientInDatabaseModeReportsItsFailure() {
		MonitoredServer local = mock(MonitoredServer.class);
		given(local.failure()).willReturn("heap too small");
		DatabaseView database = new DatabaseView("heap too small", null, 0, 0, null, Duration.ZERO);
		this.parts = new ClusterParts(this.cluster, null, local, () -> database, () -> QUEUE, null);
		assertThat(health(ClusterStatus.UNAVAILABLE, null, null).getDetails())
			.containsEntry("database", Map.of("writable", false))
			.containsEntry("databaseProblem", "heap too small")
			.containsEntry("serverFailure", "heap too small");
	}

	@Test
	void detailsExplainWhyTheClusterIsReadOnly() {
		Health health = health(ClusterStatus.READ_ONLY, null, "2 of 3 servers are down");
		assertThat(health.getDetails()).containsEntry("leader", "none")
			.containsEntry("reason", "2 of 3 servers are down");
	}

	@Test
	void healthCheckReadsOnlyLocalState() {
		health(ClusterStatus.AVAILABLE, null, null);
		verify(this.cluster).view();
		verifyNoMoreInteractions(this.cluster);
	}

	private Health health(ClusterStatus status, @Nullable ServerAddress leader, @Nullable String detail) {
		given(this.cluster.view()).willReturn(new ClusterView("submarine-server", "10.0.0.1:6060", RaftRole.FOLLOWER,
				status, leader, 3, 42, 50, List.of(), Duration.ofMillis(100), detail));
		return new ClusterHealthIndicator(this.parts).health();
	}

}
