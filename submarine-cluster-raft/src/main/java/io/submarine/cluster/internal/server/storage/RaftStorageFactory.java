package io.submarine.cluster.internal.server.storage;

import java.nio.file.Path;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;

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
		return new CheckedSnapshotStorage(Path.of(options.getSnapshotUri()), options.getRaftOptions(),
				options.getSnapshotThrottle());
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
	 * Returns the newest Raft configuration in the log or the snapshot, or an empty
	 * configuration if there is none. The result may also be empty for a moment while a
	 * new snapshot takes over the configuration from the log. The caller must hold the
	 * lock of the running node.
	 */
	public ConfigurationEntry lastConfiguration() {
		return Objects.requireNonNullElseGet(this.log.configurations().getLastConfiguration(), ConfigurationEntry::new);
	}

	/**
	 * Returns the configuration that was in effect before the given one, or an empty
	 * configuration if it is no longer known. The caller must hold the lock of the
	 * running node.
	 */
	public ConfigurationEntry configurationBefore(ConfigurationEntry later) {
		try {
			return Objects.requireNonNull(this.log.configurations().get(later.getId().getIndex() - 1));
		}
		catch (RuntimeException ex) {
			// A snapshot already covers the later configuration, or JRaft is compacting
			// its list of configurations, which is not thread-safe.
			return new ConfigurationEntry();
		}
	}

	/**
	 * Turns the configuration of the snapshot with which the node starts into a
	 * {@link StartupConfiguration}.
	 */
	public void snapshotLoadedAtStartup() {
		ConfigurationEntry snapshot = this.log.configurations().getSnapshot();
		snapshot.setConf(new StartupConfiguration(snapshot.getConf(), snapshot.getConf().getLearners()));
	}

	/**
	 * Returns the ID of the last log entry on disk. The caller must hold the lock of the
	 * running node.
	 */
	public LogId lastLogId() {
		return this.log.lastId();
	}

}
