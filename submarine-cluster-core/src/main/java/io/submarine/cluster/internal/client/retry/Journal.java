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
import io.submarine.cluster.internal.file.DurableFile;
import io.submarine.cluster.internal.file.LockFile;
import io.submarine.cluster.internal.protocol.Operation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The submissions of a retry queue on disk, so that they outlive the process. A
 * submission that was {@linkplain #fsync fsynced} is there when the next process opens
 * the journal.
 * <p>
 * Callers write to it on their own threads, so it must not be a channel: an interrupt
 * would close it for all.
 * <p>
 * Thread-safe. Lock order: this object (to fsync, and to replace the file), then
 * {@code writing}. So writers do not wait for the disk.
 */
final class Journal implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(Journal.class);

	/** A file up to this size is not compacted. */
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
				logger.info("Journal of submissions {}: dropped an incomplete record of {} bytes at the end; its"
						+ " submission was never acknowledged", file, contents.torn());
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
		Submission submission = new Submission("submission %s of %s".formatted(journalled.number(), this.file), change,
				journalled.kind() == JournalRecord.Kind.REPLACEABLE);
		submission.number = journalled.number();
		submission.recovered = true;
		this.recovered.add(submission);
	}

	/**
	 * Opens a journal, or creates one and its directory, for this process alone.
	 * @throws JournalException if it is damaged, in use, or cannot be written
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

	/** Identifies the journal for as long as its file exists. */
	UUID id() {
		return this.id;
	}

	/** Submissions to an earlier process that are perhaps not committed yet. */
	List<Submission> recovered() {
		return this.recovered;
	}

	@Nullable IOException failure() {
		return this.failure;
	}

	/** Numbers a submission and writes it. It is on disk after {@link #fsync}. */
	void append(Submission submission) throws IOException {
		synchronized (this.writing) {
			submission.number = this.nextNumber++;
			write(JournalRecord.of(submission));
			this.written = submission.number;
		}
	}

	/** Notes that all submissions up to a number have their outcome. */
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
			throw new IOException("it has failed before", before);
		}
	}

	private static long write(FileOutputStream out, ByteBuffer bytes) throws IOException {
		out.write(bytes.array(), bytes.arrayOffset(), bytes.limit());
		return bytes.limit();
	}

	/**
	 * Returns when a submission is on disk. One call serves all that wait. After a
	 * failure the next call would succeed without the lost bytes, so it is not made.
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

	/** Whether most of the file is no longer needed. */
	boolean isLarge(long liveBytes) {
		synchronized (this.writing) {
			return this.size > Math.max(SMALL, 2 * liveBytes);
		}
	}

	/** Replaces the file by one with the live submissions only. */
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

	/** After a crash at any moment either the old or the new file is there, complete. */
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
