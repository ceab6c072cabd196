package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.storage.SnapshotThrottle;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotWriter;
import com.alipay.sofa.jraft.util.Endpoint;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.file.DurableFile;
import io.submarine.cluster.internal.support.file.RetryingFiles;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Extends JRaft's snapshot storage to verify a snapshot received from the Raft leader
 * before it replaces the local snapshot. Without this check, a file that was corrupted on
 * the leader's disk would destroy the data of every follower that receives it.
 * <p>
 * JRaft stops the node if a file operation fails, so this class also applies
 * {@link RetryingFiles} to JRaft's operations. Two of them cannot be overridden. If JRaft
 * cannot delete a replaced snapshot, it logs an error, and the snapshot remains until the
 * next startup. If the leader cannot read a file for a download, the follower retries for
 * two seconds.
 * <p>
 * JRaft fsyncs downloaded files and the rename of a snapshot, but it does so through
 * {@code java.io.File}, which the simulated disk of the tests cannot observe. This class
 * repeats those fsyncs, so that the durability of a snapshot depends only on tested code.
 * The repetition is cheap, because no unwritten data is left.
 */
final class CheckedSnapshotStorage extends LocalSnapshotStorage {

	private static final Logger logger = Loggers.get(CheckedSnapshotStorage.class);

	private static final String TEMPORARY = "temp";

	private static final String NOT_STORED = "the snapshot received from the leader could not be stored";

	private final RaftOptions options;

	private final @Nullable SnapshotThrottle throttle;

	private final Path snapshots;

	private final Path temporary;

	/**
	 * The copier of the current snapshot download. JRaft runs one download at a time.
	 * This is a future because JRaft starts the download before it returns the copier.
	 */
	private volatile CompletableFuture<@Nullable SnapshotCopier> copier = new CompletableFuture<>();

	private volatile long loggedIndex;

	/**
	 * A reader of the newest snapshot. JRaft does not delete a snapshot that has a
	 * reader, so the snapshot remains until its successor is durable.
	 */
	private volatile @Nullable SnapshotReader retained;

	private volatile @Nullable Endpoint address;

	CheckedSnapshotStorage(Path snapshots, RaftOptions options, @Nullable SnapshotThrottle throttle) {
		super(snapshots.toString(), snapshots.resolve(TEMPORARY).toString(), options);
		this.options = options;
		this.throttle = throttle;
		this.snapshots = snapshots;
		this.temporary = snapshots.resolve(TEMPORARY);
	}

	@Override
	public boolean init(@Nullable Void unused) {
		if (retry("delete the obsolete snapshots", () -> super.init(null) ? this : null) == null) {
			return false;
		}
		retainNewest();
		return true;
	}

	private void retainNewest() {
		SnapshotReader previous = this.retained;
		this.retained = open();
		if (previous != null) {
			previous.shutdown();
		}
	}

	@Override
	public @Nullable SnapshotReader open() {
		return (getLastSnapshotIndex() != 0) ? retry("open the newest snapshot", this::tryOpen) : null;
	}

	private @Nullable SnapshotReader tryOpen() {
		SnapshotReader opened = super.open();
		if (opened == null) {
			return null;
		}
		// The new reader takes over the reference that keeps JRaft from deleting the
		// snapshot, so only one of the two readers is ever closed.
		SnapshotReader reader = new ChunkedSnapshotReader(this, this.throttle, this.address, this.options,
				opened.getPath());
		if (!reader.init(null)) {
			reader.shutdown();
			return null;
		}
		return reader;
	}

	@Override
	public void setServerAddr(Endpoint server) {
		super.setServerAddr(server);
		this.address = server;
	}

	/**
	 * Retries a method of JRaft that logs the cause of a failure and returns {@code null}
	 * instead of throwing an exception.
	 */
	private <T> @Nullable T retry(String action, Supplier<@Nullable T> method) {
		try {
			return RetryingFiles.retry(this.snapshots, () -> Optional.ofNullable(method.get())
				.orElseThrow(() -> new FileSystemException(this.snapshots.toString())));
		}
		catch (IOException ex) {
			logger.error("Failed to {} in {}", action, ex.getMessage());
			return null;
		}
	}

