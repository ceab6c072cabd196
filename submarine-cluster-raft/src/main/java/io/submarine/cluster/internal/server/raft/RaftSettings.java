package io.submarine.cluster.internal.server.raft;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.storage.RaftStorageFactory;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.server.ServerStartException.Problem;
import org.jspecify.annotations.Nullable;

/**
 * Creates the JRaft options, which are tuned for small amounts of data and few CPU cores.
 */
public final class RaftSettings {

	/**
	 * The number of election timeouts that a leader waits for an unresponsive majority
	 * before it steps down.
	 */
	public static final int QUORUM_TIMEOUTS = 2;

	private static final int CONNECT_MILLIS = 300;

	private static final int CALL_MILLIS = 2000;

	private static final int RESPONSE_THREADS = 8;

	private static final int RING_SIZE = 1024;

	/**
	 * The number of heartbeats per election timeout. Heartbeats account for about half of
	 * the CPU time of idle servers, so JRaft's default of ten is too expensive. TCP does
	 * not lose heartbeats, and each one may still be late by two thirds of the timeout. A
	 * failover takes no longer, because the timeout starts at the last heartbeat. Fewer
	 * heartbeats do not delay commit notifications, because {@link CommitNotifier} sends
	 * those separately.
	 */
	static final int HEARTBEATS = 3;

	private static final long MAX_LOG_CACHE_BYTES = 64L << 20;

	/**
	 * The heap size divided by this number limits the cache of log entries that are not
	 * yet applied or not yet on disk. A server stops accepting log entries when the cache
	 * is full, so the limit must be well above the amount that a leader, possibly one
	 * with a larger heap, can leave uncommitted.
	 */
	private static final int HEAP_PER_LOG_CACHE = 4;

	/**
	 * The heap size divided by this number limits the memory for unacknowledged requests
	 * to a single follower, which accumulate while the follower is catching up, for
	 * example.
	 */
	private static final int HEAP_PER_FOLLOWER = 64;

	private static final int MIN_REQUESTS_IN_FLIGHT = 4;

	private static final int MAX_REQUESTS_IN_FLIGHT = 32;

	private RaftSettings() {
	}

	/**
	 * Creates the options for starting a node.
	 * @param maxEntryBytes the maximum size of a log entry
	 * @param firstVoter the only voter of a cluster that is being bootstrapped, or
	 * {@code null} if the voters are already in the log or will be received from a leader
	 * @param machine the state machine that applies the log
	 */
	public static NodeOptions nodeOptions(RaftNode node, Duration electionTimeout, long maxEntryBytes,
			@Nullable PeerId firstVoter, DataDirectory directory, StateMachine machine, RaftStorageFactory storage) {
		NodeOptions options = withAdaptiveTimeouts(node);
		options.setFsm(machine);
		options.setServiceFactory(storage);
		options.setInitialConf(new Configuration((firstVoter != null) ? List.of(firstVoter) : List.of()));
		options.setLogUri(directory.logDirectory().toString());
		options.setRaftMetaUri(directory.metaDirectory().toString());
		options.setSnapshotUri(directory.snapshotDirectory().toString());
		options.setElectionTimeoutMs(Math.toIntExact(electionTimeout.toMillis()));
		// SnapshotPolicy decides when to take snapshots, so disable JRaft's periodic
		// snapshots. The margin must be 0, or JRaft would skip some of the requested
		// snapshots.
		options.setSnapshotIntervalSecs(0);
		options.setSnapshotLogIndexMargin(0);
		options.setSnapshotThrottle(node.peer()::snapshotBytes);
		options.setDisableCli(true);
		RaftEnvironment.shareThreads(options);
		options.setRpcProcessorThreadPoolSize(RESPONSE_THREADS);
		options.setRpcConnectTimeoutMs(CONNECT_MILLIS);
		options.setRpcDefaultTimeout(CALL_MILLIS);
		options.setRaftOptions(raftOptions(electionTimeout, maxEntryBytes, Runtime.getRuntime().maxMemory()));
		return options;
	}

