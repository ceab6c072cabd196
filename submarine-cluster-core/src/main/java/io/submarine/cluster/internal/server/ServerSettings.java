package io.submarine.cluster.internal.server;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.option.NodeOptions;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.server.storage.SnapshotPolicy;
import io.submarine.cluster.internal.server.voters.InstanceSettings;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.state.DefaultLimits;
import org.jspecify.annotations.Nullable;

/**
 * Settings of a server. {@link #builder} has the defaults.
 *
 * @param cluster the cluster's name
 * @param self this server's address as its peers know it
 * @param peers the list of servers; without this one, if it is to leave the cluster
 * @param dataDirectory the directory of this server's files, which no other server uses
 * @param bind the address at which the port is opened
 * @param electionTimeout after which time without a leader a follower starts an election
 * @param stallTimeout after which time without progress a part of the server counts as
 * hanging
 * @param quorumLossAfter after which time without a leader the quorum counts as lost
 * @param recoveryDelay how long a recovery by an operator waits, so that no process still
 * trusts a lock
 * @param localReadsWithoutQuorum whether local reads are answered without a quorum
 * @param reportInterval how often the leader reports the members that send heartbeats
 * @param formatLevel the newest format level that this server can apply
 * @param limits the limits that this server, as leader, sets for the cluster;
 * {@code null} to keep those of the cluster
 * @param storeShare the largest store that fits this server's heap, beside a feed of a
 * quarter of that. Without a limit in {@code limits}, the smallest server decides.
 * @param snapshots when snapshots are written
 * @param writes limits of the changes that wait for the leader
 * @param minFreeDisk the free disk space to keep besides the room for a snapshot, in
 * bytes; 0 to not check it
 * @param restoreFrom a backup, with which this server begins if it bootstraps the cluster
 * @param instance how it finds the others under a DNS name; {@code null} with a fixed
 * list. An instance lists only itself in {@code peers}
 * @param nodeOptions changes JRaft's options last
 */
