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

/** Replaces JRaft's storage of the log, and that of term and vote. */
public final class RaftStorageFactory extends DefaultJRaftServiceFactory {

	/** How many of the last entries the log reads without the disk. */
	public static final int ENTRIES_IN_MEMORY = RaftLog.RECENT;

	private final JRaftLogStorage log;

	private final RaftMetaFile.Storage votes;

	/**
	 * Stores in the given directory, and times the appends to the log.
	 * @param directory has been checked, and stays open while the node runs
	 * @param clock read before each append to the log
	 * @param written receives that time after the append
	 */
	public RaftStorageFactory(DataDirectory directory, LongSupplier clock, LongConsumer written) {
		this.log = new JRaftLogStorage(directory.log(), directory.logFolder(), clock, written);
		this.votes = new RaftMetaFile.Storage(directory.metaFolder());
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

	/** Waits for a write of the vote that is in flight, and refuses all further ones. */
	public void closeVotes() {
		this.votes.shutdown();
	}

	/**
	 * The newest configuration in the log or the snapshot; {@code null} at the moment in
	 * which a snapshot takes it over from the log. Called under the lock of the running
	 * node.
	 */
	public @Nullable ConfigurationEntry lastConfiguration() {
		return this.log.configurations().getLastConfiguration();
	}

	/**
	 * Finds the joint configuration of a change, if the newest configuration ends that
	 * change and lacks a server. Called under the lock of the running node.
	 * @return its entry, or the end of the snapshot that has it; else {@code null}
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
			// A snapshot has the whole change, or takes entries over at this moment.
			return null;
		}
	}

	/** The last entry on disk. Called under the lock of the running node. */
	public LogId lastLogId() {
		return this.log.lastId();
	}

}