	@Override
	public @Nullable SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions copyOptions) {
		releaseLastDownload();
		CompletableFuture<@Nullable SnapshotCopier> next = new CompletableFuture<>();
		this.copier = next;
		SnapshotCopier started = null;
		try {
			started = super.startToCopyFrom(uri, copyOptions);
			return started;
		}
		finally {
			next.complete(started);
		}
	}

	/**
	 * Creates a writer for a snapshot of this server's own state, which does not need to
	 * be verified.
	 */
	@Override
	public @Nullable SnapshotWriter create() {
		releaseLastDownload();
		return inEmptyDirectory(new Writer());
	}

	/**
	 * Creates a writer for a snapshot that is downloaded from the leader. The writer
	 * verifies the downloaded files when it is closed.
	 */
	@Override
	public @Nullable SnapshotWriter create(boolean fromEmpty) {
		return inEmptyDirectory(new Copy());
	}

	/**
	 * Closes the reader of the last download. JRaft leaves it open after loading the
	 * snapshot, which would prevent the deletion of that snapshot until a restart. JRaft
	 * starts another snapshot or download only after the loading has finished.
	 */
	private void releaseLastDownload() {
		SnapshotCopier last = this.copier.getNow(null);
		this.copier = new CompletableFuture<>();
		try {
			if (last != null && last.getReader() != null) {
				last.getReader().shutdown();
			}
		}
		catch (IllegalStateException ex) {
			// JRaft has already closed the reader, because the download was canceled.
		}
	}

	private @Nullable SnapshotWriter inEmptyDirectory(Writer writer) {
		try {
			RetryingFiles.deleteRecursively(this.temporary);
			RetryingFiles.createDirectories(this.temporary);
			return writer;
		}
		catch (IOException ex) {
			logger.error("Failed to create the empty directory {} for a new snapshot", this.temporary, ex);
			return null;
		}
	}

	private class Writer extends LocalSnapshotWriter {

		private @Nullable SnapshotMeta description;

		/** The files that the metadata file lists, or {@code null} if it is outdated. */
		private @Nullable Set<String> described;

		Writer() {
			super(CheckedSnapshotStorage.this.temporary.toString(), CheckedSnapshotStorage.this,
					CheckedSnapshotStorage.this.options);
		}

		@Override
		public boolean saveMeta(SnapshotMeta meta) {
			this.description = meta;
			this.described = null;
			return super.saveMeta(meta);
		}

		/**
		 * Writes JRaft's metadata file unless it is up to date. JRaft calls this method
		 * before each attempt to rename the directory, and a virus scanner would open a
		 * rewritten file again each time.
		 */
		@Override
		public boolean sync() throws IOException {
			if (!listFiles().equals(this.described)) {
				SnapshotManifest.writeDescription(CheckedSnapshotStorage.this.temporary,
						Objects.requireNonNull(this.description), listFiles());
				this.described = Set.copyOf(listFiles());
			}
			return true;
		}

		@Override
		public void close(boolean keepDataOnError) throws IOException {
			Path directory = CheckedSnapshotStorage.this.temporary;
			try {
				RetryingFiles.retry(directory, () -> {
					// JRaft must not delete any file after a failure, because the next
					// attempt would then publish an incomplete snapshot.
					super.close(true);
					return directory;
				});
				if (isOk()) {
					DurableFile.fsync(CheckedSnapshotStorage.this.snapshots);
					retainNewest();
				}
			}
			finally {
				discard(directory);
			}
		}

		/** Deletes the temporary directory if it has not become the newest snapshot. */
		private void discard(Path directory) {
			try {
				RetryingFiles.deleteRecursively(directory);
			}
			catch (IOException ex) {
				logger.warn("Failed to delete the incomplete snapshot {}. The server will try again before it "
						+ "writes the next snapshot.", directory, ex);
			}
		}

	}

	private final class Copy extends Writer {

		private final CompletableFuture<@Nullable SnapshotCopier> owner = CheckedSnapshotStorage.this.copier;

		@Override
		public void close(boolean keepDataOnError) throws IOException {
			try {
				if (isOk()) {
					SnapshotFiles.checkCopy(CheckedSnapshotStorage.this.temporary);
					for (String name : SnapshotFiles.NAMES) {
						DurableFile.fsync(CheckedSnapshotStorage.this.temporary.resolve(name));
					}
				}
			}
			catch (ServerStartException ex) {
				refuse(String.valueOf(ex.getMessage()));
			}
			catch (IOException ex) {
				logger.error("Failed to fsync the snapshot received from the Raft leader in {}. This server keeps "
						+ "its own snapshot, and the leader will retry. Check the disk.", getPath(), ex);
				fail(NOT_STORED);
			}
			try {
				super.close(keepDataOnError);
			}
			catch (IOException ex) {
				// JRaft only logs this exception.
				fail(NOT_STORED);
				throw ex;
			}
		}

		/**
		 * Marks the download as failed. The error must be set on the copier as well as on
		 * the writer. Otherwise JRaft would consider the download successful and load the
		 * old local snapshot as if it were the new one.
		 */
		private void fail(String error) {
			setError(RaftError.EINVAL, error);
			SnapshotCopier failed = this.owner.join();
			if (failed != null) {
				failed.setError(RaftError.EINVAL, error);
			}
		}

		private void refuse(String problem) {
			fail("the snapshot received from the leader is corrupt");
			if (getSnapshotIndex() != CheckedSnapshotStorage.this.loggedIndex) {
				CheckedSnapshotStorage.this.loggedIndex = getSnapshotIndex();
				logger.error("The snapshot received from the Raft leader is corrupt. This server keeps its own "
						+ "snapshot and cannot catch up. Check the leader's disk, and make the leader write a new "
						+ "snapshot with the 'snapshot' operation of the cluster endpoint. Cause: {}", problem);
			}
		}

	}

}
