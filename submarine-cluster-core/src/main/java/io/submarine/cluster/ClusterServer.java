package io.submarine.cluster;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The Raft server that is embedded in this instance. A server stores a replica of all
 * data of its cluster and takes part in Raft leader elections. This interface provides
 * administrative operations. To read and write data, use {@link Cluster} instead.
 * <p>
 * Implementations are thread-safe. The server starts and stops with the application. To
 * take it out of service for maintenance, use {@link Cluster#drain}.
 */
public interface ClusterServer {

	/**
	 * Returns the name of the cluster that this server belongs to.
	 * @return the cluster name
	 */
	String cluster();

	/**
	 * Returns the address that other servers and clients use to connect to this server
	 * and to identify it.
	 * @return the address of this server
	 */
	ServerAddress address();

	/**
	 * Returns the current state of the cluster as seen by this server. This method does
	 * not contact other servers, so you can call it regardless of the cluster's status.
	 * @return an immutable view of the current state
	 */
	ClusterView view();

	/**
	 * Returns whether this server has been started and not stopped since. This is not a
	 * health check, because the result remains {@code true} if the server fails after
	 * startup.
	 * @return {@code true} if the server has been started and not stopped
	 */
	boolean isRunning();

	/**
	 * Transfers Raft leadership from this server to any other server.
	 * @param timeout the maximum time to wait for another server to take over
	 * @return a future that completes when this server is no longer the Raft leader. If
	 * this server was not the leader or the transfer fails, the future completes
	 * exceptionally with an {@link IllegalStateException} that describes the reason
	 */
	CompletableFuture<Void> transferLeadership(Duration timeout);

	/**
	 * Transfers Raft leadership from this server to the given server.
	 * @param target the address of the server that should become the Raft leader
	 * @param timeout the maximum time to wait for the target to take over
	 * @return a future that completes as described for
	 * {@link #transferLeadership(Duration)}. If the target is not another server of this
	 * cluster, the future completes exceptionally with an
	 * {@link IllegalArgumentException}
	 */
	CompletableFuture<Void> transferLeadership(ServerAddress target, Duration timeout);

	/**
	 * Returns the servers that have recently responded to this server in its role as the
	 * Raft leader.
	 * @return the addresses of those servers and of this server, or an empty list if this
	 * server is not the Raft leader
	 */
	List<ServerAddress> reachableServers();

	/**
	 * Takes a Raft snapshot immediately and deletes the log entries that the snapshot
	 * covers.
	 * @return a future that completes when the snapshot is on disk, or completes
	 * exceptionally if the snapshot cannot be written
	 */
	CompletableFuture<Void> takeSnapshot();

	/**
	 * Writes a backup of the cluster's data to the given stream. You can restore the
	 * backup by setting {@code submarine.cluster.restore-from}. The backup is a
	 * consistent copy of all data at a single revision, and includes every change that
	 * was acknowledged before this call. The backup is not encrypted.
	 * <p>
	 * You can call this method on the Raft leader or on a follower, and the cluster
	 * continues to serve reads and writes in the meantime. The method waits up to 5
	 * seconds for a quorum and then blocks until the backup is written.
	 * @param out the stream to write to, which is flushed but not closed
	 * @throws ReadFailedException if this server is not running, has no data yet, or
	 * cannot reach a quorum. Nothing has been written to the stream in this case
	 * @throws IOException if writing to the stream fails. The backup is then incomplete,
	 * and a restore rejects it
	 */
	void backup(OutputStream out) throws IOException;

}
