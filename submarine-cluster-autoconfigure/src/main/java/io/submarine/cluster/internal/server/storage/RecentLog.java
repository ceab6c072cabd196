package io.submarine.cluster.internal.server.storage;

import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import org.jspecify.annotations.Nullable;

/**
 * JRaft's log on disk, with the last few entries also in memory. JRaft drops an entry
 * from its memory as soon as it is applied. It then reads the whole entry from disk each
 * time it needs its term: on the leader for every round of reads and every later entry,
 * on followers for every heartbeat. An entry here contains a whole batch of changes. This
 * class also measures writes to disk. JRaft's log thread writes; any thread reads.
 */
final class RecentLog extends RocksDBLogStorage {

	/** The last entry, and earlier ones that followers may not have received yet. */
	private static final int KEPT = 4;

	private final AtomicReferenceArray<@Nullable LogEntry> recent = new AtomicReferenceArray<>(KEPT);

	private final LongSupplier clock;

	private final LongConsumer written;

	private final LogEnd end;

	private volatile ConfigurationManager configurations = new ConfigurationManager();

	/**
	 * Creates one that is not open.
	 * @param clock read before each write to disk
	 * @param written receives that time after the write
	 * @param end stores the index of the last entry
	 */
	RecentLog(String path, RaftOptions options, LongSupplier clock, LongConsumer written, LogEnd end) {
		super(path, options);
		this.clock = clock;
		this.written = written;
		this.end = end;
	}

	@Override
	public boolean init(LogStorageOptions options) {
		this.configurations = options.getConfigurationManager();
		return super.init(options);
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
	public @Nullable LogEntry getEntry(long index) {
		LogEntry entry = this.recent.get(slot(index));
		return (entry != null && entry.getId().getIndex() == index) ? entry : super.getEntry(index);
	}

	@Override
	public boolean appendEntry(LogEntry entry) {
		long begin = this.clock.getAsLong();
		boolean appended = super.appendEntry(entry);
		this.written.accept(begin);
		if (appended) {
			keep(entry);
		}
		return appended;
	}

	@Override
	public int appendEntries(List<LogEntry> entries) {
		long begin = this.clock.getAsLong();
		int appended = super.appendEntries(entries);
		this.written.accept(begin);
		for (LogEntry entry : entries.subList(Math.max(0, appended - KEPT), appended)) {
			keep(entry);
		}
		return appended;
	}

	/**
	 * Called after each snapshot. JRaft still needs the terms of the entries that stay.
	 */
	@Override
	public boolean truncatePrefix(long firstIndexKept) {
		forgetBefore(firstIndexKept);
		return super.truncatePrefix(firstIndexKept);
	}

	@Override
	public boolean truncateSuffix(long lastIndexKept) {
		forget();
		this.end.cut(lastIndexKept);
		return super.truncateSuffix(lastIndexKept);
	}

	@Override
	public boolean reset(long nextLogIndex) {
		forget();
		this.end.cut(nextLogIndex - 1);
		return super.reset(nextLogIndex);
	}

	@Override
	public void shutdown() {
		super.shutdown();
		this.end.note();
	}

	private void keep(LogEntry entry) {
		this.end.reached(entry.getId().getIndex());
		this.recent.set(slot(entry.getId().getIndex()), entry);
	}

	private void forget() {
		forgetBefore(Long.MAX_VALUE);
	}

	private void forgetBefore(long index) {
		for (int i = 0; i < KEPT; i++) {
			LogEntry entry = this.recent.get(i);
			if (entry != null && entry.getId().getIndex() < index) {
				this.recent.set(i, null);
			}
		}
	}

	private static int slot(long index) {
		return (int) (index % KEPT);
	}

}
