package io.submarine.cluster;

import java.time.Duration;
import java.util.Optional;

import io.submarine.cluster.discovery.ClusterDirectory;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;

/**
 * A cluster that this process belongs to, as a server or as a client. Each cluster is one
 * bean. The parts of the first cluster are beans as well; the second cluster is the bean
 * {@code workbenchCluster}. Thread-safe.
 * <p>
 * A cluster starts and stops with the application. Other beans can already use it in
 * their constructors, and still in their destroy methods.
 */
public interface Cluster {

	/**
	 * The name of the cluster.
	 * @return {@code submarine-server} or {@code workbench-server}
	 */
	String name();

	/**
	 * What the cluster can do for this process now.
	 * @return the status of {@link #view()}
	 */
	default ClusterStatus status() {
		return view().status();
	}

	/**
	 * The cluster as this process sees it. Sends no message and works in every state.
	 * @return a snapshot
	 */
	ClusterView view();

	/**
	 * This process as the other members see it.
	 * @return the member; empty until this process is registered, or if it is configured
	 * not to register
	 */
	Optional<ClusterMember> self();

	/**
	 * Reads, writes and watches data.
	 * @return the template
	 */
	ClusterMetadataTemplate metadata();

	/**
	 * Locks and leader elections.
	 * @return the locks
	 */
	ClusterLocks locks();

	/**
	 * Publishes events.
	 * @return the publisher
	 */
	ClusterEventPublisher events();

	/**
	 * Finds other processes.
	 * @return the directory
	 */
	ClusterDirectory members();

	/**
	 * Registers the attributes of this process again, because what a
	 * {@link io.submarine.cluster.discovery.ClusterMemberCustomizer} adds has changed.
	 * Returns at once, and repeats the write until it succeeds. Other members receive a
	 * {@code CHANGED} event. Does nothing while this process is not a member: it
	 * registers its present attributes when it joins.
	 */
	void refreshAttributes();

	/**
	 * The server in this process.
	 * @return the server; empty in a client
	 */
	Optional<ClusterServer> server();

	/**
	 * Submissions of this process that are not committed yet.
	 * @return a snapshot
	 */
	RetryQueueView retryQueue();

	/**
	 * Takes this process out of service without ending it, for example before maintenance
	 * of its machine. The process leaves the {@linkplain #members() directory} and its
	 * elections, and its server hands leadership over. The server still votes and stores
	 * data, and this process can still read and write.
	 * <p>
	 * This lasts until {@link #undrain()} or a restart. Blocks until this process has
	 * left the directory and another server leads. Does nothing if this process is
	 * already drained.
	 * @param timeout the maximum time to wait for the jobs that this process runs as a
	 * leader, and then for another leader; after that, leadership is handed over as soon
	 * as possible
	 * @throws IllegalStateException if the server of this process is not running; nothing
	 * has changed then
	 */
	void drain(Duration timeout);

	/**
	 * Returns this process to service: it registers again, is a candidate in its
	 * elections, and its server may lead again. Does nothing if this process is not
	 * drained.
	 */
	void undrain();

	/**
	 * Whether this process is out of service.
	 * @return true from the beginning of {@link #drain}
	 */
	boolean isDrained();

}
