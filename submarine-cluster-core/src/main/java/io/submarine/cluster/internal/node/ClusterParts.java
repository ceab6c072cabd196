package io.submarine.cluster.internal.node;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.discovery.FeedClusterDirectory;
import io.submarine.cluster.internal.job.Jobs;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.stats.MonitoredServer;
import org.jspecify.annotations.Nullable;

/**
 * What health, metrics and the endpoints are given of a cluster. The internal parts are
 * {@code null} if the application has replaced the cluster, as by a mock; the server also
 * in a client.
 */
public record ClusterParts(Cluster cluster, @Nullable MonitoredServer server, @Nullable FeedClusterDirectory directory,
		@Nullable TicketLocks locks, @Nullable Jobs jobs) {

	public static ClusterParts of(Cluster cluster, Iterable<ClusterNode> nodes) {
		return ClusterNode.find(nodes, cluster)
			.map((node) -> new ClusterParts(cluster, node.raftServer(), node.members(), node.locks(), node.jobs()))
			.orElseGet(() -> new ClusterParts(cluster, null, null, null, null));
	}

}
