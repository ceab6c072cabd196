package io.submarine.cluster.internal.server.storage;

import java.util.ConcurrentModificationException;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import org.jspecify.annotations.Nullable;

/**
 * Supplies JRaft with this library's storage implementations for the Raft log, the term
 * and vote, and snapshots.
 */
public final class RaftStorageFactory extends DefaultJRaftServiceFactory {

	/**
	 * The number of most recent log entries that can be read without disk I/O.
	 */
	public static final int ENTRIES_IN_MEMORY = RaftLog.RECENT;

	private final JRaftLogStorage log;

	private final RaftMetaFile.Storage votes;

	/**
	 * Creates a factory that stores data in the given directory and measures the duration
	 * of log appends.
	 * @param directory a data directory that has been validated and stays open while the
	 * node runs
	 * @param clock supplies the start time of each append
	 * @param written called with the start time after each append
	 */
	public RaftStorageFactory(DataDirectory directory, LongSupplier clock, LongConsumer written) {
		this.log = new JRaftLogStorage(directory.log(), directory.logDirectory(), clock, written);
		this.votes = new RaftMetaFile.Storage(directory.metaDirectory());
	}

	@Override
	public LogStorage createLogStorage(String uri, RaftOptions options) {
		return this.log;
	}

	@Override
	public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
		return this.votes;
	}

	@Override
	public SnapshotStorage createSnapshotStorage(NodeOptions options) {
		return new CheckedSnapshotStorage(options);
	}

	/**
	 * Returns whether the term and vote are being written to disk. Never blocks.
	 */
	public boolean isWritingVote() {
		return this.votes.isWriting();
	}

	/**
	 * Returns the current Raft term. The caller must hold the lock of the Raft node.
	 */
	public long term() {
		return this.votes.getTerm();
	}

	/**
	 * Closes the storage for the term and vote. Waits for a write that is in progress,
	 * and rejects all later writes.
	 */
	public void closeVotes() {
		this.votes.shutdown();
	}

	/**
	 * Returns the newest Raft configuration in the log or the snapshot. May briefly
	 * return {@code null} while a new snapshot takes over the configuration from the log.
	 * The caller must hold the lock of the running node.
	 */
	public @Nullable ConfigurationEntry lastConfiguration() {
		return this.log.configurations().getLastConfiguration();
	}

	/**
	 * Finds the joint configuration of the latest membership change, provided that the
	 * newest configuration completes that change and does not contain the given server.
	 * The caller must hold the lock of the running node.
	 * @return the ID of the joint configuration's log entry, or the last log ID of the
	 * snapshot that contains the joint configuration, or {@code null} if there is no such
	 * change
	 */
	public @Nullable LogId lastChangeWithout(PeerId server) {
		ConfigurationEntry newest = lastConfiguration();
		if (newest == null || newest.isEmpty() || !newest.isStable() || newest.contains(server)) {
			return null;
		}
		try {
			ConfigurationEntry before = this.log.configurations().get(newest.getId().getIndex() - 1);
			return before.isStable() ? null : before.getId();
		}
		catch (IllegalArgumentException | ConcurrentModificationException ex) {
			// A snapshot already covers the whole membership change, or the log is being
			// compacted concurrently.
			return null;
		}
	}

	/**
	 * Returns the ID of the last log entry on disk. The caller must hold the lock of the
	 * running node.
	 */
	public LogId lastLogId() {
		return this.log.lastId();
	}

}
