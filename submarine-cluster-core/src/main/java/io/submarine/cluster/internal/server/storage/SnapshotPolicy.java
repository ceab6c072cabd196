package io.submarine.cluster.internal.server.storage;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import io.submarine.cluster.internal.concurrent.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when to write a snapshot. After each snapshot, JRaft deletes the log entries
 * that the previous snapshot covers, so the disk holds at most two snapshot intervals of
 * log. A failed snapshot is retried after a delay, and loses nothing because the log
 * entries are kept.
 * <p>
 * A snapshot contains the entire state, including the retained change feed. If a large
 * snapshot were written after every {@link Triggers#logBytes()} of log, snapshots would
 * cause more disk writes than the log itself. The size trigger is therefore at least
 * {@value #LOG_PER_SNAPSHOT} times the size of the last snapshot.
 * <p>
 * Writes can arrive faster than snapshots and file deletion free up space. The log
 * therefore has a size limit, at which the server accepts no log entries until snapshots
 * have compacted the log.
 */
public final class SnapshotPolicy {

	private static final Logger logger = LoggerFactory.getLogger(SnapshotPolicy.class);

	private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

	private static final int LOG_PER_SNAPSHOT = 4;

	/**
	 * The size limit of the log, as a multiple of the log size that triggers a snapshot.
	 * Two such parts are retained, one is appended while a snapshot is being written, and
	 * one is waiting to be deleted.
	 */
	private static final int PARTS_IN_FULL_LOG = 4;

	private final Triggers triggers;

	private final LongSupplier logBytes;

	private final LongSupplier lastBytes;

	private final Consumer<Closure> snapshot;

	private final Executor background;

	private final AtomicLong entries = new AtomicLong();

	private final AtomicLong bytes = new AtomicLong();

	private final AtomicBoolean inProgress = new AtomicBoolean();

	/**
	 * The size of the largest snapshot so far. The size limit of the log is based on this
	 * value so that it does not drop when the state shrinks, because the log written for
	 * the larger state is then still on disk.
	 */
	private volatile long maxSnapshotBytes;

	private volatile long lastNanos;

	private volatile long notBeforeNanos;

	/**
	 * Creates a policy that requests a snapshot whenever one of the given triggers fires.
	 * @param lastBytes supplies the size of the last snapshot
	 * @param logBytes supplies the size of the log on disk
	 * @param snapshot asks JRaft to write a snapshot
	 */
	public SnapshotPolicy(Triggers triggers, LongSupplier lastBytes, LongSupplier logBytes, Consumer<Closure> snapshot,
			Executor background) {
		this.triggers = triggers;
		this.lastBytes = lastBytes;
		this.logBytes = logBytes;
		this.snapshot = snapshot;
		this.background = background;
		this.lastNanos = Clock.SYSTEM.nanoTime();
		this.notBeforeNanos = this.lastNanos;
	}

	/**
	 * Records that {@code count} log entries with a total of {@code size} bytes were
	 * applied, and starts a snapshot if a trigger has been reached.
	 */
	public void applied(long count, long size) {
		long entriesNow = this.entries.addAndGet(count);
		long bytesNow = this.bytes.addAndGet(size);
		if (entriesNow >= this.triggers.logEntries() || bytesNow >= bytesBetweenSnapshots(this.lastBytes.getAsLong())) {
			begin();
		}
	}

	private long bytesBetweenSnapshots(long snapshotBytes) {
		return Math.max(this.triggers.logBytes(), LOG_PER_SNAPSHOT * snapshotBytes);
	}

	/**
	 * Returns whether the Raft log has reached its size limit.
	 */
	public boolean isLogFull() {
		long part = bytesBetweenSnapshots(Math.max(this.maxSnapshotBytes, this.lastBytes.getAsLong()));
		// Allow for two extra log files, because only whole files can be deleted.
		return (this.logBytes.getAsLong() - 2 * RaftLog.FILE_BYTES) / PARTS_IN_FULL_LOG >= part;
	}

	/**
	 * Requests a snapshot if the snapshot interval has elapsed or the log has reached its
	 * size limit. Called periodically. If nothing has been applied since the last
	 * snapshot, JRaft does not write a new one, but still deletes the log entries that
	 * the last snapshot covers.
	 */
	public void tick() {
		if (isLogFull() || (Clock.SYSTEM.nanoTime() - this.lastNanos >= this.triggers.interval().toNanos()
				&& this.entries.get() > 0)) {
			begin();
		}
	}

	private void begin() {
		if (Clock.SYSTEM.nanoTime() - this.notBeforeNanos >= 0 && this.inProgress.compareAndSet(false, true)) {
			this.maxSnapshotBytes = Math.max(this.maxSnapshotBytes, this.lastBytes.getAsLong());
			this.background.execute(() -> {
				long entriesBefore = this.entries.get();
				long bytesBefore = this.bytes.get();
				this.snapshot.accept((status) -> done(status, entriesBefore, bytesBefore));
			});
		}
	}

	/**
	 * Handles the result of a snapshot. Log entries that were applied while the snapshot
	 * was being written count toward the next snapshot.
	 */
	private void done(Status status, long entriesBefore, long bytesBefore) {
		long now = Clock.SYSTEM.nanoTime();
		if (status.isOk()) {
			this.entries.addAndGet(-entriesBefore);
			this.bytes.addAndGet(-bytesBefore);
			this.lastNanos = now;
		}
		else {
			this.notBeforeNanos = now + RETRY_NANOS;
			// EBUSY and EPERM only mean that another snapshot is being written or
			// loaded.
			if (status.getRaftError() != RaftError.EBUSY && status.getRaftError() != RaftError.EPERM) {
				logger.warn("Failed to write a snapshot. The server will retry, and the Raft log keeps growing until "
						+ "a snapshot succeeds. Cause: {}", status.getErrorMsg());
			}
		}
		this.inProgress.set(false);
	}

	/**
	 * Requests a snapshot immediately. The returned future completes when the snapshot is
	 * durable.
	 */
	public CompletableFuture<Void> take() {
		CompletableFuture<Void> taken = new CompletableFuture<>();
		this.background.execute(() -> this.snapshot.accept((status) -> {
			if (status.isOk()) {
				taken.complete(null);
			}
			else {
				taken.completeExceptionally(
						new IllegalStateException("Failed to write the snapshot: " + status.getErrorMsg()));
			}
		}));
		return taken;
	}

	/**
	 * The conditions that trigger a snapshot. A snapshot is written as soon as any of
	 * them is met.
	 *
	 * @param interval the time since the last snapshot, provided that at least one log
	 * entry was applied in that time
	 * @param logBytes the number of bytes applied since the last snapshot. Four times the
	 * size of the last snapshot is used instead if that is larger
	 * @param logEntries the number of log entries applied since the last snapshot
	 */
	public record Triggers(Duration interval, long logBytes, long logEntries) {

		/**
		 * The default triggers: 10 minutes, 64 MiB of log, or 100,000 log entries.
		 */
		public static final Triggers DEFAULT = new Triggers(Duration.ofMinutes(10), 64L << 20, 100_000);

		public Triggers {
			if (interval.isNegative() || interval.isZero() || logBytes < 1 || logEntries < 1) {
				throw new IllegalArgumentException(("The snapshot triggers must all be positive, but "
						+ "snapshotInterval is %s, "
						+ "submarine.cluster.server.snapshot-log-size is %s bytes, and the number of log entries "
						+ "per snapshot is %s")
					.formatted(interval, logBytes, logEntries));
			}
		}

	}

}
