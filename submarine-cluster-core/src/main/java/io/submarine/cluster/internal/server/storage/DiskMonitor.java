package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors the free space of the disk with the data. A Raft node whose disk is full stops
 * for good, and needs free space even to start again. So there are two limits above that:
 * <ul>
 * <li>Below the first, the server is short of space. It should not lead, and the leader
 * counts it among the servers without space.</li>
 * <li>Below the second, the disk counts as full, and the server takes no more log
 * entries.</li>
 * </ul>
 * The space between them lets a cluster elect a leader and end leases while all disks are
 * short. Both limits leave room for a snapshot, which is written before the previous one
 * is deleted.
 * <p>
 * A log at its {@linkplain SnapshotPolicy limit} is normal for a moment under load. If it
 * stays there, the server counts as one whose disk is full.
 */
public final class DiskMonitor {

	private static final Logger logger = LoggerFactory.getLogger(DiskMonitor.class);

	private static final long MEGABYTE = 1L << 20;

	/** After this time at its limit, the log counts as a full disk. */
	public static final long FULL_LOG_NANOS = TimeUnit.SECONDS.toNanos(5);

	private final Path directory;

	private final long minFree;

	private final LongSupplier snapshotBytes;

	private final ToLongFunction<Path> freeSpace;

	private volatile @Nullable String problem;

	private volatile boolean full;

	private volatile BooleanSupplier logFull = () -> false;

	/**
	 * When {@link #checkLog} last found room in the log; {@code null} before its first
	 * call.
	 */
	private @Nullable Long logRoomNanos;

	private volatile @Nullable String logProblem;

	/**
	 * Monitors the disk of the given directory.
	 * @param minFree the free space to keep besides the room for a snapshot; 0 to not
	 * check it
	 * @param snapshotBytes the size of a snapshot if it were written now
	 * @param freeSpace the free bytes at a path, or an {@link UncheckedIOException}
	 */
	public DiskMonitor(Path directory, long minFree, LongSupplier snapshotBytes, ToLongFunction<Path> freeSpace) {
		this.directory = directory;
		this.minFree = minFree;
		this.snapshotBytes = snapshotBytes;
		this.freeSpace = freeSpace;
	}

	/** The free space as the operating system reports it. */
	public static long freeSpace(Path directory) {
		// To find the file store reads the table of all mounts. But only it tells a
		// failure from a full disk.
		long free = directory.toFile().getUsableSpace();
		try {
			return (free > 0) ? free : Files.getFileStore(directory).getUsableSpace();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Reads the free space. Called periodically, by a thread that nothing else delays.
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
				// The text does not change while the problem lasts.
				this.problem = "%s MB are free at %s, %s MB needed (submarine.cluster.min-free-disk, and room for a snapshot)"
					.formatted(free / MEGABYTE, this.directory, (needed + MEGABYTE - 1) / MEGABYTE);
			}
		}
		catch (UncheckedIOException ex) {
			logger.debug("The free space at {} cannot be read", this.directory, ex);
		}
	}

	/** The way back needs a tenth more, so that the state does not alternate. */
	private static long limit(long bytes, boolean below) {
		return below ? bytes + bytes / 10 : bytes;
	}

	/** Sets the test whether the log is at its limit, which must not block. */
	public void watchLog(BooleanSupplier isFull) {
		this.logFull = isFull;
	}

	/** Notices a log that stays at its limit. Called periodically by one thread. */
	public void checkLog(long nowNanos) {
		if (this.logRoomNanos == null || !isLogFull()) {
			this.logRoomNanos = nowNanos;
			this.logProblem = null;
		}
		else if (nowNanos - this.logRoomNanos > FULL_LOG_NANOS) {
			this.logProblem = ("the Raft log at %s is at its limit, because snapshots are too slow or fail"
					+ " (submarine.cluster.server.snapshot-log-size)")
				.formatted(this.directory);
		}
	}

	/** Why this server is short of disk space; {@code null} if it is not. */
	public @Nullable String problem() {
		String ofDisk = this.problem;
		return (ofDisk != null) ? ofDisk : this.logProblem;
	}

	/** Whether the server takes no log entries, for more than a moment. */
	public boolean isFull() {
		return this.full || this.logProblem != null;
	}

	/** Whether the disk has no space for log entries or a leader's snapshot. */
	public boolean hasNoSpace() {
		return this.full;
	}

	/** Whether the log is at its limit at this moment. */
	public boolean isLogFull() {
		return this.logFull.getAsBoolean();
	}

}
