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
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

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
 * A restart loads the snapshot and then replays the log, and replaying takes much longer
 * per byte. The policy therefore also estimates the <em>replay cost</em> of the log, in
 * commands, and writes a snapshot when that cost becomes comparable to the cost of
 * loading the snapshot. To protect the write throughput, such a snapshot is postponed if
 * the server would otherwise spend more than about 2% of its time writing snapshots.
 * <p>
 * Writes can arrive faster than snapshots and file deletion free up space. The log
 * therefore has a size limit, at which the server accepts no log entries until snapshots
 * have compacted the log.
 */
public final class SnapshotPolicy {

	private static final Logger logger = Loggers.get(SnapshotPolicy.class);

	private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

	private static final int LOG_PER_SNAPSHOT = 4;

	/**
	 * The size limit of the log, as a multiple of the log size that triggers a snapshot.
	 * Two such parts are retained, one is appended while a snapshot is being written, and
	 * one is waiting to be deleted.
	 */
	private static final int PARTS_IN_FULL_LOG = 4;

	/**
	 * The number of snapshot bytes that take about as long to load as one command takes
	 * to replay in a JVM that has just started.
	 */
	private static final int SNAPSHOT_BYTES_PER_COMMAND = 512;

	/**
	 * The pause after a snapshot during which the replay cost triggers no further
	 * snapshot, as a multiple of the time that the snapshot took.
	 */
	private static final int PAUSE_PER_SNAPSHOT_TIME = 50;

	/**
	 * The minimum pause. Each snapshot also interrupts the log for several fsyncs, and
	 * deletes log entries that a lagging follower may still need.
	 */
	private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

	/**
	 * The maximum pause, which applies after a snapshot had to wait for a stalled disk.
	 */
	private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(2);

	/**
	 * The size of the largest snapshot that may delay a shutdown.
	 */
	private static final long MAX_SHUTDOWN_BYTES = 32L << 20;

	/**
	 * The factor by which the replay cost that triggers a snapshot is lower at shutdown,
	 * when it is certain that the log would be replayed.
	 */
	private static final int SHUTDOWN_DISCOUNT = 10;

	private final Triggers triggers;

	private final LongSupplier logBytes;

	private final LongSupplier lastBytes;

	private final Consumer<Closure> snapshot;

	private final Executor background;

	private final Clock clock;

	private final AtomicLong replayCost = new AtomicLong();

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

	private volatile long pauseEndNanos;

	/**
	 * Creates a policy that requests a snapshot whenever one of the given triggers fires.
	 * @param lastBytes supplies the size of the last snapshot
	 * @param logBytes supplies the size of the log on disk
	 * @param snapshot asks JRaft to write a snapshot
	 */
	public SnapshotPolicy(Triggers triggers, LongSupplier lastBytes, LongSupplier logBytes, Consumer<Closure> snapshot,
			Executor background, Clock clock) {
		this.triggers = triggers;
		this.lastBytes = lastBytes;
		this.logBytes = logBytes;
		this.snapshot = snapshot;
		this.background = background;
		this.clock = clock;
		this.lastNanos = clock.nanoTime();
		this.pauseEndNanos = this.lastNanos;
		this.notBeforeNanos = this.lastNanos;
	}

	/**
	 * Records that log entries were applied, and starts a snapshot if a trigger has been
	 * reached. Also called while the log is replayed at startup.
	 * @param entries the number of log entries, each of which costs about as much to read
	 * as a command costs to apply
	 * @param commands the number of commands in those log entries
	 * @param size the total size of those log entries in bytes
	 */
	public void applied(long entries, long commands, long size) {
		this.replayCost.addAndGet(entries + commands);
		long bytesNow = this.bytes.addAndGet(size);
		if (isReplayTooLong() || bytesNow >= bytesBetweenSnapshots(this.lastBytes.getAsLong())) {
			begin();
		}
	}

	private boolean isReplayTooLong() {
		return this.replayCost.get() >= maxReplayCost(this.lastBytes.getAsLong())
				&& this.clock.nanoTime() - this.pauseEndNanos >= 0;
	}

	private long maxReplayCost(long snapshotBytes) {
		return Math.max(this.triggers.replayCost(), snapshotBytes / SNAPSHOT_BYTES_PER_COMMAND);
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
	 * Requests a snapshot if the snapshot interval has elapsed, the log has reached its
	 * size limit, or a postponed snapshot has become due. Called periodically. If nothing
	 * has been applied since the last snapshot, JRaft does not write a new one, but still
	 * deletes the log entries that the last snapshot covers.
	 */
	public void tick() {
		if (isLogFull() || isReplayTooLong()
				|| (this.clock.nanoTime() - this.lastNanos >= this.triggers.interval().toNanos()
						&& this.replayCost.get() > 0)) {
			begin();
		}
	}

	private void begin() {
		if (this.clock.nanoTime() - this.notBeforeNanos >= 0 && this.inProgress.compareAndSet(false, true)) {
			this.maxSnapshotBytes = Math.max(this.maxSnapshotBytes, this.lastBytes.getAsLong());
			this.background.execute(() -> {
				long costBefore = this.replayCost.get();
				long bytesBefore = this.bytes.get();
				long beginNanos = this.clock.nanoTime();
				this.snapshot.accept((status) -> done(status, beginNanos, costBefore, bytesBefore));
			});
		}
	}

	/**
	 * Handles the result of a snapshot. Log entries that were applied while the snapshot
	 * was being written count toward the next snapshot.
	 */
	private void done(Status status, long beginNanos, long costBefore, long bytesBefore) {
		long now = this.clock.nanoTime();
		if (status.isOk()) {
			this.replayCost.addAndGet(-costBefore);
			this.bytes.addAndGet(-bytesBefore);
			this.lastNanos = now;
			this.pauseEndNanos = now + Math.max(MIN_PAUSE_NANOS,
					Math.min(PAUSE_PER_SNAPSHOT_TIME * (now - beginNanos), MAX_PAUSE_NANOS));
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
	 * Returns whether a snapshot during a graceful shutdown would be quick and would
	 * noticeably shorten the next startup.
	 * @param snapshotBytes the size that a snapshot of the current state would have
	 */
	public boolean isWorthTakingAtShutdown(long snapshotBytes) {
		return snapshotBytes <= MAX_SHUTDOWN_BYTES
				&& SHUTDOWN_DISCOUNT * this.replayCost.get() >= maxReplayCost(snapshotBytes);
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
	 * @param replayCost the cost of replaying the log since the last snapshot, in
	 * commands. The cost of loading the last snapshot is used instead if that is higher
	 */
	public record Triggers(Duration interval, long logBytes, long replayCost) {

		/**
		 * The default triggers: 10 minutes, 64 MiB of log, or a replay cost of 10,000.
		 */
		public static final Triggers DEFAULT = new Triggers(Duration.ofMinutes(10), 64L << 20, 10_000);

	}

}
