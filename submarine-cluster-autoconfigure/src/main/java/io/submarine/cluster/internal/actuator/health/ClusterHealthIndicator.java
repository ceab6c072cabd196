package io.submarine.cluster.internal.actuator.health;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.stats.DatabaseView;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.stats.RetryQueueView;
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.stats.VotersView;

import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;

/**
 * {@link HealthIndicator} that reports the state of a cluster as seen by this instance.
 * The status is {@code UP} while reads and writes work, {@code OUT_OF_SERVICE} while the
 * cluster is starting or read-only, and {@code DOWN} while it is unavailable or stopped.
 * It is also {@code OUT_OF_SERVICE} while a watch cannot deserialize an entry, because
 * the application's copy of that entry is stale. The check makes no network calls, so it
 * always returns immediately.
 * <p>
 * Do not use this indicator in a probe. In a readiness probe, it would take all instances
 * out of service when the database is down or the quorum is lost. In a liveness probe, it
 * would restart them, which does not end the outage.
 */
public class ClusterHealthIndicator extends AbstractHealthIndicator {

	private static final int MAX_LISTED_KEYS = 10;

	private final ClusterParts parts;

	public ClusterHealthIndicator(ClusterParts parts) {
		super("Cluster health check failed");
		this.parts = parts;
	}

	/** Collects the details only for a caller who may see them. */
	@Override
	public Health health(boolean includeDetails) {
		return includeDetails ? health() : Health.status(status(this.parts.cluster().view().status())).build();
	}

	@Override
	protected void doHealthCheck(Health.Builder builder) {
		ClusterView view = this.parts.cluster().view();
		builder.status(status(view.status()))
			.withDetail("cluster", view.cluster())
			.withDetail("status", view.status().name())
			.withDetail("self", view.self())
			.withDetail("role", view.role().name())
			.withDetail("leader", (view.leader() != null) ? view.leader().toString() : "none")
			.withDetail("term", view.term())
			.withDetail("revision", view.revision())
			.withDetail("staleness", view.staleness().toString())
			.withDetail("retryQueue", describe(this.parts.retryQueue().get()));
		MonitoredServer server = this.parts.localServer();
		Supplier<DatabaseView> database = this.parts.database();
		if (database != null) {
			addDatabaseDetails(builder, view, database.get());
		}
		else if (server != null) {
			addRaftDetails(builder, view, server);
		}
		String failure = (server != null) ? server.failure() : null;
		if (failure != null) {
			builder.withDetail("serverFailure", failure);
		}
		if (view.detail() != null) {
			builder.withDetail("reason", view.detail());
		}
		List<String> unreadable = unreadableKeys();
		if (!unreadable.isEmpty()) {
			builder.withDetail("unreadableEntries", unreadable);
		}
	}

	private List<String> unreadableKeys() {
		ClusterParts.Services services = this.parts.services();
		return (services != null) ? services.staleEntries().keys(MAX_LISTED_KEYS) : List.of();
	}

	private static void addRaftDetails(Health.Builder builder, ClusterView view, MonitoredServer server) {
		VotersView voters = server.voters();
		builder.withDetail("server", describe(view, server.stats()))
			.withDetail("servers", voters.servers().stream().map(ClusterHealthIndicator::describe).toList());
		if (view.leader() != null) {
			builder.withDetail("failuresTolerated", voters.failuresTolerated());
		}
		if (voters.waitingFor() != null) {
			builder.withDetail("waitingFor", voters.waitingFor());
		}
	}

	private static void addDatabaseDetails(Health.Builder builder, ClusterView view, DatabaseView database) {
		Map<String, Object> details = new LinkedHashMap<>();
		details.put("writable", database.problem() == null);
		if (database.lag() != null) {
			details.put("lag", database.lag().toString());
			details.put("logRows", database.logRows());
			details.put("logBytes", database.logBytes());
			details.put("lastSnapshot", Objects.toString(database.snapshotAt(), "none"));
			details.put("compactionDelay", database.compactionDelay().toString());
		}
		builder.withDetail("database", details)
			.withDetail("servers",
					view.servers().stream().map((server) -> Map.of("address", server.toString())).toList());
		if (database.problem() != null) {
			builder.withDetail("databaseProblem", database.problem());
		}
	}

	private static Map<String, Object> describe(RetryQueueView queue) {
		Map<String, Object> details = new LinkedHashMap<>();
		details.put("depth", queue.depth());
		details.put("oldestAge", queue.oldestAge().toString());
		details.put("rejected", queue.rejected());
		details.put("retried", queue.retried());
		return details;
	}

	private static Map<String, Object> describe(ClusterView view, ServerStats stats) {
		Map<String, Object> details = new LinkedHashMap<>();
		details.put("committedIndex", stats.committedIndex());
		details.put("appliedIndex", stats.appliedIndex());
		details.put("indexLag", Math.max(0, stats.committedIndex() - stats.appliedIndex()));
		details.put("voters", view.servers().size());
		if (view.role() == RaftRole.LEADER) {
			details.put("reachableServers", stats.reachableServers());
		}
		details.put("queueDepth", stats.writes().waiting());
		details.put("diskFreeBytes", stats.disk().freeBytes());
		Instant snapshotAt = stats.disk().snapshotAt();
		details.put("lastSnapshot", (snapshotAt != null) ? snapshotAt.toString() : "none");
		return details;
	}

	private static Map<String, Object> describe(VotersView.Server server) {
		Map<String, Object> details = new LinkedHashMap<>();
		details.put("address", server.address().toString());
		if (server.id() != null) {
			details.put("id", server.id());
		}
		details.put("voter", server.voter());
		details.put("reachable", server.reachable());
		if (server.lag() != null) {
			details.put("lag", server.lag());
		}
		return details;
	}

	private Status status(ClusterStatus status) {
		return switch (status) {
			case AVAILABLE -> unreadableKeys().isEmpty() ? Status.UP : Status.OUT_OF_SERVICE;
			case STARTING, READ_ONLY -> Status.OUT_OF_SERVICE;
			case UNAVAILABLE, STOPPED -> Status.DOWN;
		};
	}

}
