package io.submarine.cluster.internal.stats;

import java.io.InputStream;
import java.util.Collection;
import java.util.Optional;

import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

/**
 * A server with what metrics, health and the endpoint show of it. Every server of this
 * library is one. Thread-safe.
 */
public interface MonitoredServer extends ClusterServer {

	/**
	 * Collects the statistics of this server. Sends no message and never waits.
	 * @return the statistics; {@link ServerStats#NONE} while the server does not run
	 */
	ServerStats stats();

	/**
	 * Returns why this server takes no part in its cluster after a failure. Never waits.
	 * @return {@code null} if it has not failed, or has started again and caught up
	 */
	@Nullable String failure();

	/**
	 * Counts how often this server has started again after a failure.
	 * @return the number since this object was created
	 */
	long restarts();

	/**
	 * Counts how often this instance has given up its data for that of another cluster.
	 * @return the number since this object was created
	 */
	long dataDiscarded();

	/**
	 * Sets the observer of this server, from now on and over starts and stops.
	 * @param observer replaces the one before; {@link ServerObserver#NONE} for none
	 */
	void observe(ServerObserver observer);

	/**
	 * Shows what this server has applied. Costs nothing.
	 * @return the state at one revision, which does not change any more; empty while the
	 * server does not run
	 */
	Optional<ReplicaView> replica();

	/**
	 * Returns what {@link #backup} writes. The revision is fixed when this call returns.
	 * @param local true for the state that this server has applied, also without a quorum
	 * @return a stream that needs no closing
	 * @throws io.submarine.cluster.ReadFailedException as {@link #backup}
	 */
	InputStream openBackup(boolean local);

	/**
	 * Shows the servers of the cluster. Sends no message and never waits.
	 * @return the servers; {@link VotersView#NONE} while the server does not run
	 */
	VotersView voters();

	/**
	 * Continues the cluster with the data of this server, after the majority of the
	 * voters was lost for good. First waits until no process trusts a lock. Returns when
	 * this server has started again, as the only voter. Writes that only the lost servers
	 * had are lost with them.
	 * @param lost all voters that do not run with their data
	 * @return what the operator has to do next
	 * @throws IllegalStateException with the reason, if the cluster needs no recovery, or
	 * this one would lose more than necessary. Nothing has changed
	 * @throws java.io.UncheckedIOException if the files could not be read or written
	 */
	String recover(Collection<ServerAddress> lost);

}
