package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotWriter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Extends JRaft's snapshot storage to verify a snapshot received from the Raft leader
 * before it replaces the local snapshot. Without this check, a file that was corrupted on
 * the leader's disk would destroy the data of every follower that receives it.
 */
final class CheckedSnapshotStorage extends LocalSnapshotStorage {

	private static final Logger logger = Loggers.get(CheckedSnapshotStorage.class);

	private final RaftOptions options;

	/**
	 * The copier of the current snapshot download. JRaft runs one download at a time.
	 * This is a future because JRaft starts the download before it returns the copier.
	 */
	private volatile CompletableFuture<@Nullable SnapshotCopier> copier = new CompletableFuture<>();

	private volatile long loggedIndex;

	CheckedSnapshotStorage(NodeOptions options) {
		super(options.getSnapshotUri(), options.getSnapshotTempUri(), options.getRaftOptions());
		this.options = options.getRaftOptions();
	}

	@Override
	public @Nullable SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions copyOptions) {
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
	public SnapshotWriter create() {
		return super.create(true);
	}

	/**
	 * Creates a writer for a snapshot that is downloaded from the leader. The writer
	 * verifies the downloaded files when it is closed.
	 */
	@Override
	public @Nullable SnapshotWriter create(boolean fromEmpty) {
		SnapshotWriter plain = super.create(fromEmpty);
		Copy copy = (plain != null) ? new Copy(plain.getPath()) : null;
		return (copy != null && copy.init(null)) ? copy : null;
	}

	private final class Copy extends LocalSnapshotWriter {

		private final CompletableFuture<@Nullable SnapshotCopier> owner = CheckedSnapshotStorage.this.copier;

		Copy(String path) {
			super(path, CheckedSnapshotStorage.this, CheckedSnapshotStorage.this.options);
		}

		@Override
		public void close(boolean keepDataOnError) throws IOException {
			try {
				if (isOk()) {
					SnapshotFiles.checkCopy(Path.of(getPath()));
				}
			}
			catch (ServerStartException ex) {
				refuse(String.valueOf(ex.getMessage()));
			}
			super.close(keepDataOnError);
		}

		/**
		 * Rejects a corrupt download. The error must be set on the copier as well as on
		 * the writer. Otherwise JRaft would consider the download successful and load the
		 * old local snapshot as if it were the new one.
		 */
		private void refuse(String problem) {
			String error = "the snapshot received from the leader is corrupt";
			setError(RaftError.EINVAL, error);
			SnapshotCopier failed = this.owner.join();
			if (failed != null) {
				failed.setError(RaftError.EINVAL, error);
			}
			if (getSnapshotIndex() != CheckedSnapshotStorage.this.loggedIndex) {
				CheckedSnapshotStorage.this.loggedIndex = getSnapshotIndex();
				logger.error("The snapshot received from the Raft leader is corrupt. This server keeps its own "
						+ "snapshot and cannot catch up. Check the leader's disk, and make the leader write a new "
						+ "snapshot with the 'snapshot' operation of the cluster endpoint. Cause: {}", problem);
			}
		}

	}

}
