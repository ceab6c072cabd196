package io.submarine.cluster.internal.instance;

import java.util.Optional;
import java.util.function.Supplier;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.client.StaleEntries;
import io.submarine.cluster.internal.event.ClusterEventTemplate;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.member.FeedClusterMembers;
import io.submarine.cluster.internal.stats.DatabaseView;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.stats.RetryQueueView;
import io.submarine.cluster.internal.store.TransientEntries;
import io.submarine.cluster.internal.task.JobTemplate;
import io.submarine.cluster.internal.task.TaskEngine;
import io.submarine.cluster.internal.task.TaskTemplate;
import io.submarine.cluster.internal.topic.Topics;
import org.jspecify.annotations.Nullable;

/**
 * Gives the integrations and the Actuator support access to the internal components of a
 * cluster. They must not call a {@link ClusterInstance} directly, because the application
 * may have replaced the {@link Cluster} bean, for example with a mock.
 *
 * @param cluster the bean that the application uses
 * @param server the server, or {@code null} for a client or a replaced bean
 * @param localServer the server in this process, which a client has too in database mode
 * @param database the state of database mode, or {@code null} if that mode is not in use
 * @param retryQueue the state of the retry queue, which is empty for a replaced bean
 * @param services the other components, or {@code null} for a replaced bean
 */
public record ClusterParts(Cluster cluster, @Nullable MonitoredServer server, @Nullable MonitoredServer localServer,
		@Nullable Supplier<DatabaseView> database, Supplier<RetryQueueView> retryQueue, @Nullable Services services) {

	public static ClusterParts of(Cluster cluster, Iterable<ClusterInstance> instances) {
		for (ClusterInstance instance : instances) {
			if (instance.name().equals(cluster.name())) {
				return new ClusterParts(cluster, instance.monitoredServer(), instance.server,
						instance.mode.databaseView(), instance.client::retryQueue,
						new Services(instance.name(), instance.client.displayName(), instance.application.name(),
								instance.members(), instance.locks(), instance.engine(), instance.jobs(),
								instance.tasks(), instance.events(), instance.topics(), instance.transientEntries(),
								instance.client.staleEntries()));
			}
		}
		return new ClusterParts(cluster, null, null, null, () -> RetryQueueView.EMPTY, null);
	}

	/**
	 * Returns the services of a cluster, or an empty result if its bean is missing or has
	 * been replaced.
	 */
	public static Optional<Services> findServices(@Nullable Cluster cluster, Iterable<ClusterInstance> instances) {
		return Optional.ofNullable(cluster).map((bean) -> of(bean, instances).services());
	}

	/**
	 * The components that every instance has, regardless of its role and mode.
	 */
	public record Services(String clusterName, String displayName, String applicationName, FeedClusterMembers members,
			TicketLocks locks, TaskEngine engine, JobTemplate jobs, TaskTemplate tasks, ClusterEventTemplate events,
			Topics topics, TransientEntries transientEntries, StaleEntries staleEntries) {
	}

}
