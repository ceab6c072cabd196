package io.submarine.cluster.internal.client.retry;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

import io.submarine.cluster.internal.client.retry.QueuedWrite.Submission;
import io.submarine.cluster.internal.concurrent.Loggers;
import io.submarine.cluster.internal.file.DurableFile;
import io.submarine.cluster.internal.file.LockFile;
import io.submarine.cluster.internal.protocol.Operation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stores the submissions of a retry queue on disk so that they survive a restart or
 * crash. Once {@link #fsync} has returned for a submission, the next process that opens
 * the journal will find that submission.
 * <p>
 * The journal deliberately does not use a {@code FileChannel}. Application threads write
 * to it directly, and interrupting one of them would close the channel for all threads.
 * <p>
 * This class is thread-safe. This object's monitor is held to sync or replace the file,
 * and {@code writing} is held to append to it, so appending does not have to wait for a
 * sync. When both are needed, this object's monitor is acquired first.
 */
final class Journal implements AutoCloseable {

	private static final Logger logger = Loggers.get(Journal.class);

	/**
	 * The file size, in bytes, up to which the journal is never compacted.
	 */
	private static final long SMALL = 1 << 20;

	private final Path file;

	private final LockFile lock;

	private final UUID id;

	private final List<Submission> recovered = new ArrayList<>();

	private final Object writing = new Object();

	private FileOutputStream out;

	private long nextNumber = 1;

	private long size;

	private volatile long written;

	private long synced;

	private volatile @Nullable IOException failure;

	private Journal(Path file, LockFile lock) throws IOException {
		this.file = file;
		this.lock = lock;
		if (Files.exists(file)) {
			JournalFormat.Contents contents = JournalFormat.read(file, ByteBuffer.wrap(Files.readAllBytes(file)));
			this.id = contents.id();
			this.nextNumber = contents.nextNumber();
			contents.records().forEach(this::recover);
			if (contents.torn() > 0) {
				logger.info("The retry queue journal {} ends with a partially written record of {} bytes, which has "
						+ "been discarded. No acknowledged submission was lost.", file, contents.torn());
			}
		}
		else {
			this.id = UUID.randomUUID();
		}
		this.out = begin(List.copyOf(this.recovered));
	}

	private void recover(JournalRecord journalled) {
		this.nextNumber = Math.max(this.nextNumber, journalled.number() + 1);
		Operation change = journalled.change();
		if (change == null) {
			this.recovered.removeIf((submission) -> submission.number <= journalled.number());
			return;
		}
		Submission submission = new Submission(
				"submission %s from journal %s".formatted(journalled.number(), this.file), change,
				journalled.kind() == JournalRecord.Kind.REPLACEABLE);
		submission.number = journalled.number();
		submission.recovered = true;
		this.recovered.add(submission);
	}

	/**
	 * Opens the journal and locks it for exclusive use by this process. The file and its
	 * directory are created if they do not exist.
	 * @throws JournalException if the journal is corrupt, is in use by another process,
	 * or cannot be written
	 */
	static Journal open(Path file) {
		try {
			Path directory = Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
			LockFile lock = LockFile.tryLock(directory, file.getFileName() + ".lock");
			if (lock == null) {
				throw JournalException.inUse(file);
			}
			try {
				return new Journal(file, lock);
			}
			catch (IOException | RuntimeException ex) {
				lock.close();
				throw ex;
			}
		}
		catch (IOException ex) {
			throw JournalException.unusable(file, ex);
		}
	}

	Path file() {
		return this.file;
	}

	/**
	 * Returns the journal's unique ID, which stays the same for as long as the file
	 * exists.
	 */
	UUID id() {
		return this.id;
	}

	/**
	 * Returns the submissions that an earlier process left in the journal and that may
	 * not have been committed yet.
	 */
	List<Submission> recovered() {
		return this.recovered;
	}

	@Nullable IOException failure() {
		return this.failure;
	}

	/**
	 * Assigns the next sequence number to a submission and appends the submission to the
	 * file. The submission is durable only after {@link #fsync} has returned.
	 */
	void append(Submission submission) throws IOException {
		synchronized (this.writing) {
			submission.number = this.nextNumber++;
			write(JournalRecord.of(submission));
			this.written = submission.number;
		}
	}

	/**
	 * Appends a record stating that all submissions up to the given sequence number have
	 * been committed or have failed permanently.
	 */
	void settled(long number) throws IOException {
		synchronized (this.writing) {
			write(JournalRecord.settled(number));
		}
	}

	private void write(JournalRecord journalled) throws IOException {
		checkNotFailed();
		try {
			this.size += write(this.out, JournalFormat.record(journalled));
		}
		catch (IOException ex) {
			this.failure = ex;
			throw ex;
		}
	}

	private void checkNotFailed() throws IOException {
		IOException before = this.failure;
		if (before != null) {
			throw new IOException("The journal cannot be used because an earlier write to it failed", before);
		}
	}

	private static long write(FileOutputStream out, ByteBuffer bytes) throws IOException {
		out.write(bytes.array(), bytes.arrayOffset(), bytes.limit());
		return bytes.limit();
	}

	/**
	 * Blocks until the submission with the given sequence number is durable. A single
	 * sync covers the submissions of all waiting threads. After an I/O failure, the file
	 * is never synced again, because a second sync could report success even though the
	 * data has been lost.
	 */
	synchronized void fsync(long number) throws IOException {
		if (this.synced >= number) {
			return;
		}
		checkNotFailed();
		long upTo = this.written;
		try {
			this.out.getFD().sync();
		}
		catch (IOException ex) {
			this.failure = ex;
			throw ex;
		}
		this.synced = upTo;
	}

	/**
	 * Returns whether the journal should be compacted, which is the case if the file is
	 * large and more than half of it is obsolete.
	 */
	boolean isLarge(long liveBytes) {
		synchronized (this.writing) {
			return this.size > Math.max(SMALL, 2 * liveBytes);
		}
	}

	/**
	 * Compacts the journal by replacing the file with a new one that contains only the
	 * outstanding submissions.
	 */
	synchronized void compact(Supplier<List<Submission>> live) throws IOException {
		synchronized (this.writing) {
			FileOutputStream before = this.out;
			try {
				this.out = begin(live.get());
				this.synced = this.written;
			}
			catch (IOException ex) {
				this.failure = ex;
				throw ex;
			}
			before.close();
		}
	}

	/**
	 * Writes a new journal file with the given submissions and returns a stream for
	 * appending to it. The file is written under a temporary name and then renamed
	 * atomically, so a crash at any point leaves either the complete old file or the
	 * complete new file.
	 */
	private FileOutputStream begin(List<Submission> live) throws IOException {
		Path temporary = this.file.resolveSibling(this.file.getFileName() + ".tmp");
		FileOutputStream begun = new FileOutputStream(temporary.toFile());
		try {
			this.size = write(begun, JournalFormat.header(this.id, this.nextNumber));
			for (Submission submission : live) {
				this.size += write(begun, JournalFormat.record(JournalRecord.of(submission)));
			}
			begun.getFD().sync();
			Files.move(temporary, this.file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
			DurableFile.fsync(this.file.resolveSibling("."));
			return begun;
		}
		catch (IOException ex) {
			begun.close();
			throw ex;
		}
	}

	@Override
	public synchronized void close() throws IOException {
		try {
			this.out.close();
		}
		finally {
			this.lock.close();
		}
	}

}
