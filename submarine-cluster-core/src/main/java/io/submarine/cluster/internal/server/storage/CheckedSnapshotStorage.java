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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JRaft's storage of snapshots, which checks the copy of a leader's snapshot before that
 * replaces this server's own. Otherwise a file that was damaged on the leader's disk
 * would destroy the data of each follower that it is sent to.
 */
final class CheckedSnapshotStorage extends LocalSnapshotStorage {

	private static final Logger logger = LoggerFactory.getLogger(CheckedSnapshotStorage.class);

	private final RaftOptions options;

	/** JRaft makes one copy at a time, and begins it before it returns the copier. */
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

	/** Begins a snapshot of this server's own state. */
	@Override
	public SnapshotWriter create() {
		return super.create(true);
	}

	/** Begins a copy. */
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
		 * Without an error of the copier, JRaft would take the old snapshot for the copy.
		 */
		private void refuse(String problem) {
			String error = "the copy of the snapshot is damaged";
			setError(RaftError.EINVAL, error);
			SnapshotCopier failed = this.owner.join();
			if (failed != null) {
				failed.setError(RaftError.EINVAL, error);
			}
			if (getSnapshotIndex() != CheckedSnapshotStorage.this.loggedIndex) {
				CheckedSnapshotStorage.this.loggedIndex = getSnapshotIndex();
				logger
					.error("The snapshot that the leader sends is damaged, so this server keeps its own and stays behind: {}."
							+ " Check the disk of the leader, and have it write a new snapshot (operation 'snapshot' of the cluster endpoint)",
							problem);
			}
		}

	}

}
