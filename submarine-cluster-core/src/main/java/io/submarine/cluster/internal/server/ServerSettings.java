package io.submarine.cluster.internal.server;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.option.NodeOptions;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.TopicLog;
import io.submarine.cluster.internal.server.storage.SnapshotPolicy;
import io.submarine.cluster.internal.server.write.GroupCommit;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a server. Use {@link #builder} to create settings with default values.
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
 * @param limits the cluster-wide limits that this server sets when it is the leader, or
 * {@code null} to keep the cluster's current limits
 * @param storeShare the size in bytes of the largest key-value store that fits in this
 * server's heap, alongside a change feed of a quarter of that size. If {@code limits}
 * sets no store size, the smallest value among the servers applies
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
		check(quorumLossAfter.compareTo(electionTimeout) >= 0,
				("The time after which the quorum is considered lost is %s, but must not be less than the "
						+ "election timeout of %s")
					.formatted(quorumLossAfter, electionTimeout));
		check(reportInterval.toMillis() >= 1,
				"reportInterval is %s, but must be at least 1 ms".formatted(reportInterval));
		check(minFreeDisk >= 0,
				"submarine.cluster.min-free-disk is %s, but must not be negative".formatted(minFreeDisk));
	}

	private static void check(boolean holds, String message) {
		if (!holds) {
			throw new IllegalArgumentException(message);
		}
	}

	/**
	 * Returns a builder that is initialized with the given required settings.
	 */
	public static Builder builder(String cluster, ServerAddress self, List<ServerAddress> peers, Path dataDirectory) {
		return new Builder(cluster, self, peers, dataDirectory);
	}

	/**
	 * A builder for {@link ServerSettings}, which documents the individual settings. Not
	 * thread-safe.
	 */
	public static final class Builder {

		private final String cluster;

		private final ServerAddress self;

		private final List<ServerAddress> peers;

		private final Path dataDirectory;

		private String displayName;

		private ServerAddress bind;

		private Duration electionTimeout = Duration.ofMillis(700);

		private @Nullable Duration quorumLossAfter;

		private @Nullable Duration stallTimeout;

		private Duration recoveryDelay = Duration.ZERO;

		private boolean localReadsWithoutQuorum = true;

		private Duration reportInterval = Duration.ofSeconds(10);

		private int formatLevel = FormatLevel.NEWEST;

		private @Nullable Limits limits;

		private long storeShare = ClusterLimits.storeShare();

		private SnapshotPolicy.Triggers snapshots = SnapshotPolicy.Triggers.DEFAULT;

		private GroupCommit.Limits writes = GroupCommit.Limits.DEFAULT;

		private long minFreeDisk = 64L << 20;

		private long topicBufferBytes = TopicLog.DEFAULT_BYTES;

		private @Nullable Path restoreFrom;

		private Consumer<NodeOptions> nodeOptions = (options) -> {
		};

		private Builder(String cluster, ServerAddress self, List<ServerAddress> peers, Path dataDirectory) {
			this.cluster = cluster;
			this.self = self;
			this.peers = peers;
			this.dataDirectory = dataDirectory;
			this.bind = self;
			this.displayName = cluster;
		}

		public Builder displayName(String displayName) {
			this.displayName = displayName;
			return this;
		}

		/**
		 * Sets the address to which the cluster port is bound. Defaults to the server's
		 * own address.
		 */
		public Builder bind(ServerAddress bind) {
			this.bind = bind;
			return this;
		}

		/**
		 * Sets the election timeout, which must be between 100 ms and 1 minute. Defaults
		 * to 700 ms.
		 */
		public Builder electionTimeout(Duration electionTimeout) {
			this.electionTimeout = electionTimeout;
			return this;
		}

		/**
		 * Sets the stall timeout, which must be between 2 seconds and 1 day. Defaults to
		 * 5 seconds or seven election timeouts, whichever is longer.
		 */
		public Builder stallTimeout(@Nullable Duration stallTimeout) {
			this.stallTimeout = stallTimeout;
			return this;
		}

		public Builder recoveryDelay(Duration recoveryDelay) {
			this.recoveryDelay = recoveryDelay;
			return this;
		}

		/**
		 * Sets how long the server may be without a leader before the quorum is
		 * considered lost. Defaults to four election timeouts, which is longer than an
		 * election takes.
		 */
		public Builder quorumLossAfter(Duration quorumLossAfter) {
			this.quorumLossAfter = quorumLossAfter;
			return this;
		}

		/**
		 * Sets whether local reads are served while the quorum is lost. Defaults to
		 * {@code true}.
		 */
		public Builder localReadsWithoutQuorum(boolean localReadsWithoutQuorum) {
			this.localReadsWithoutQuorum = localReadsWithoutQuorum;
			return this;
		}

		/**
		 * Sets how often the leader reports the members that are sending heartbeats.
		 * Defaults to 10 seconds. A change in a member's state is always reported
		 * immediately.
		 */
		public Builder reportInterval(Duration reportInterval) {
			this.reportInterval = reportInterval;
			return this;
		}

		/**
		 * Sets the highest supported format level. Defaults to the level of this release.
		 * Tests use a higher level to simulate a later release.
		 */
		Builder formatLevel(int level) {
			this.formatLevel = level;
			return this;
		}

		/**
		 * Sets the cluster-wide limits that this server applies as leader. By default,
		 * the cluster keeps its current limits.
		 */
		public Builder limits(Limits limits) {
			this.limits = limits;
			return this;
		}

		/**
		 * Sets the size of the largest key-value store that fits in this server's heap.
		 * Defaults to a quarter of the maximum heap size, up to 256 MiB.
		 */
		public Builder storeShare(long bytes) {
			this.storeShare = bytes;
			return this;
		}

		public Builder topicBufferBytes(long bytes) {
			this.topicBufferBytes = bytes;
			return this;
		}

		/**
		 * Sets the conditions that trigger a snapshot. Defaults to
		 * {@link SnapshotPolicy.Triggers#DEFAULT}.
		 */
		public Builder snapshots(SnapshotPolicy.Triggers snapshots) {
			this.snapshots = snapshots;
			return this;
		}

		/**
		 * Sets the limits for writes that are queued on the leader. Defaults to
		 * {@link GroupCommit.Limits#DEFAULT}.
		 */
		public Builder writes(GroupCommit.Limits writes) {
			this.writes = writes;
			return this;
		}

		/**
		 * Sets the disk space to keep free in addition to the room for a snapshot.
		 * Defaults to 64 MiB.
		 */
		public Builder minFreeDisk(long bytes) {
			this.minFreeDisk = bytes;
			return this;
		}

		/**
		 * Sets the backup to restore if this server bootstraps the cluster. By default,
		 * nothing is restored.
		 */
		public Builder restoreFrom(@Nullable Path backup) {
			this.restoreFrom = backup;
			return this;
		}

		/**
		 * Sets a customizer that can change JRaft's options after the server has
		 * configured them.
		 */
		public Builder customizeNodeOptions(Consumer<NodeOptions> customizer) {
			this.nodeOptions = customizer;
			return this;
		}

		/**
		 * Validates and builds the settings.
		 * @throws IllegalArgumentException if a setting is invalid. The message names the
		 * setting and the violated rule
		 */
		public ServerSettings build() {
			return new ServerSettings(this.cluster, this.displayName, this.self, this.peers, this.dataDirectory,
					this.bind, this.electionTimeout,
					(this.stallTimeout != null) ? this.stallTimeout
							: Duration.ofMillis(Math.max(5000, 7 * this.electionTimeout.toMillis())),
					(this.quorumLossAfter != null) ? this.quorumLossAfter : this.electionTimeout.multipliedBy(4),
					this.recoveryDelay, this.localReadsWithoutQuorum, this.reportInterval, this.formatLevel,
					this.limits, this.storeShare, this.topicBufferBytes, this.snapshots, this.writes, this.minFreeDisk,
					this.restoreFrom, this.nodeOptions);
		}

	}

}
