package io.submarine.cluster.internal.database;

import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.util.Enumeration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.SnapshotReader;
import io.submarine.cluster.internal.state.SnapshotWriter;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stores the cluster state in the database, in the format of a snapshot, and loads it
 * again. Only one thread may call {@link #storeIfDue}.
 */
final class DatabaseBackups {

	private static final Logger logger = Loggers.get(DatabaseBackups.class);

	private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

	/**
	 * Limits the backups of a constantly changing store to 100 KB per second.
	 */
	private static final long NANOS_PER_BYTE = TimeUnit.SECONDS.toNanos(1) / 100_000;

	/**
	 * Limits the backups to 1 KB per second while only the progress of jobs changes.
	 */
	private static final long PROGRESS_NANOS_PER_BYTE = TimeUnit.SECONDS.toNanos(1) / 1_000;

	/**
	 * How far the clock of a job may be ahead of the leader's clock before its progress
	 * is stored like data. A takeover could not tell from the time that such a job has
	 * already run.
	 */
	private static final long MAX_JOB_SKEW_MILLIS = 5_000;

	/**
	 * How often the leader checks that its last backup still exists. A database restore
	 * can remove the backup without changing the data set in the cluster row.
	 */
	private static final long VERIFY_NANOS = TimeUnit.SECONDS.toNanos(30);

	private final Registry registry;

	private final String cluster;

	private final Clock clock;

	private final Supplier<LogPosition> marked;

	/**
	 * The final backup that the last deletion has spared.
	 */
	private volatile LogPosition spared = LogPosition.NONE;

	private LogPosition stored = LogPosition.NONE;

	private Fingerprint storedFingerprint = Fingerprint.NONE;

	private long progressDueNanos;

	private long intervalNanos;

	private long checkedNanos;

	private long verifiedNanos;

	/**
	 * The backup whose last attempt failed. It is retried instead of a newer state, so
	 * that repeated failures do not fill the table with incomplete backups.
	 */
	private DatabaseHost.@Nullable Snapshot unfinished;

	private volatile @Nullable String problem;

	/**
	 * Creates an instance for the lifetime of the process.
	 * @param marked supplies the final backup whose logins are still needed, or
	 * {@link LogPosition#NONE}
	 */
	DatabaseBackups(Registry registry, String cluster, Clock clock, Supplier<LogPosition> marked) {
		this.marked = marked;
		this.registry = registry;
		this.cluster = cluster;
		this.clock = clock;
	}

	@Nullable String problem() {
		return this.problem;
	}

	/**
	 * Stores a backup if this leader has not stored one in its term, or if the last
	 * backup lacks persistent changes and the interval has elapsed. The interval is much
	 * longer if only the progress of jobs has changed.
	 * @param current the leader's state, or {@code null} if this server must not store
	 * backups
	 * @param leaving whether the process may be killed soon, so that backups must not
	 * wait
	 */
	void storeIfDue(DatabaseHost.@Nullable Snapshot current, boolean leaving, BooleanSupplier canceled) {
		if (current == null) {
			this.unfinished = null;
			this.problem = null;
			return;
		}
		try {
			if (isDue(current, leaving)) {
				DatabaseHost.Snapshot next = Objects.requireNonNullElse(this.unfinished, current);
				this.unfinished = next;
				this.checkedNanos = this.clock.nanoTime();
				deleteLeftovers(next.position());
				long bytes = store(next.position(), next.state().forBackup(), unless(canceled));
				this.unfinished = null;
				this.stored = next.position();
				this.storedFingerprint = Fingerprint.of(next.state());
				this.progressDueNanos = this.checkedNanos + bytes * PROGRESS_NANOS_PER_BYTE;
				this.intervalNanos = Math.max(MIN_INTERVAL_NANOS, bytes * NANOS_PER_BYTE);
				this.verifiedNanos = this.clock.nanoTime();
				this.problem = null;
			}
			else if (this.spared.exists() && !this.spared.equals(this.marked.get())) {
				// Session IDs must not stay in the database after they have become
				// useless there.
				tryDeleteBefore(this.stored);
			}
		}
		catch (RegistryException ex) {
			// The membership rules show the problem in the health details and log it if
			// it persists.
			logger.debug("Failed to store or verify a backup of cluster '{}'", this.cluster, ex);
			this.problem = (this.unfinished != null) ? String.valueOf(ex.getMessage()) : null;
		}
	}

	/**
	 * Returns a writer for {@link #store} that fails as soon as the backup is canceled.
	 */
	static Consumer<Runnable> unless(BooleanSupplier canceled) {
		return (write) -> {
			if (canceled.getAsBoolean()) {
				throw new RegistryException("the backup was canceled because the server is stopping or taking over",
						null);
			}
			write.run();
		};
	}

	private boolean isDue(DatabaseHost.Snapshot current, boolean leaving) {
		long now = this.clock.nanoTime();
		if (this.unfinished != null) {
			return leaving || now - this.checkedNanos >= MIN_INTERVAL_NANOS;
		}
		if (isFirstOfTerm(current.position())) {
			return true;
		}
		if (now - this.verifiedNanos >= VERIFY_NANOS) {
			this.verifiedNanos = now;
			if (this.stored.isAfter(this.registry.newestBackup())) {
				return true;
			}
		}
		if (!leaving && now - this.checkedNanos < this.intervalNanos) {
			return false;
		}
		// The comparison reads all entries, so it also runs only once per interval.
		this.checkedNanos = now;
		Fingerprint fingerprint = Fingerprint.of(current.state());
		if (!fingerprint.hasSameDataAs(this.storedFingerprint)) {
			return true;
		}
		boolean ahead = fingerprint.coveredUntilMillis() > Math.max(this.storedFingerprint.coveredUntilMillis(),
				this.clock.wallMillis() + MAX_JOB_SKEW_MILLIS);
		return (leaving || ahead || now - this.progressDueNanos >= 0) && !fingerprint.equals(this.storedFingerprint);
	}

	private boolean isFirstOfTerm(LogPosition position) {
		return position.dataSet() != this.stored.dataSet() || position.term() != this.stored.term();
	}

	/**
	 * Deletes what earlier leaders have uploaded in part. Otherwise, the table would grow
	 * at every start of an application that crashes before its first backup is complete.
	 */
	private void deleteLeftovers(LogPosition position) {
		try {
			if (isFirstOfTerm(position)) {
				this.registry.deleteAbandonedBackups(position);
			}
		}
		catch (RegistryException ex) {
			logger.debug("Failed to delete incomplete backups. The next complete backup replaces them.", ex);
		}
	}

	/**
	 * Stores a backup, deletes the older backups, and returns the size in bytes.
	 * @param writer runs the statement for each chunk, which it may retry or reject
	 */
	long store(LogPosition position, ClusterState state, Consumer<Runnable> writer) {
		long bytes = 0;
		try (InputStream content = SnapshotWriter.stream(state.withoutFeed())) {
			boolean last = false;
			for (int number = 0; !last; number++) {
				byte[] chunk = content.readNBytes(Registry.Chunk.MAX_BYTES);
				last = chunk.length < Registry.Chunk.MAX_BYTES;
				int written = number;
				Registry.Chunk next = new Registry.Chunk(ByteString.copyFrom(chunk), last);
				writer.accept(() -> this.registry.writeChunk(position, written, next));
				bytes += chunk.length;
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		tryDeleteBefore(position);
		return bytes;
	}

	private void tryDeleteBefore(LogPosition position) {
		try {
			deleteBefore(position);
		}
		catch (RegistryException ex) {
			logger.warn("Failed to delete the older backups of cluster '{}' from the table submarine_backup. If one of "
					+ "them is a final backup with logins, its session IDs stay in the table until the next backup "
					+ "retries the deletion. Cause: {}", this.cluster, ex.getMessage());
		}
	}

	private void deleteBefore(LogPosition position) {
		LogPosition kept = this.marked.get();
		// A failed deletion is retried only with the next backup.
		this.spared = LogPosition.NONE;
		// Keep the newest complete backup, in case a failover has lost one of the chunks.
		LogPosition complete = this.registry.newestBackup();
		this.registry.deleteBackupsBefore(position.isAfter(complete) ? complete : position, kept);
		this.spared = kept;
	}

	/**
	 * Downloads and verifies a backup.
	 * @throws IOException if the backup is corrupt or requires a newer release
	 */
	@SuppressWarnings("JdkObsolete") // SequenceInputStream requires an Enumeration.
	ClusterState load(LogPosition position, int formatLevel) throws IOException {
		Enumeration<InputStream> chunks = new Enumeration<>() {

			private int number;

			private boolean finished;

			@Override
			public boolean hasMoreElements() {
				return !this.finished;
			}

			@Override
			public InputStream nextElement() {
				Registry.Chunk chunk = DatabaseBackups.this.registry.readChunk(position, this.number++);
				if (chunk == null) {
					throw new RegistryException("the backup was replaced while it was being downloaded", null);
				}
				this.finished = chunk.last();
				return chunk.content().newInput();
			}

		};
		// The stream is not closed, because closing it would download all other chunks.
		return SnapshotReader.read(new SequenceInputStream(chunks), this.cluster, formatLevel);
	}

}
