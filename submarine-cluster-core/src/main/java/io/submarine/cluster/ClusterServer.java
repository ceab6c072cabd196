package io.submarine.cluster;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The server of a cluster in this process. It stores a replica of all data and takes part
 * in elections. Applications read and write through the {@link Cluster}; this interface
 * is for operating the server.
 * <p>
 * Thread-safe. A stopped server can be started again.
 */
public interface ClusterServer extends AutoCloseable {

	/**
	 * The cluster that this server belongs to.
	 * @return the name of the cluster
	 */
	String cluster();

	/**
	 * The address by which other servers and clients reach and identify this server.
	 * @return the address
	 */
	ServerAddress address();

	/**
	 * The cluster as this server sees it. Sends no message and works in every state.
	 * @return a snapshot
	 */
	ClusterView view();

	/**
	 * Starts the server: binds the port, opens the data directory and joins the cluster.
	 * Returns without waiting for other servers or a leader. Does nothing if the server
	 * is running.
	 * @throws IllegalStateException if the server cannot start. The message has the
	 * reason and what to do; nothing remains open
	 */
	void start();

	/**
	 * Stops the server. Hands leadership over first, then closes all files and threads.
	 * Does nothing if the server is not running. An instance under a DNS name also hands
	 * its vote on, and waits for that up to
	 * {@code spring.lifecycle.timeout-per-shutdown-phase}.
	 */
	void stop();

	/**
	 * Whether the server was started and not stopped.
	 * @return true also if the server has failed since its start
	 */
	boolean isRunning();

	/**
	 * Hands leadership over to any other server.
	 * @param timeout the maximum time to wait for the other server
	 * @return completes when this server no longer leads; exceptionally with an
	 * {@link IllegalStateException} that has the reason if it still leads or did not lead
	 */
	CompletableFuture<Void> transferLeadership(Duration timeout);

	/**
	 * Hands leadership over to a certain server.
	 * @param target the other server
	 * @param timeout the maximum time to wait for the other server
	 * @return completes as {@link #transferLeadership(Duration)} does; exceptionally with
	 * an {@link IllegalArgumentException} if the target is no other server of the cluster
	 */
	CompletableFuture<Void> transferLeadership(ServerAddress target, Duration timeout);

	/**
	 * Sets whether this server leaves leadership to the others, until the next call or
	 * stop. Such a server hands leadership over as soon as another server can take it. It
	 * still votes and stores data, and leads if no other server can. So the cluster
	 * tolerates as many failures as before.
	 * @param avoid true to avoid leadership
	 * @throws IllegalStateException if the server is not running
	 */
	void avoidLeadership(boolean avoid);

	/**
	 * Whether this server leaves leadership to the others.
	 * @return false also if the server is not running
	 */
	boolean avoidsLeadership();

	/**
	 * The servers that have recently answered this one, if it leads.
	 * @return their addresses and its own; empty if it does not lead
	 */
	List<ServerAddress> reachablePeers();

	/**
	 * Writes a snapshot now and deletes the part of the log that it covers.
	 * @return completes when the snapshot is on disk; exceptionally if it could not be
	 * written
	 */
	CompletableFuture<Void> takeSnapshot();

	/**
	 * Writes a backup of the cluster, for {@code submarine.cluster.restore-from}. It has
	 * all data at one revision, including every change that was acknowledged before this
	 * call. It is not encrypted. Works on the leader and on followers, and pauses neither
	 * reads nor writes. Blocks up to 5 seconds for a quorum, and then while it writes.
	 * @param out the target; flushed, not closed
	 * @throws ReadFailedException if this server is not running, has no data yet, or
	 * reaches no quorum. Nothing was written
	 * @throws IOException if the target fails. A restore rejects the incomplete backup
	 */
	void backup(OutputStream out) throws IOException;

	/** Stops the server, as {@link #stop()}. */
	@Override
	default void close() {
		stop();
	}

}
