package io.submarine.cluster.internal.metrics;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterRole;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.event.ClusterEventListeners;
import io.submarine.cluster.internal.job.Jobs;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.node.ClusterParts;
import io.submarine.cluster.internal.stats.LeaderChangedEvent;
import io.submarine.cluster.internal.stats.MonitoredServer;
import org.jspecify.annotations.Nullable;

import org.springframework.context.event.EventListener;

/**
 * The meters of the clusters of this process, of its servers and of its event listeners.
 * {@code docs/metrics.md} lists them. Their number does not depend on what is stored.
 * <p>
 * Bind it to one registry, which may be a composite: each server and each listener
 * reports to the last registry only.
 */
public final class ClusterMetrics implements MeterBinder {

	private final List<ClusterParts> clusters;

	private final @Nullable ClusterEventListeners listeners;

	/** The last known leader of each cluster. */
	private final Map<String, ServerAddress> leaders = new ConcurrentHashMap<>();

	private final Map<String, Integer> leaderChanges = new ConcurrentHashMap<>();

	/** Listeners that are registered later have meters, too. */
	public ClusterMetrics(Collection<ClusterParts> clusters, @Nullable ClusterEventListeners listeners) {
		this.clusters = List.copyOf(clusters);
		this.listeners = listeners;
	}

	/**
	 * Counts a change from one leader to another. An election that the same server wins
	 * again does not count.
	 * @param event the change
	 */
	@EventListener
	public void leaderChanged(LeaderChangedEvent event) {
		ServerAddress leader = event.leader();
		if (leader != null) {
			String cluster = event.now().cluster();
			ServerAddress before = this.leaders.put(cluster, leader);
			if (before != null && !before.equals(leader)) {
				this.leaderChanges.merge(cluster, 1, Integer::sum);
			}
		}
	}

	@Override
	public void bindTo(MeterRegistry registry) {
		for (ClusterParts parts : this.clusters) {
			Cluster cluster = parts.cluster();
			Meters meters = new Meters(registry, Tags.of("cluster", cluster.name()));
			bindView(cluster, meters);
			bindRetryQueue(cluster, meters);
			TicketLocks locks = parts.locks();
			if (locks != null) {
				locks.observe(new LockMeters(locks, meters));
			}
			Jobs jobs = parts.jobs();
			if (jobs != null) {
				// No tag "job", which Prometheus sets for what it scrapes.
				jobs.observe((job, cause, missed) -> meters.with("name", job)
					.with("cause", cause.name().toLowerCase(Locale.ROOT))
					.count("jobs.missed", "Times of a job that had no complete run", missed::getAsLong));
			}
			MonitoredServer server = parts.server();
			if (server != null) {
				server.observe(new ServerMeters(server, meters, Clock.SYSTEM::nanoTime));
			}
		}
		if (this.listeners != null) {
			this.listeners.observe((cluster, listener, lag) -> new ListenerMeters(
					new Meters(registry, Tags.of("cluster", cluster, "listener", listener)), lag));
		}
	}

	private void bindView(Cluster cluster, Meters meters) {
		for (ClusterStatus status : ClusterStatus.values()) {
			meters.with("status", status.name())
				.gauge("status", "1 for the status that this process sees, 0 for the others",
						() -> (cluster.status() == status) ? 1 : 0);
		}
		meters.gauge("leading", "1 if this process is the leader, else 0",
				() -> (cluster.view().role() == ClusterRole.LEADER) ? 1 : 0);
		meters.gauge("leader.known", "1 if this process knows a leader, else 0",
				() -> (cluster.view().leader() != null) ? 1 : 0);
		meters.count("leader.changes", "Changes from one leader to another",
				() -> this.leaderChanges.getOrDefault(cluster.name(), 0));
		meters.time("leader.contact", "Time since the last contact with a leader", () -> cluster.view().staleness());
		meters.gauge("term", "Raft term", () -> cluster.view().term());
		meters.gauge("revision", "Newest revision that this process knows", () -> cluster.view().revision());
		meters.gauge("peers", "Voting servers", () -> cluster.view().peers().size());
	}

	private static void bindRetryQueue(Cluster cluster, Meters meters) {
		meters.gauge("retry.depth", "Submissions that are not committed yet", () -> cluster.retryQueue().depth());
		meters.bytes().gauge("retry.size", "Size of these submissions", () -> cluster.retryQueue().bytes());
		meters.time("retry.age", "Age of the oldest submission", () -> cluster.retryQueue().oldestAge());
		meters.count("retry.rejected", "Submissions rejected because the queue was full",
				() -> cluster.retryQueue().rejected());
		meters.count("retry.retried", "Attempts that failed and were repeated", () -> cluster.retryQueue().retried());
	}

}