	/**
	 * Applies a user's changes to the options.
	 * @throws ServerStartException if the customizer changes an option that the server's
	 * guarantees depend on
	 */
	public static void customize(NodeOptions options, Consumer<NodeOptions> customizer) {
		List<Object> before = fixedOptions(options);
		customizer.accept(options);
		if (!before.equals(fixedOptions(options))) {
			throw new ServerStartException(Problem.NODE_REFUSED,
					"a ClusterCustomizer must not change JRaft's options fsm, serviceFactory, initialConf, logUri, "
							+ "raftMetaUri and snapshotUri");
		}
	}

	/** The peers are compared as text, because their configuration is mutable. */
	private static List<Object> fixedOptions(NodeOptions options) {
		return Arrays.asList(options.getFsm(), options.getServiceFactory(), String.valueOf(options.getInitialConf()),
				options.getLogUri(), options.getRaftMetaUri(), options.getSnapshotUri());
	}

	static RaftOptions raftOptions(Duration electionTimeout, long maxEntryBytes, long heap) {
		RaftOptions options = new RaftOptions();
		// The random election delay is much longer than a round trip, which prevents
		// split votes, but short enough to add little to the failover time.
		options.setMaxElectionDelayMs(Math.max(50, Math.toIntExact(electionTimeout.toMillis() * 3 / 7)));
		options.setElectionHeartbeatFactor(HEARTBEATS);
		options.setSync(true);
		// Always sync the term and the vote to disk, even if a customizer disables the
		// general sync option.
		options.setSyncMeta(true);
		// JRaft computes its checksum byte by byte, five times per log entry. That
		// checksum is redundant, because the log files and the transport have their own
		// checksums.
		options.setEnableLogEntryChecksum(false);
		options.setOpenStatistics(false);
		options.setDisruptorBufferSize(RING_SIZE);
		options.setMaxLogsInMemoryBytes(Math.min(MAX_LOG_CACHE_BYTES, heap / HEAP_PER_LOG_CACHE));
		options.setMaxBodySize(Math.toIntExact(Math.max(options.getMaxBodySize(), maxEntryBytes)));
		// Limit the requests in flight, because JRaft reads the log entries for all of
		// them in one go and sends no heartbeats while it does so.
		long requests = heap / HEAP_PER_FOLLOWER / options.getMaxBodySize();
		options.setMaxReplicatorInflightMsgs(Math.clamp(requests, MIN_REQUESTS_IN_FLIGHT, MAX_REQUESTS_IN_FLIGHT));
		return options;
	}

	/**
	 * Creates options with adaptive timeouts, so that the node waits longer for a server
	 * that is merely slow than for a server that is known to be down.
	 */
	private static NodeOptions withAdaptiveTimeouts(RaftNode node) {
		return new NodeOptions() {

			/*
			 * Returns the election timeout, which is shortened while the leader is known
			 * to be down. For this long after the last message from the leader, JRaft
			 * does not start an election.
			 *
			 * During a membership change, the leader gives up on a new voter that has not
			 * responded for this long, so the timeout is extended. JRaftNode extends the
			 * timeout of a follower, because JRaft also derives fixed intervals from this
			 * value.
			 */
			@Override
			public int getElectionTimeoutMs() {
				int timeout = super.getElectionTimeoutMs();
				if (node.isChangingVoters()) {
					return timeout + extensionMillis();
				}
				boolean shortened = node.peer().isLeaderDown() && node.peer().getNodeState() == State.STATE_FOLLOWER;
				return shortened ? Math.max(1, timeout / ElectionRules.FIRST_CANDIDATE_DIVISOR / 2) : timeout;
			}

			/*
			 * Returns the leader lease timeout. A leader steps down unless a majority has
			 * responded to a request that was sent within this time.
			 *
			 * Each heartbeat is only sent after the response to the previous one, so this
			 * timeout must cover two round trips, whereas a follower's election timeout
			 * covers one. With a shorter timeout, a leader would step down while its
			 * followers are still following it. Reads never rely on the leader lease.
			 */
			@Override
			public int getLeaderLeaseTimeoutMs() {
				return node.isQuorumDown() ? super.getLeaderLeaseTimeoutMs()
						: QUORUM_TIMEOUTS * (super.getElectionTimeoutMs() + extensionMillis());
			}

			private int extensionMillis() {
				return Math.toIntExact(node.timeoutExtension().toMillis());
			}

		};
	}

}
