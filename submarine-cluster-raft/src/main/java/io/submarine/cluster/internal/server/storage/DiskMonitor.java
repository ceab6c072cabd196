package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Monitors the free space on the disk that holds the data directory. A Raft node stops
 * permanently when its disk fills up, and needs free space even to restart. Two
 * thresholds prevent that:
 * <ul>
 * <li>Below the higher threshold, the server is low on disk space. It should not be the
 * leader, and the leader counts it as a server without disk space.</li>
 * <li>Below the lower threshold, the disk is treated as full and the server stops
 * accepting log entries.</li>
 * </ul>
 * The margin between the thresholds allows the cluster to elect a leader and expire
 * leases even when all servers are low on space. Both thresholds include room for one
 * snapshot, because a new snapshot is written before the previous one is deleted.
 * <p>
 * Under load, the Raft log may briefly reach its {@linkplain SnapshotPolicy size limit}.
 * If the log stays at that limit, the server is treated as if its disk were full.
 */
public final class DiskMonitor {

	private static final Logger logger = Loggers.get(DiskMonitor.class);

	private static final long MEGABYTE = 1L << 20;

	/**
	 * How long the Raft log may stay at its size limit before the server is treated as if
	 * its disk were full.
	 */
	public static final long FULL_LOG_NANOS = TimeUnit.SECONDS.toNanos(5);

	private final Path directory;

	private final long minFree;

	private final LongSupplier snapshotBytes;

	private final ToLongFunction<Path> freeSpace;

	private volatile @Nullable String problem;

	private volatile boolean full;

	private volatile BooleanSupplier logFull = () -> false;

	/**
	 * The time at which {@link #checkLog} last found the log below its size limit, or
	 * {@code null} before the first call.
	 */
	private @Nullable Long logRoomNanos;

	private volatile @Nullable String logProblem;

	/**
	 * Creates a monitor for the disk that holds the given directory.
	 * @param minFree the number of bytes to keep free in addition to the room for a
	 * snapshot, or 0 to disable the check
	 * @param snapshotBytes supplies the size that a snapshot of the current state would
	 * have
	 * @param freeSpace returns the free bytes at a path, or throws an
	 * {@link UncheckedIOException}
	 */
	public DiskMonitor(Path directory, long minFree, LongSupplier snapshotBytes, ToLongFunction<Path> freeSpace) {
		this.directory = directory;
		this.minFree = minFree;
		this.snapshotBytes = snapshotBytes;
		this.freeSpace = freeSpace;
	}

	/**
	 * Returns the usable disk space in bytes, as reported by the operating system.
	 */
	public static long freeSpace(Path directory) {
		// Looking up the FileStore is expensive because it reads the mount table.
		// However, File returns 0 for both an error and a full disk, so use the
		// FileStore to tell the two apart.
		long free = directory.toFile().getUsableSpace();
		try {
			return (free > 0) ? free : Files.getFileStore(directory).getUsableSpace();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Measures the free disk space and updates the state of this monitor. Called
	 * periodically on a dedicated thread, so that other tasks cannot delay the check.
	 */
	public synchronized void check() {
		if (this.minFree == 0) {
			return;
		}
		try {
			long free = this.freeSpace.applyAsLong(this.directory);
			long snapshot = this.snapshotBytes.getAsLong();
			long needed = limit(this.minFree + snapshot, this.problem != null);
			this.full = free < limit(this.minFree / 2 + snapshot, this.full);
			if (free >= needed) {
				this.problem = null;
			}
			else if (this.problem == null) {
				// Set the message only once, so that it stays the same while the problem
				// lasts.
				this.problem = ("only %s MB of disk space are free at %s, but %s MB are required "
						+ "(submarine.cluster.min-free-disk plus room for a snapshot)")
					.formatted(free / MEGABYTE, this.directory, (needed + MEGABYTE - 1) / MEGABYTE);
			}
		}
		catch (UncheckedIOException ex) {
			logger.debug("Failed to determine the free disk space at {}", this.directory, ex);
		}
	}

	/**
	 * Applies hysteresis to a threshold. Once the free space has dropped below the
	 * threshold, 10% more is required to clear the condition, which prevents flapping.
	 */
	private static long limit(long bytes, boolean below) {
		return below ? bytes + bytes / 10 : bytes;
	}

	/**
	 * Sets the callback that reports whether the Raft log has reached its size limit. The
	 * callback must not block.
	 */
	public void watchLog(BooleanSupplier isFull) {
		this.logFull = isFull;
	}

	/**
	 * Checks whether the Raft log has stayed at its size limit for too long. Must be
	 * called periodically from a single thread.
	 */
	public void checkLog(long nowNanos) {
		if (this.logRoomNanos == null || !isLogFull()) {
			this.logRoomNanos = nowNanos;
			this.logProblem = null;
		}
		else if (nowNanos - this.logRoomNanos > FULL_LOG_NANOS) {
			this.logProblem = ("the Raft log at %s has reached its size limit because snapshots are too slow or are "
					+ "failing (see submarine.cluster.server.snapshot-log-size)")
				.formatted(this.directory);
		}
	}

	/**
	 * Returns a description of why this server is low on disk space, or {@code null} if
	 * it has enough space.
	 */
	public @Nullable String problem() {
		String ofDisk = this.problem;
		return (ofDisk != null) ? ofDisk : this.logProblem;
	}

	/**
	 * Returns whether the server has stopped accepting log entries, either because the
	 * disk is full or because the Raft log has stayed at its size limit.
	 */
	public boolean isFull() {
		return this.full || this.logProblem != null;
	}

	/**
	 * Returns whether the disk is too full to store log entries or a snapshot from the
	 * leader.
	 */
	public boolean hasNoSpace() {
		return this.full;
	}

	/**
	 * Returns whether the Raft log is currently at its size limit, however briefly.
	 */
	public boolean isLogFull() {
		return this.logFull.getAsBoolean();
	}

}
