package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.option.NodeOptions;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.server.ClusterLimits;
import io.submarine.cluster.internal.server.storage.SnapshotPolicy;
import io.submarine.cluster.internal.server.write.GroupCommit;

/**
 * The settings of a server.
 *
 * @param cluster the name of the cluster
 * @param displayName the name that identifies the cluster in messages
 * @param self the address by which the other servers know this server
 * @param peers the server list. If it does not contain this server, this server is meant
 * to leave the cluster
 * @param dataDirectory the directory for this server's files, which must not be shared
 * with another server
 * @param bind the address to which the cluster port is bound
 * @param electionTimeout how long a follower waits without contact with a leader before
 * it starts an election
 * @param stallTimeout how long a server component may make no progress before it is
 * considered hung
 * @param quorumLossAfter how long the server may be without a leader before the quorum is
 * considered lost
 * @param recoveryDelay the longest time for which this server, as the leader, lets a
 * holder trust a lock, and the shortest time that a recovery waits; zero for no limit
 * @param localReadsWithoutQuorum whether local reads are served while the quorum is lost
 * @param reportInterval how often the leader reports the members that are sending
 * heartbeats
 * @param formatLevel the highest format level that this server can apply
 * @param limits the configured limits, with 0 for a size that follows the heap, or
 * {@code null} to keep the cluster's current limits
 * @param storeShare the size in bytes of the largest key-value store that fits in this
 * server's heap, alongside a change feed of a quarter of that size
 * @param topicBufferBytes the capacity of the buffer for relayed topic messages
 * @param snapshots the conditions that trigger a snapshot
 * @param writes the limits for writes that are queued on the leader
 * @param minFreeDisk the number of bytes of disk space to keep free in addition to the
 * room for a snapshot, or 0 to disable the check
 * @param restoreFrom the backup that this server restores if it bootstraps the cluster
 * @param nodeOptions a customizer that is applied to JRaft's options after all other
 * settings
 */
public record ServerSettings(String cluster, String displayName, ServerAddress self, List<ServerAddress> peers,
		Path dataDirectory, ServerAddress bind, Duration electionTimeout, Duration stallTimeout,
		Duration quorumLossAfter, Duration recoveryDelay, boolean localReadsWithoutQuorum, Duration reportInterval,
		int formatLevel, @Nullable Limits limits, long storeShare, long topicBufferBytes,
		SnapshotPolicy.Triggers snapshots, GroupCommit.Limits writes, long minFreeDisk, @Nullable Path restoreFrom,
		Consumer<NodeOptions> nodeOptions) {

	/** The election timeouts without a leader, which are more than an election takes. */
	static final int QUORUM_LOSS_TIMEOUTS = 4;

	static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

	private static final Duration MIN_ELECTION_TIMEOUT = Duration.ofMillis(100);

	private static final Duration MAX_ELECTION_TIMEOUT = Duration.ofMinutes(1);

	private static final Duration MIN_STALL_TIMEOUT = Duration.ofSeconds(2);

	private static final Duration MAX_STALL_TIMEOUT = Duration.ofDays(1);

	/**
	 * Validates the settings.
	 * @throws IllegalArgumentException if a setting is invalid. The message names the
	 * setting and the violated rule
	 */
	public ServerSettings {
		peers = List.copyOf(peers);
		check(cluster.matches("[a-zA-Z][a-zA-Z0-9_-]{0,63}"),
				("The cluster name '%s' must start with a letter, followed by at most 63 letters, digits, "
						+ "'-' or '_'")
					.formatted(cluster));
		check(!peers.isEmpty(), "The server list must not be empty");
		check(peers.stream().distinct().count() == peers.size(),
				"The server list %s contains the same server more than once".formatted(peers));
		check(peers.size() == 1 || peers.stream().noneMatch((peer) -> peer.port() == 0),
				"Port 0 (any free port) is allowed only in a single-server cluster, but the server list is %s"
					.formatted(peers));
		check(electionTimeout.compareTo(MIN_ELECTION_TIMEOUT) >= 0
				&& electionTimeout.compareTo(MAX_ELECTION_TIMEOUT) <= 0,
				"The election timeout (submarine.cluster.election-timeout) is %s, but must be between %s and %s"
					.formatted(electionTimeout, MIN_ELECTION_TIMEOUT, MAX_ELECTION_TIMEOUT));
		check(stallTimeout.compareTo(MIN_STALL_TIMEOUT) >= 0 && stallTimeout.compareTo(MAX_STALL_TIMEOUT) <= 0,
				"submarine.cluster.stall-timeout is %s ms, but must be between 2 seconds and 1 day"
					.formatted(stallTimeout.toMillis()));

		check(minFreeDisk >= 0,
				"submarine.cluster.min-free-disk is %s, but must not be negative".formatted(minFreeDisk));
	}

	/**
	 * Creates settings from the values that users can configure.
	 * @param stallTimeout the stall timeout, or {@code null} for 5 seconds or seven
	 * election timeouts, whichever is longer
	 */
	public ServerSettings(String cluster, String displayName, ServerAddress self, List<ServerAddress> peers,
			Path dataDirectory, ServerAddress bind, Duration electionTimeout, @Nullable Duration stallTimeout,
			Duration recoveryDelay, boolean localReadsWithoutQuorum, @Nullable Limits limits, long topicBufferBytes,
			SnapshotPolicy.Triggers snapshots, GroupCommit.Limits writes, long minFreeDisk, @Nullable Path restoreFrom,
			Consumer<NodeOptions> nodeOptions) {
		this(cluster, displayName, self, peers, dataDirectory, bind, electionTimeout,
				(stallTimeout != null) ? stallTimeout : defaultStallTimeout(electionTimeout),
				electionTimeout.multipliedBy(QUORUM_LOSS_TIMEOUTS), recoveryDelay, localReadsWithoutQuorum,
				REPORT_INTERVAL, FormatLevel.NEWEST, limits, ClusterLimits.storeShare(), topicBufferBytes, snapshots,
				writes, minFreeDisk, restoreFrom, nodeOptions);
	}

	Limits wantedLimits() {
		return (this.limits != null) ? ClusterLimits.wanted(this.limits, this.storeShare) : Limits.getDefaultInstance();
	}

	long storeCapacity() {
		return ClusterLimits.capacity(this.limits, this.storeShare);
	}

	static Duration defaultStallTimeout(Duration electionTimeout) {
		return Duration.ofMillis(Math.max(5000, 7 * electionTimeout.toMillis()));
	}

	private static void check(boolean holds, String message) {
		if (!holds) {
			throw new IllegalArgumentException(message);
		}
	}

}
