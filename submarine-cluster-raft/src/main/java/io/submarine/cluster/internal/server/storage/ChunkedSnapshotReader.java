package io.submarine.cluster.internal.server.storage;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;

import com.alipay.sofa.jraft.error.RetryAgainException;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.FileService;
import com.alipay.sofa.jraft.storage.SnapshotThrottle;
import com.alipay.sofa.jraft.storage.io.LocalDirReader;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.util.ByteBufferCollector;
import com.alipay.sofa.jraft.util.Endpoint;
import org.jspecify.annotations.Nullable;

/**
 * An open snapshot whose files are sent to a follower with one buffer for each chunk.
 * JRaft's own reader enlarges its buffer by one kilobyte at a time, and copies it each
 * time, which allocates 65 times the size of the snapshot.
 */
final class ChunkedSnapshotReader extends LocalSnapshotReader {

	private final @Nullable SnapshotThrottle throttle;

	private final @Nullable Endpoint address;

	private final int maxChunkBytes;

	/** The ID under which followers download the files, or 0 if they were not offered. */
	private volatile long readerId;

	ChunkedSnapshotReader(LocalSnapshotStorage storage, @Nullable SnapshotThrottle throttle, @Nullable Endpoint address,
			RaftOptions options, String path) {
		super(storage, throttle, address, options, path);
		this.throttle = throttle;
		this.address = address;
		this.maxChunkBytes = options.getMaxByteCountPerRpc();
	}

	@Override
	public String generateURIForCopy() {
		if (this.readerId == 0) {
			this.readerId = FileService.getInstance().addReader(new Chunks());
		}
		return REMOTE_SNAPSHOT_URI_SCHEME + this.address + "/" + this.readerId;
	}

	@Override
	public void close() throws IOException {
		if (this.readerId != 0) {
			FileService.getInstance().removeReader(this.readerId);
		}
		super.close();
	}

	private final class Chunks extends LocalDirReader {

		Chunks() {
			super(ChunkedSnapshotReader.this.getPath());
		}

		@Override
		public int readFile(ByteBufferCollector chunk, String name, long offset, long requested)
				throws IOException, RetryAgainException {
			if (name.equals(JRAFT_SNAPSHOT_META_FILE)) {
				chunk.put(SnapshotManifest.encodeDescription(load(), listFiles()));
				return EOF;
			}
			// The name comes from another server, which may read nothing but the
			// snapshot.
			if (!listFiles().contains(name)) {
				throw new FileNotFoundException(name + " is not part of the snapshot");
			}
			SnapshotThrottle limit = ChunkedSnapshotReader.this.throttle;
			long wanted = Math.min(requested, ChunkedSnapshotReader.this.maxChunkBytes);
			int size = Math.toIntExact((limit != null) ? limit.throttledByThroughput(wanted) : wanted);
			if (size == 0) {
				throw new RetryAgainException("the transfer of the snapshot is throttled");
			}
			chunk.setBuffer(ByteBuffer.allocate(size));
			return super.readFile(chunk, name, offset, size);
		}

	}

}
