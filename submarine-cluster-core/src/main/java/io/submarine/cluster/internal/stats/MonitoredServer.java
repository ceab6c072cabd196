package io.submarine.cluster.internal.stats;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Collection;
import java.util.Optional;
import java.util.function.BiConsumer;

import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.LocalServer;
import org.jspecify.annotations.Nullable;

/**
 * Extends {@link ClusterServer} with the operations that only the library uses: starting,
 * stopping and draining, and those for metrics, health and the cluster endpoint. Every
 * server that this library creates implements this interface. Implementations are
 * thread-safe.
 */
public interface MonitoredServer extends ClusterServer, AutoCloseable {

	/**
	 * Starts this server. The server binds its port, opens its data directory and joins
	 * the cluster. This method returns without waiting for other servers or for a Raft
	 * leader. Does nothing if the server is already running.
	 * @throws IllegalStateException if the server cannot be started. The message
	 * describes the cause and how to fix it. No resources are left open
	 */
	void start();

	/**
	 * Stops this server gracefully. If the server is the Raft leader, it first transfers
	 * leadership. It then closes its files and stops its threads. Does nothing if the
	 * server is not running.
	 */
	void stop();

	/**
	 * Stops this server by calling {@link #stop()}.
	 */
	@Override
	default void close() {
		stop();
	}

	/**
	 * Returns the interface through which the client in the same JVM calls this server.
	 * @return an object that remains valid across restarts, and rejects calls while the
	 * server is stopped
	 */
	LocalServer local();

	/**
	 * Signals that the application has finished starting.
	 */
	default void applicationReady() {
	}

	/**
	 * Signals that a graceful shutdown has started.
	 */
	default void applicationStopping() {
	}

	/**
	 * Sets whether this server avoids being the Raft leader. The setting applies until
	 * you change it or the server is stopped.
	 * <p>
	 * A server that avoids leadership transfers it as soon as another server is able to
	 * take over. The server continues to vote and to store data, and it still acts as the
	 * leader if no other server can. The fault tolerance of the cluster is therefore not
	 * reduced.
	 * @param avoid {@code true} to avoid leadership, or {@code false} to restore the
	 * normal behavior
	 * @throws IllegalStateException if the server is not running
	 */
	void avoidLeadership(boolean avoid);

	/**
	 * Returns whether this server {@linkplain #avoidLeadership avoids being the Raft
	 * leader}.
	 * @return {@code true} if the server is running and avoids leadership
	 */
	boolean avoidsLeadership();

	/**
	 * Collects the statistics of this server. This method does not contact other servers
	 * and never blocks.
	 * @return the statistics, or {@link ServerStats#NONE} if the server is not running
	 */
	ServerStats stats();

	/**
	 * Returns the failure that currently prevents this server from taking part in its
	 * cluster. This method never blocks.
	 * @return a description of the failure, or {@code null} if the server has not failed
	 * or has since restarted and caught up
	 */
	@Nullable String failure();

	/**
	 * Returns how many times this server has restarted after a failure.
	 * @return the number of restarts since this object was created
	 */
	long restarts();

	/**
	 * Returns how often this server has logged that data was lost or is about to be lost.
	 * @return the number of reports since the process started
	 */
	long dataLossReports();

	/**
	 * Returns how many heartbeats this server has received as the Raft leader.
	 * @return the number of heartbeats since this object was created
	 */
	long heartbeats();

	/**
	 * Sets the observer of this server. The observer stays registered when the server is
	 * stopped and started again.
	 * @param observer the observer, which replaces the previous one, or
	 * {@link ServerObserver#NONE} to remove the previous one
	 */
	void observe(ServerObserver observer);

	/**
	 * Adds a listener for changes of this server's view, including changes of the voters.
	 * The listener stays registered when the server is stopped and started again.
	 * @param listener receives the previous view and the new view
	 */
	void addListener(BiConsumer<ClusterView, ClusterView> listener);

	/**
	 * Returns a view of the state that this server has applied. This method is cheap
	 * because it does not copy the state.
	 * @return an immutable view of the state at one revision, or an empty optional if the
	 * server is not running
	 */
	Optional<ReplicaView> replica();

	/**
	 * Opens a stream with the same content that {@link #backup} writes. The revision of
	 * the backup is fixed by the time this method returns.
	 * @param local whether to use the state that this server has applied locally, which
	 * also works without a quorum
	 * @return the backup as a stream, which does not need to be closed
	 * @throws io.submarine.cluster.ReadFailedException under the same conditions as
	 * {@link #backup}
	 */
	InputStream openBackup(boolean local);

	/**
	 * Returns the servers of the cluster and their status. This method does not contact
	 * other servers and never blocks.
	 * @return the servers, or {@link VotersView#NONE} if this server is not running
	 */
	VotersView voters();

	/**
	 * Recovers the cluster from the data of this server after a majority of the voters
	 * has been permanently lost. Writes that only the lost servers had stored are lost.
	 * <p>
	 * A recovery releases all locks, so this method first waits until no instance can
	 * still believe that it holds one. It returns when this server has restarted as the
	 * only voter.
	 * @param lost all voters that are not running with their data
	 * @return instructions that tell the operator what to do next
	 * @throws IllegalStateException if the cluster does not need to be recovered, or if
	 * this recovery could lose more data than necessary. The message states the reason,
	 * and nothing has been changed
	 * @throws java.io.UncheckedIOException if the data directory could not be read or
	 * written
	 */
	String recover(Collection<ServerAddress> lost);

	@Override
	default void backup(OutputStream out) throws IOException {
		openBackup(false).transferTo(out);
		out.flush();
	}

}
