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
import io.submarine.cluster.internal.protocol.TopicLog;
import io.submarine.cluster.internal.server.ClusterLimits;
import io.submarine.cluster.internal.server.storage.SnapshotPolicy;
import io.submarine.cluster.internal.server.write.GroupCommit;

/**
 * A builder for {@link ServerSettings}, which documents the individual settings. Not
 * thread-safe.
 */
public final class TestSettings {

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

	private Duration reportInterval = ServerSettings.REPORT_INTERVAL;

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

	public TestSettings(String cluster, ServerAddress self, List<ServerAddress> peers, Path dataDirectory) {
		this.cluster = cluster;
		this.self = self;
		this.peers = peers;
		this.dataDirectory = dataDirectory;
		this.bind = self;
		this.displayName = cluster;
	}

	public TestSettings displayName(String displayName) {
		this.displayName = displayName;
		return this;
	}

	/**
	 * Sets the address to which the cluster port is bound. Defaults to the server's own
	 * address.
	 */
	public TestSettings bind(ServerAddress bind) {
		this.bind = bind;
		return this;
	}

	/**
	 * Sets the election timeout, which must be between 100 ms and 1 minute. Defaults to
	 * 700 ms.
	 */
	public TestSettings electionTimeout(Duration electionTimeout) {
		this.electionTimeout = electionTimeout;
		return this;
	}

	/**
	 * Sets the stall timeout, which must be between 2 seconds and 1 day. Defaults to 5
	 * seconds or seven election timeouts, whichever is longer.
	 */
	public TestSettings stallTimeout(@Nullable Duration stallTimeout) {
		this.stallTimeout = stallTimeout;
		return this;
	}

	public TestSettings recoveryDelay(Duration recoveryDelay) {
		this.recoveryDelay = recoveryDelay;
		return this;
	}

	/**
	 * Sets how long the server may be without a leader before the quorum is considered
	 * lost. Defaults to four election timeouts, which is longer than an election takes.
	 */
	public TestSettings quorumLossAfter(Duration quorumLossAfter) {
		this.quorumLossAfter = quorumLossAfter;
		return this;
	}

	/**
	 * Sets whether local reads are served while the quorum is lost. Defaults to
	 * {@code true}.
	 */
	public TestSettings localReadsWithoutQuorum(boolean localReadsWithoutQuorum) {
		this.localReadsWithoutQuorum = localReadsWithoutQuorum;
		return this;
	}

	/**
	 * Sets how often the leader reports the members that are sending heartbeats. Defaults
	 * to 10 seconds. A change in a member's state is always reported immediately.
	 */
	public TestSettings reportInterval(Duration reportInterval) {
		this.reportInterval = reportInterval;
		return this;
	}

	/**
	 * Sets the highest supported format level. Defaults to the level of this release.
	 * Tests use a higher level to simulate a later release.
	 */
	TestSettings formatLevel(int level) {
		this.formatLevel = level;
		return this;
	}

	/**
	 * Sets the cluster-wide limits that this server applies as leader. By default, the
	 * cluster keeps its current limits.
	 */
	public TestSettings limits(Limits limits) {
		this.limits = limits;
		return this;
	}

	/**
	 * Sets the size of the largest key-value store that fits in this server's heap.
	 * Defaults to a quarter of the maximum heap size, up to 256 MiB.
	 */
	public TestSettings storeShare(long bytes) {
		this.storeShare = bytes;
		return this;
	}

	public TestSettings topicBufferBytes(long bytes) {
		this.topicBufferBytes = bytes;
		return this;
	}

	/**
	 * Sets the conditions that trigger a snapshot. Defaults to
	 * {@link SnapshotPolicy.Triggers#DEFAULT}.
	 */
	public TestSettings snapshots(SnapshotPolicy.Triggers snapshots) {
		this.snapshots = snapshots;
		return this;
	}

	/**
	 * Sets the limits for writes that are queued on the leader. Defaults to
	 * {@link GroupCommit.Limits#DEFAULT}.
	 */
	public TestSettings writes(GroupCommit.Limits writes) {
		this.writes = writes;
		return this;
	}

	/**
	 * Sets the disk space to keep free in addition to the room for a snapshot. Defaults
	 * to 64 MiB.
	 */
	public TestSettings minFreeDisk(long bytes) {
		this.minFreeDisk = bytes;
		return this;
	}

	/**
	 * Sets the backup to restore if this server bootstraps the cluster. By default,
	 * nothing is restored.
	 */
	public TestSettings restoreFrom(@Nullable Path backup) {
		this.restoreFrom = backup;
		return this;
	}

	/**
	 * Sets a customizer that can change JRaft's options after the server has configured
	 * them.
	 */
	public TestSettings customizeNodeOptions(Consumer<NodeOptions> customizer) {
		this.nodeOptions = customizer;
		return this;
	}

	/**
	 * Validates and builds the settings.
	 * @throws IllegalArgumentException if a setting is invalid. The message names the
	 * setting and the violated rule
	 */
	public ServerSettings build() {
		return new ServerSettings(this.cluster, this.displayName, this.self, this.peers, this.dataDirectory, this.bind,
				this.electionTimeout,
				(this.stallTimeout != null) ? this.stallTimeout
						: ServerSettings.defaultStallTimeout(this.electionTimeout),
				(this.quorumLossAfter != null) ? this.quorumLossAfter
						: this.electionTimeout.multipliedBy(ServerSettings.QUORUM_LOSS_TIMEOUTS),
				this.recoveryDelay, this.localReadsWithoutQuorum, this.reportInterval, this.formatLevel, this.limits,
				this.storeShare, this.topicBufferBytes, this.snapshots, this.writes, this.minFreeDisk, this.restoreFrom,
				this.nodeOptions);
	}

}
