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
 * Decides when to write a snapshot. JRaft then deletes the log before the previous
 * snapshot, so the disk holds at most the log between three snapshots. After a failure
 * the next attempt waits a while, and the log still has everything.
 * <p>
 * A snapshot contains the whole state and the retained feed. If a large one were written
 * for each {@link Triggers#logBytes()}, the disk would write more for snapshots than for
 * the log. So the log first grows to {@value #LOG_PER_SNAPSHOT} times the size of the
 * last snapshot.
 * <p>
 * Writes can outrun snapshots and the deletion of files. So the log has a limit, at which
 * the server takes no entries until snapshots have made room.
 */
public final class SnapshotPolicy {

	private static final Logger logger = LoggerFactory.getLogger(SnapshotPolicy.class);

	private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

	private static final int LOG_PER_SNAPSHOT = 4;

	/** Two parts are kept, one is written during a snapshot, and one is being deleted. */
	private static final int PARTS_IN_FULL_LOG = 4;

	private final Triggers triggers;

	private final LongSupplier logBytes;

	private final LongSupplier lastBytes;

	private final Consumer<Closure> snapshot;

	private final Executor background;

	private final AtomicLong entries = new AtomicLong();

	private final AtomicLong bytes = new AtomicLong();

	private final AtomicBoolean inProgress = new AtomicBoolean();

	/** The limit does not fall with the state, whose log is still on disk then. */
	private volatile long maxSnapshotBytes;

	private volatile long lastNanos;

	private volatile long notBeforeNanos;

	/**
	 * Creates a policy that requests snapshots at the given triggers.
	 * @param lastBytes the size of the last snapshot
	 * @param logBytes the size of the log on disk
	 * @param snapshot has JRaft write a snapshot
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

	/** Log entries were applied. */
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

	/** Whether the log has reached its limit. */
	public boolean isLogFull() {
		long part = bytesBetweenSnapshots(Math.max(this.maxSnapshotBytes, this.lastBytes.getAsLong()));
		// Only whole files are deleted.
		return (this.logBytes.getAsLong() - 2 * RaftLog.FILE_BYTES) / PARTS_IN_FULL_LOG >= part;
	}

	/**
	 * Checks the interval and the limit. Called periodically. If nothing was applied
	 * since the last snapshot, JRaft writes none, but deletes the log up to that one.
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

	/** What was applied while the snapshot was written counts towards the next one. */
	private void done(Status status, long entriesBefore, long bytesBefore) {
		long now = Clock.SYSTEM.nanoTime();
		if (status.isOk()) {
			this.entries.addAndGet(-entriesBefore);
			this.bytes.addAndGet(-bytesBefore);
			this.lastNanos = now;
		}
		else {
			this.notBeforeNanos = now + RETRY_NANOS;
			// With these errors, another snapshot is being written or loaded.
			if (status.getRaftError() != RaftError.EBUSY && status.getRaftError() != RaftError.EPERM) {
				logger.warn("The snapshot failed and will be tried again, the log grows meanwhile: {}",
						status.getErrorMsg());
			}
		}
		this.inProgress.set(false);
	}

	/** Writes a snapshot now, and completes when it is on disk. */
	public CompletableFuture<Void> take() {
		CompletableFuture<Void> taken = new CompletableFuture<>();
		this.background.execute(() -> this.snapshot.accept((status) -> {
			if (status.isOk()) {
				taken.complete(null);
			}
			else {
				taken.completeExceptionally(
						new IllegalStateException("the snapshot was not written: " + status.getErrorMsg()));
			}
		}));
		return taken;
	}

	/**
	 * When a snapshot is written: at whichever comes first.
	 *
	 * @param interval after this time, if anything was applied in it
	 * @param logBytes after this much was applied, or four times the size of the last
	 * snapshot if that is more
	 * @param logEntries after so many log entries were applied
	 */
	public record Triggers(Duration interval, long logBytes, long logEntries) {

		/** Ten minutes, 64 MiB or 100,000 entries. */
		public static final Triggers DEFAULT = new Triggers(Duration.ofMinutes(10), 64L << 20, 100_000);

		public Triggers {
			if (interval.isNegative() || interval.isZero() || logBytes < 1 || logEntries < 1) {
				throw new IllegalArgumentException(
						"these limits must be positive: snapshotInterval %s, snapshotLogSize %s, log entries per snapshot %s"
							.formatted(interval, logBytes, logEntries));
			}
		}

	}

}