public record ServerSettings(String cluster, ServerAddress self, List<ServerAddress> peers, Path dataDirectory,
		ServerAddress bind, Duration electionTimeout, Duration stallTimeout, Duration quorumLossAfter,
		Duration recoveryDelay, boolean localReadsWithoutQuorum, Duration reportInterval, int formatLevel,
		@Nullable Limits limits, long storeShare, SnapshotPolicy.Triggers snapshots, GroupCommit.Limits writes,
		long minFreeDisk, @Nullable Path restoreFrom, @Nullable InstanceSettings instance,
		Consumer<NodeOptions> nodeOptions) {

	/**
	 * The rest of the heap is for the feed, the application, the garbage collector, and a
	 * snapshot that is read while the state it replaces is still in use.
	 */
	private static final int HEAP_PER_STORE = 4;

	private static final Duration MIN_ELECTION_TIMEOUT = Duration.ofMillis(100);

	private static final Duration MAX_ELECTION_TIMEOUT = Duration.ofMinutes(1);

	private static final Duration MIN_STALL_TIMEOUT = Duration.ofSeconds(2);

	private static final Duration MAX_STALL_TIMEOUT = Duration.ofDays(1);

	/**
	 * Checks the settings.
	 * @throws IllegalArgumentException naming the setting and the rule it breaks
	 */
	public ServerSettings {
		peers = List.copyOf(peers);
		check(cluster.matches("[a-zA-Z][a-zA-Z0-9_-]{0,63}"),
				"cluster name '%s' must be a letter and up to 63 further letters, digits, '-' or '_'"
					.formatted(cluster));
		check(!peers.isEmpty(), "no server is listed");
		check(peers.stream().distinct().count() == peers.size(), "a server is listed twice in %s".formatted(peers));
		check(peers.size() == 1 || peers.stream().noneMatch((peer) -> peer.port() == 0),
				"port 0, for any free port, is possible only in a cluster of one server: %s".formatted(peers));
		check(electionTimeout.compareTo(MIN_ELECTION_TIMEOUT) >= 0
				&& electionTimeout.compareTo(MAX_ELECTION_TIMEOUT) <= 0,
				"election timeout %s is not between %s and %s".formatted(electionTimeout, MIN_ELECTION_TIMEOUT,
						MAX_ELECTION_TIMEOUT));
		check(stallTimeout.compareTo(MIN_STALL_TIMEOUT) >= 0 && stallTimeout.compareTo(MAX_STALL_TIMEOUT) <= 0,
				"submarine.cluster.stall-timeout is %s ms, must be between 2 s and a day"
					.formatted(stallTimeout.toMillis()));
		check(quorumLossAfter.compareTo(electionTimeout) >= 0,
				"the quorum cannot count as lost after %s, which is less than the election timeout of %s"
					.formatted(quorumLossAfter, electionTimeout));
		check(reportInterval.toMillis() >= 1, "reportInterval is %s, must be at least 1 ms".formatted(reportInterval));
		check(minFreeDisk >= 0, "min-free-disk is %s, must not be negative".formatted(minFreeDisk));
	}

	private static void check(boolean holds, String message) {
		if (!holds) {
			throw new IllegalArgumentException(message);
		}
	}

	/** How long instances may need to begin a cluster; zero with a fixed list. */
	public Duration timeToBegin() {
		return (this.instance != null)
				? this.instance.heartbeatTimeout().multipliedBy(2).plus(this.instance.bootstrapDelay()) : Duration.ZERO;
	}

	/** A builder with the settings that have no default. */
	public static Builder builder(String cluster, ServerAddress self, List<ServerAddress> peers, Path dataDirectory) {
		return new Builder(cluster, self, peers, dataDirectory);
	}

	/**
	 * Collects settings, which are described at {@link ServerSettings}. Not thread-safe.
	 */
	public static final class Builder {

		private final String cluster;

		private final ServerAddress self;

		private final List<ServerAddress> peers;

		private final Path dataDirectory;

		private ServerAddress bind;

		private Duration electionTimeout = Duration.ofMillis(700);

		private @Nullable Duration quorumLossAfter;

		private @Nullable Duration stallTimeout;

		private Duration recoveryDelay = Duration.ZERO;

		private boolean localReadsWithoutQuorum = true;

		private Duration reportInterval = Duration.ofSeconds(10);

		private int formatLevel = FormatLevel.NEWEST;

		private @Nullable Limits limits;

		private long storeShare = Math.min(DefaultLimits.limits().getMaxStoreBytes(),
				Runtime.getRuntime().maxMemory() / HEAP_PER_STORE);

		private SnapshotPolicy.Triggers snapshots = SnapshotPolicy.Triggers.DEFAULT;

		private GroupCommit.Limits writes = GroupCommit.Limits.DEFAULT;

		private long minFreeDisk = 256L << 20;

		private @Nullable Path restoreFrom;

		private @Nullable InstanceSettings instance;

		private Consumer<NodeOptions> nodeOptions = (options) -> {
		};

		private Builder(String cluster, ServerAddress self, List<ServerAddress> peers, Path dataDirectory) {
			this.cluster = cluster;
			this.self = self;
			this.peers = peers;
			this.dataDirectory = dataDirectory;
			this.bind = self;
		}

		/** By default the server's own address. */
		public Builder bind(ServerAddress bind) {
			this.bind = bind;
			return this;
		}

		/** By default 700 ms; from 100 ms to a minute. */
		public Builder electionTimeout(Duration electionTimeout) {
			this.electionTimeout = electionTimeout;
			return this;
		}

		/**
		 * By default 5 s, or seven election timeouts if that is more; from 2 s to a day.
		 */
		public Builder stallTimeout(@Nullable Duration stallTimeout) {
			this.stallTimeout = stallTimeout;
			return this;
		}

		public Builder recoveryDelay(Duration recoveryDelay) {
			this.recoveryDelay = recoveryDelay;
			return this;
		}

		/** By default four election timeouts, which is longer than an election takes. */
		public Builder quorumLossAfter(Duration quorumLossAfter) {
			this.quorumLossAfter = quorumLossAfter;
			return this;
		}

		/** By default true. */
		public Builder localReadsWithoutQuorum(boolean localReadsWithoutQuorum) {
			this.localReadsWithoutQuorum = localReadsWithoutQuorum;
			return this;
		}

		/** By default 10 s. Changes of a member's state are reported at once. */
		public Builder reportInterval(Duration reportInterval) {
			this.reportInterval = reportInterval;
			return this;
		}

		/**
		 * By default that of this release. With a higher one, the server stands for a
		 * later release.
		 */
		Builder formatLevel(int level) {
			this.formatLevel = level;
			return this;
		}

		/** By default those of the cluster. */
		public Builder limits(Limits limits) {
			this.limits = limits;
			return this;
		}

		/** By default a quarter of the heap, at most 256 MiB. */
		public Builder storeShare(long bytes) {
			this.storeShare = bytes;
			return this;
		}

		/** By default {@link SnapshotPolicy.Triggers#DEFAULT}. */
		public Builder snapshots(SnapshotPolicy.Triggers snapshots) {
			this.snapshots = snapshots;
			return this;
		}

		/** By default {@link GroupCommit.Limits#DEFAULT}. */
		public Builder writes(GroupCommit.Limits writes) {
			this.writes = writes;
			return this;
		}

		/** By default 256 MiB. */
		public Builder minFreeDisk(long bytes) {
			this.minFreeDisk = bytes;
			return this;
		}

		/** By default none. */
		public Builder restoreFrom(@Nullable Path backup) {
			this.restoreFrom = backup;
			return this;
		}

		/** By default the server list is fixed. */
		public Builder instance(@Nullable InstanceSettings instance) {
			this.instance = instance;
			return this;
		}

		/** Changes JRaft's options after the server has set them. */
		public Builder customizeNodeOptions(Consumer<NodeOptions> customizer) {
			this.nodeOptions = customizer;
			return this;
		}

		/**
		 * Checks the settings.
		 * @throws IllegalArgumentException naming the setting and the rule it breaks
		 */
		public ServerSettings build() {
			return new ServerSettings(this.cluster, this.self, this.peers, this.dataDirectory, this.bind,
					this.electionTimeout,
					(this.stallTimeout != null) ? this.stallTimeout
							: Duration.ofMillis(Math.max(5000, 7 * this.electionTimeout.toMillis())),
					(this.quorumLossAfter != null) ? this.quorumLossAfter : this.electionTimeout.multipliedBy(4),
					this.recoveryDelay, this.localReadsWithoutQuorum, this.reportInterval, this.formatLevel,
					this.limits, this.storeShare, this.snapshots, this.writes, this.minFreeDisk, this.restoreFrom,
					this.instance, this.nodeOptions);
		}

	}

}
