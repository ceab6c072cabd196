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
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Adapts the {@link RaftLog} to JRaft's {@link LogStorage} interface. JRaft stops the
 * node when a storage call fails, but the interface cannot pass on the cause, so this
 * class logs it.
 */
final class JRaftLogStorage implements LogStorage {

	private static final Logger logger = Loggers.get(JRaftLogStorage.class);

	private final RaftLog log;

	private final Path folder;

	private final LongSupplier clock;

	private final LongConsumer written;

	private volatile ConfigurationManager configurations = new ConfigurationManager();

	/**
	 * Creates an adapter for a log that was just opened.
	 * @param clock supplies the start time of each append
	 * @param written called with the start time after each append, so that the duration
	 * can be measured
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
					new StartupConfiguration(entry.getPeers(), entry.getLearners()), old));
		}
		return true;
	}

	/**
	 * Returns JRaft's index of the configuration entries in the log. It is exposed here
	 * because JRaft passes it only to the log storage.
	 */
	ConfigurationManager configurations() {
		return this.configurations;
	}

	/**
	 * Returns the ID of the last log entry on disk, or of the last log entry covered by
	 * the snapshot if that is later.
	 */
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
	 * Returns the last index, or 0 if the log is empty, even if the empty log starts at a
	 * higher index. JRaft rejects a last index for which it cannot find a term. For an
	 * empty log, JRaft takes the index from the snapshot instead.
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
			logger.error("Failed to read entry {} of the Raft log in {}. This server cannot store any more writes "
					+ "until it restarts. Check the disk. Cause: {}", index, this.folder, ex.getMessage());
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

	/**
	 * Does nothing, because the {@link DataDirectory} owns the log and closes it.
	 */
	@Override
	public void shutdown() {
	}

	private boolean succeeds(Change change) {
		try {
			change.run();
			return true;
		}
		catch (IOException | IllegalArgumentException ex) {
			logger.error("Failed to write to the Raft log in {}. This server cannot store any more writes until "
					+ "it restarts. No writes that it has acknowledged are lost. Check the disk and its free "
					+ "space. Cause: {}", this.folder, ex.getMessage(), ex);
			return false;
		}
	}

	private interface Change {

		void run() throws IOException;

	}

}
