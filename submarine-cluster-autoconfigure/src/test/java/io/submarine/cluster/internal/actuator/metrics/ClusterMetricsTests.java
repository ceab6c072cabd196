package io.submarine.cluster.internal.actuator.metrics;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.LeaderChangedEvent;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.event.DeadLetter;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.event.ClusterEventListeners;
import io.submarine.cluster.internal.event.ClusterEventListeners.ListenerObserver;
import io.submarine.cluster.internal.event.ClusterEventListeners.SkipReason;
import io.submarine.cluster.internal.event.ClusterEventTemplate;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.stats.RetryQueueView;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.util.backoff.FixedBackOff;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

class ClusterMetricsTests {

	private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

	@Test
	void metersReportTheClusterStateAndTheRetryQueue() {
		Cluster cluster = cluster("a");
		ClusterView view = new ClusterView("a", "10.0.0.1:6060", RaftRole.LEADER, ClusterStatus.READ_ONLY,
				new ServerAddress("10.0.0.1", 6060), 3, 42, 0, List.of(new ServerAddress("10.0.0.1", 6060)),
				Duration.ofMillis(1_500), null);
		given(cluster.view()).willReturn(view);
		given(cluster.status()).willReturn(view.status());
		RetryQueueView queue = new RetryQueueView(7, 900, Duration.ofSeconds(4), 5, 6);
		new ClusterMetrics(List.of(new ClusterParts(cluster, null, null, null, () -> queue, null)), null)
			.bindTo(this.registry);
		assertThat(gauge("status", "status", "READ_ONLY")).isOne();
		assertThat(gauge("status", "status", "AVAILABLE")).isZero();
		assertThat(gauge("leading")).isOne();
		assertThat(gauge("leader.known")).isOne();
		assertThat(gauge("leader.contact")).isEqualTo(1.5);
		assertThat(gauge("term")).isEqualTo(3);
		assertThat(gauge("revision")).isEqualTo(42);
		assertThat(gauge("servers")).isOne();
		assertThat(gauge("retry.depth")).isEqualTo(7);
		assertThat(gauge("retry.size")).isEqualTo(900);
		assertThat(gauge("retry.age")).isEqualTo(4);
		assertThat(this.registry.get("submarine.cluster.retry.rejected").functionCounter().count()).isEqualTo(5);
		assertThat(this.registry.get("submarine.cluster.retry.retried").functionCounter().count()).isEqualTo(6);
	}

	@Test
	void changeToAnotherLeaderIsCounted() {
		ClusterMetrics metrics = new ClusterMetrics(
				List.of(ClusterParts.of(cluster("a"), List.of()), ClusterParts.of(cluster("b"), List.of())), null);
		metrics.bindTo(this.registry);
		for (Integer leader : new @Nullable Integer[] { 1, null, 1, 2, null, 1 }) {
			metrics.leaderChanged(leader("a", leader));
		}
		metrics.leaderChanged(leader("b", 1));
		assertThat(leaderChanges("a")).isEqualTo(2);
		assertThat(leaderChanges("b")).isZero();
	}

	private double leaderChanges(String cluster) {
		return this.registry.get("submarine.cluster.leader.changes").tag("cluster", cluster).functionCounter().count();
	}

	private static LeaderChangedEvent leader(String cluster, @Nullable Integer leader) {
		ClusterView view = new ClusterView(cluster, "x:1", RaftRole.FOLLOWER, ClusterStatus.AVAILABLE,
				(leader != null) ? new ServerAddress("10.0.0." + leader, 6060) : null, 1, 1, 1, List.of(),
				Duration.ZERO, null);
		return new LeaderChangedEvent(view, view);
	}

	private static Cluster cluster(String name) {
		Cluster cluster = mock(Cluster.class);
		given(cluster.name()).willReturn(name);
		return cluster;
	}

	@Test
	void callsOfAListenerAreCountedAndTimed() {
		ListenerObserver observer = new ListenerMeters(
				new Meters(this.registry, Tags.of("cluster", "submarine-server", "listener", "notes")), () -> 7);
		observer.delivered(2_000_000);
		observer.failed(3_000_000);
		observer.retried();
		observer.deadLettered();
		observer.gap();
		observer.skipped(SkipReason.OWN);
		observer.skipped(SkipReason.OWN);
		assertThat(this.registry.get("submarine.cluster.listener.attempts")
			.tags("listener", "notes", "cluster", "submarine-server", "outcome", "DELIVERED")
			.timer()
			.totalTime(TimeUnit.MILLISECONDS)).isEqualTo(2);
		assertThat(this.registry.get("submarine.cluster.listener.attempts").tag("outcome", "FAILED").timer().count())
			.isOne();
		assertThat(count("retries")).isOne();
		assertThat(count("dead.letters")).isOne();
		assertThat(count("gaps")).isOne();
		assertThat(count("skipped", "reason", "OWN")).isEqualTo(2);
		assertThat(count("skipped", "reason", "CONDITION")).isZero();
		assertThat(gauge("listener.lag")).isEqualTo(7);
	}

	@Test
	void listenerThatIsAddedLaterHasMetersToo() {
		StateMachineClient client = new StateMachineClient();
		ClusterEventTemplate events = new ClusterEventTemplate(client, List.of(), JsonMapper.shared(), () -> "me",
				ClusterMember.Kind.SERVER, null, new ClusterEventTemplate.Settings(new FixedBackOff(), Duration.ZERO,
						false, Duration.ofSeconds(30), ObservationRegistry.NOOP));
		ClusterEventListeners listeners = new ClusterEventListeners(0);
		new ClusterMetrics(List.of(), listeners).bindTo(this.registry);
		listeners.listen(events, "later", DeadLetter.class, (event) -> {
		});
		assertThat(count("gaps", "listener", "later", "cluster", client.cluster())).isZero();
		System.gc();
		assertThat(gauge("listener.lag", "listener", "later")).as("a value, also after garbage collection").isZero();
		client.stop();
	}

	private double count(String name, String... tags) {
		return this.registry.get("submarine.cluster.listener." + name).tags(tags).counter().count();
	}

	private double gauge(String name, String... tags) {
		return this.registry.get("submarine.cluster." + name).tags(tags).gauge().value();
	}

}
