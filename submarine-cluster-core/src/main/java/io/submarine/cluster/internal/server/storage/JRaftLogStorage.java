package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link RaftLog} as JRaft calls it. JRaft stops the node when a call fails, but
 * takes no cause, so the cause is logged here.
 */
final class JRaftLogStorage implements LogStorage {

	private static final Logger logger = LoggerFactory.getLogger(JRaftLogStorage.class);

	private final RaftLog log;

	private final Path folder;

	private final LongSupplier clock;

	private final LongConsumer written;

	private volatile ConfigurationManager configurations = new ConfigurationManager();

	/**
	 * Creates one for a log that was just opened.
	 * @param clock read before each append
	 * @param written receives that time after the append
	 */
	JRaftLogStorage(RaftLog log, Path folder, LongSupplier clock, LongConsumer written) {
		this.log = log;
		this.folder = folder;
		this.clock = clock;
		this.written = written;
	}

	@Override
	public boolean init(LogStorageOptions options) {
		this.configurations = options.getConfigurationManager();
		for (LogEntry entry : this.log.configurations()) {
			Configuration old = (entry.getOldPeers() != null)
					? new Configuration(entry.getOldPeers(), entry.getOldLearners()) : new Configuration();
			this.configurations.add(new ConfigurationEntry(entry.getId().copy(),
					new Configuration(entry.getPeers(), entry.getLearners()), old));
		}
		return true;
	}

	/** JRaft's index of the configurations in the log, which it shows only to the log. */
	ConfigurationManager configurations() {
		return this.configurations;
	}

	/** The last entry on disk, or the end of the snapshot if that is later. */
	LogId lastId() {
		LogId snapshot = this.configurations.getSnapshot().getId();
		LogEntry last = getEntry(getLastLogIndex());
		return (last != null && last.getId().getIndex() > snapshot.getIndex()) ? last.getId() : snapshot;
	}

	@Override
	public long getFirstLogIndex() {
		return this.log.firstIndex();
	}

	/**
	 * 0 if the log is empty, wherever it begins: JRaft rejects a last index without a
	 * term. It learns the index from the snapshot then.
	 */
	@Override
	public long getLastLogIndex() {
		return this.log.isEmpty() ? 0 : this.log.lastIndex();
	}

	@Override
	public @Nullable LogEntry getEntry(long index) {
		try {
			return this.log.get(index);
		}
		catch (IOException ex) {
			logger.error(
					"Entry {} of the Raft log in {} cannot be read: {}. This server stores no more changes until it has started again."
							+ " Check the disk",
					index, this.folder, ex.getMessage());
			return null;
		}
	}

	@Override
	@Deprecated
	public long getTerm(long index) {
		LogEntry entry = getEntry(index);
		return (entry != null) ? entry.getId().getTerm() : 0;
	}

	@Override
	public boolean appendEntry(LogEntry entry) {
		return appendEntries(List.of(entry)) == 1;
	}

	@Override
	public int appendEntries(List<LogEntry> entries) {
		long begin = this.clock.getAsLong();
		boolean appended = succeeds(() -> this.log.append(entries));
		this.written.accept(begin);
		return appended ? entries.size() : 0;
	}

	@Override
	public boolean truncatePrefix(long firstIndexKept) {
		return succeeds(() -> this.log.removeBefore(firstIndexKept));
	}

	@Override
	public boolean truncateSuffix(long lastIndexKept) {
		return succeeds(() -> this.log.removeAfter(lastIndexKept));
	}

	@Override
	public boolean reset(long nextLogIndex) {
		return succeeds(() -> this.log.reset(nextLogIndex));
	}

	/** The data directory closes the log, which it has opened. */
	@Override
	public void shutdown() {
	}

	private boolean succeeds(Change change) {
		try {
			change.run();
			return true;
		}
		catch (IOException | IllegalArgumentException ex) {
			logger.error(
					"The Raft log in {} cannot be written: {}. This server stores no more changes until it has started again,"
							+ " and loses none that it has confirmed. Check the disk and its free space",
					this.folder, ex.getMessage(), ex);
			return false;
		}
	}

	private interface Change {

		void run() throws IOException;

	}

}
