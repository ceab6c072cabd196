package io.submarine.cluster.internal.server.raft;

import java.time.Duration;
import java.util.List;

import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.storage.RaftStorageFactory;
import org.jspecify.annotations.Nullable;

/** JRaft's options, for small amounts of data and few processor cores. */
public final class RaftSettings {

	/** The election timeouts for which a leader waits for a silent majority. */
	public static final int QUORUM_TIMEOUTS = 2;

	private static final int CONNECT_MILLIS = 300;

	private static final int CALL_MILLIS = 2000;

	private static final int RESPONSE_THREADS = 8;

	private static final int RING_SIZE = 1024;

	/**
	 * Heartbeats in an election timeout. JRaft's default of ten keeps an idle leader
	 * busy. {@link CommitNotifier} sends what followers have to know soon.
	 */
	private static final int HEARTBEATS = 5;

	private static final long MAX_LOG_CACHE_BYTES = 64L << 20;

	/**
	 * For entries that are not applied or not on disk yet. A server takes no more beyond
	 * it, so it must be well above what a leader, perhaps with a larger heap, leaves
	 * uncommitted.
	 */
	private static final int HEAP_PER_LOG_CACHE = 4;

	/** For the requests that one follower has not answered, as while it catches up. */
	private static final int HEAP_PER_FOLLOWER = 64;

	private static final int MIN_REQUESTS_IN_FLIGHT = 4;

	private static final int MAX_REQUESTS_IN_FLIGHT = 32;

	private RaftSettings() {
	}

	/**
	 * The options to start a node with.
	 * @param maxEntryBytes the maximum size of a log entry
	 * @param firstVoter the only voter of a new cluster; {@code null} if the voters are
	 * in the log, or will be received from a leader
	 * @param machine applies the log
	 */
	public static NodeOptions nodeOptions(RaftNode node, Duration electionTimeout, long maxEntryBytes,
			@Nullable PeerId firstVoter, DataDirectory directory, StateMachine machine, RaftStorageFactory storage) {
		NodeOptions options = withAdaptiveTimeouts(node);
		options.setFsm(machine);
		options.setServiceFactory(storage);
		options.setInitialConf(new Configuration((firstVoter != null) ? List.of(firstVoter) : List.of()));
		options.setLogUri(directory.logFolder().toString());
		options.setRaftMetaUri(directory.metaFolder().toString());
		options.setSnapshotUri(directory.snapshotFolder().toString());
		options.setElectionTimeoutMs(Math.toIntExact(electionTimeout.toMillis()));
		// SnapshotPolicy takes snapshots. With a margin, JRaft would skip some of them.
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

	static RaftOptions raftOptions(Duration electionTimeout, long maxEntryBytes, long heap) {
		RaftOptions options = new RaftOptions();
		// Spreads candidates over much more than a round trip, and delays elections
		// little.
		options.setMaxElectionDelayMs(Math.max(50, Math.toIntExact(electionTimeout.toMillis() * 3 / 7)));
		options.setElectionHeartbeatFactor(HEARTBEATS);
		options.setSync(true);
		// Also if a customizer switches the other one off.
		options.setSyncMeta(true);
		// JRaft computes its checksum byte by byte, five times for each entry. The log
		// and the transport have checksums of their own.
		options.setEnableLogEntryChecksum(false);
		options.setOpenStatistics(false);
		options.setDisruptorBufferSize(RING_SIZE);
		options.setMaxLogsInMemoryBytes(Math.min(MAX_LOG_CACHE_BYTES, heap / HEAP_PER_LOG_CACHE));
		options.setMaxBodySize(Math.toIntExact(Math.max(options.getMaxBodySize(), maxEntryBytes)));
		// JRaft reads all of these at once, and sends no heartbeat meanwhile.
		long requests = heap / HEAP_PER_FOLLOWER / options.getMaxBodySize();
		options.setMaxReplicatorInflightMsgs(
				(int) Math.max(MIN_REQUESTS_IN_FLIGHT, Math.min(MAX_REQUESTS_IN_FLIGHT, requests)));
		return options;
	}

	/** Waits longer for a server that is slow than for one that is known to be down. */
	private static NodeOptions withAdaptiveTimeouts(RaftNode node) {
		return new NodeOptions() {

			/**
			 * JRaft neither becomes a candidate nor votes within this time after the
			 * leader's last message.
			 */
			@Override
			public int getElectionTimeoutMs() {
				int timeout = super.getElectionTimeoutMs();
				return node.peer().isLeaderDown() ? Math.max(1, timeout / 4) : timeout;
			}

			/**
			 * A leader steps down unless a majority has answered a request that was sent
			 * within this time. Each heartbeat waits for the answer to the one before, so
			 * the time has to cover two round trips, where a follower's timeout covers
			 * one. Otherwise a leader steps down that its followers still follow. No read
			 * of this library relies on the lease, but a customizer may have JRaft's own
			 * reads do so.
			 */
			@Override
			public int getLeaderLeaseTimeoutMs() {
				boolean mayWait = getRaftOptions().getReadOnlyOptions() == ReadOnlyOption.ReadOnlySafe
						&& !node.isQuorumDown();
				return mayWait ? QUORUM_TIMEOUTS * super.getElectionTimeoutMs() : super.getLeaderLeaseTimeoutMs();
			}

		};
	}

}
