package io.submarine.cluster.internal.stats;

import java.time.Instant;
import java.util.Map;

import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

/**
 * The statistics of a server at one point in time. They are collected locally, without
 * contacting other servers.
 *
 * @param lastIndex the index of the last Raft log entry on this server's disk
 * @param committedIndex the highest log index that this server knows to be committed
 * @param appliedIndex the highest log index that this server has applied
 * @param reachableServers on the Raft leader, the number of servers that have responded
 * recently, including the leader itself; 0 on other servers
 * @param replicationLag on the Raft leader, the number of log entries that each other
 * server has not acknowledged yet, excluding servers that the leader has not reached yet;
 * empty on other servers
 * @param writes the writes that are pending on this server while it is the Raft leader
 * @param feed the statistics of the change feed's readers
 * @param store the statistics of the key-value store
 * @param members the number of registered members by status
 * @param disk the statistics of the data directory
 * @param port the statistics of the cluster port
 */
public record ServerStats(long lastIndex, long committedIndex, long appliedIndex, int reachableServers,
		Map<ServerAddress, Long> replicationLag, Writes writes, Feed feed, Store store, Members members, Disk disk,
		Port port) {

	/** The statistics of a server that is not running. */
	public static final ServerStats NONE = new ServerStats(0, 0, 0, 0, Map.of(), new Writes(0, 0), new Feed(0, 0),
			new Store(0, 0, 0, 0, 0, 0), new Members(0, 0), Disk.UNKNOWN, new Port(0, Map.of(), 0, 0));

	public ServerStats {
		replicationLag = Map.copyOf(replicationLag);
	}

	/**
	 * The writes that are queued or are being replicated.
	 *
	 * @param waiting the number of these writes
	 * @param bytes the total size of these writes in bytes
	 */
	public record Writes(int waiting, long bytes) {

	}

	/**
	 * The readers of the change feed. These are the watches, event listeners and member
	 * directories of all instances that are connected to this server.
	 *
	 * @param readers the number of readers
	 * @param lag the number of changes that the slowest reader has not read yet
	 */
	public record Feed(int readers, long lag) {

	}

	/**
	 * The size of the key-value store and its limits.
	 *
	 * @param entries the number of entries
	 * @param bytes the size of all data in bytes, measured in the same way as for the
	 * limit
	 * @param maxBytes the maximum allowed size in bytes
	 * @param leases the number of leases, including client sessions
	 * @param maxLeases the maximum allowed number of leases
	 * @param sessions the number of client sessions
	 */
	public record Store(int entries, long bytes, long maxBytes, int leases, int maxLeases, int sessions) {

	}

	/**
	 * The number of registered members, including both servers and clients.
	 *
	 * @param up the number of members whose heartbeats are arriving
	 * @param suspect the number of members that have missed heartbeats
	 */
	public record Members(int up, int suspect) {

	}

	/**
	 * The disk usage of the data directory. The measurements are at most one second old,
	 * and a size is -1 if it is unknown.
	 *
	 * @param freeBytes the free space on the disk in bytes
	 * @param logBytes the size of the Raft log in bytes
	 * @param snapshotBytes the size of the latest snapshot in bytes, or 0 if there is no
	 * snapshot
	 * @param snapshotAt when the latest snapshot was written, or {@code null} if there is
	 * no snapshot
	 */
	public record Disk(long freeBytes, long logBytes, long snapshotBytes, @Nullable Instant snapshotAt) {

		/**
		 * The value that is used until the data directory has been measured for the first
		 * time.
		 */
		public static final Disk UNKNOWN = new Disk(-1, -1, -1, null);

	}

	/**
	 * The statistics of the cluster port. A connection between two servers is counted
	 * only by the server that accepted it.
	 *
	 * @param connections the number of open connections
	 * @param refused the number of connections that the server has rejected or closed
	 * since startup, by reason. A reason that has not occurred may be absent
	 * @param receivedBytes the number of bytes received over accepted connections since
	 * startup
	 * @param sentBytes the number of bytes sent over accepted connections since startup
	 */
	public record Port(int connections, Map<ConnectionRefusal, Long> refused, long receivedBytes, long sentBytes) {

		public Port {
			refused = Map.copyOf(refused);
		}

	}

	/**
	 * The reason why the server rejected or closed a connection to the cluster port.
	 */
	public enum ConnectionRefusal {

		/**
		 * The limit on the number of connections was reached.
		 */
		TOO_MANY,

		/**
		 * The peer did not authenticate with a valid certificate or secret.
		 */
		UNPROVEN,

		/**
		 * The peer sent a request that it is not authorized to send, or it addressed a
		 * different cluster.
		 */
		NOT_ALLOWED,

		/**
		 * The peer behaved like an attacker. It stayed idle, used a different protocol,
		 * or sent requests that are cheap to send but expensive for the server to
		 * process.
		 */
		HOSTILE,

		/**
		 * The peer had been accepted but stopped responding.
		 */
		SILENT

	}

}
