package io.submarine.cluster.internal.node;

import java.util.function.Supplier;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.discovery.FeedClusterMembers;
import io.submarine.cluster.internal.job.Jobs;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.stats.DatabaseView;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.topic.Topics;
import org.jspecify.annotations.Nullable;

/**
 * The components of a cluster that the health indicator, the metrics and the endpoints
 * use. All internal components are {@code null} if the application has replaced the
 * cluster bean, for example with a mock. The server is also {@code null} if this instance
 * is a client, and the database is {@code null} unless database mode is used.
 */
public record ClusterParts(Cluster cluster, @Nullable MonitoredServer server, @Nullable FeedClusterMembers directory,
		@Nullable TicketLocks locks, @Nullable Jobs jobs, @Nullable String application,
		@Nullable Supplier<DatabaseView> database, @Nullable Topics topics) {

	public ClusterParts(Cluster cluster, @Nullable MonitoredServer server, @Nullable FeedClusterMembers directory,
			@Nullable TicketLocks locks, @Nullable Jobs jobs) {
		this(cluster, server, directory, locks, jobs, null, null, null);
	}

	public static ClusterParts of(Cluster cluster, Iterable<ClusterNode> nodes) {
		return ClusterNode.find(nodes, cluster)
			.map((node) -> new ClusterParts(cluster, node.raftServer(), node.members(), node.locks(), node.localJobs(),
					node.applicationName(), node.databaseView(), node.topics()))
			.orElseGet(() -> new ClusterParts(cluster, null, null, null, null));
	}

}
