package io.submarine.cluster.internal.stats;

import java.time.Instant;
import java.util.Map;

import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

/**
 * The statistics of a server at one moment. No other server is asked for them.
 *
 * @param lastIndex the newest Raft log index on the disk of this server
 * @param committedIndex the newest index that is known to be committed
 * @param appliedIndex the newest index that is applied
 * @param reachablePeers on the leader, the number of servers that have recently answered,
 * including itself; 0 on others
 * @param replicationLag on the leader, the number of log entries that each other server
 * has not acknowledged, without servers that it has not reached yet; empty on others
 * @param writes the writes that are waiting in this server, as leader
 * @param feed the readers of the feed
 * @param store the stored data
 * @param members the registered members
 * @param disk the data directory
 * @param port the cluster port
 */
public record ServerStats(long lastIndex, long committedIndex, long appliedIndex, int reachablePeers,
		Map<ServerAddress, Long> replicationLag, Writes writes, Feed feed, Store store, Members members, Disk disk,
		Port port) {

	/** The statistics of a server that is not running. */
	public static final ServerStats NONE = new ServerStats(0, 0, 0, 0, Map.of(), new Writes(0, 0), new Feed(0, 0),
			new Store(0, 0, 0, 0, 0, 0), new Members(0, 0), Disk.UNKNOWN, new Port(0, Map.of(), 0, 0));

	public ServerStats {
		replicationLag = Map.copyOf(replicationLag);
	}

	/**
	 * Writes that are waiting or in flight.
	 *
	 * @param waiting their number
	 * @param bytes their size
	 */
	public record Writes(int waiting, long bytes) {

	}

	/**
	 * The readers of the feed: watches, listeners and directories of all processes that
	 * are connected to this server.
	 *
	 * @param readers their number
	 * @param lag the number of revisions that the slowest one has not read yet
	 */
	public record Feed(int readers, long lag) {

	}

	/**
	 * The stored data.
	 *
	 * @param entries the number of entries
	 * @param bytes the size of all data, as the limit counts it
	 * @param maxBytes the limit of that size
	 * @param leases the number of leases, including sessions
	 * @param maxLeases the limit of that number
	 * @param sessions the number of client sessions
	 */
	public record Store(int entries, long bytes, long maxBytes, int leases, int maxLeases, int sessions) {

	}

	/**
	 * The members, both servers and clients.
	 *
	 * @param up the number whose heartbeats arrive
	 * @param suspect the number whose heartbeats are missing
	 */
	public record Members(int up, int suspect) {

	}

	/**
	 * The data directory, at most one second old. Unknown sizes are -1.
	 *
	 * @param freeBytes the free space of the disk
	 * @param logBytes the size of the Raft log
	 * @param snapshotBytes the size of the newest snapshot; 0 without one
	 * @param snapshotAt when the newest snapshot was written; {@code null} without one
	 */
	public record Disk(long freeBytes, long logBytes, long snapshotBytes, @Nullable Instant snapshotAt) {

		/** The directory has not been measured yet. */
		public static final Disk UNKNOWN = new Disk(-1, -1, -1, null);

	}

	/**
	 * The cluster port. A connection between two servers is counted by the one that
	 * accepted it.
	 *
	 * @param connections the number of open connections
	 * @param refused the number of connections refused or closed since the start, by
	 * reason
	 * @param receivedBytes the bytes received over accepted connections since the start
	 * @param sentBytes the bytes sent over accepted connections since the start
	 */
	public record Port(int connections, Map<ConnectionRefusal, Long> refused, long receivedBytes, long sentBytes) {

		public Port {
			refused = Map.copyOf(refused);
		}

	}

	/** Why a connection to the cluster port was refused or closed. */
	public enum ConnectionRefusal {

		/** There were too many connections. */
		TOO_MANY,

		/** The peer had no valid certificate or secret. */
		UNPROVEN,

		/** The peer requested something that it may not, or another cluster. */
		NOT_ALLOWED,

		/**
		 * The peer was idle, used another protocol, or sent requests that cost the server
		 * more than the peer.
		 */
		HOSTILE,

		/** The peer was accepted, but no longer answers. */
		SILENT

	}

}
