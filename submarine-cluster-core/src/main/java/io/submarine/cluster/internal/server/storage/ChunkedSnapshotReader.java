package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.ByteBuffer;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.error.RetryAgainException;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.FileService;
import com.alipay.sofa.jraft.storage.SnapshotThrottle;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.local.SnapshotFileReader;
import com.alipay.sofa.jraft.util.ByteBufferCollector;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

/**
 * An open snapshot whose files are sent to a follower with one buffer for each chunk.
 * JRaft's own reader enlarges its buffer by one kilobyte at a time, and copies it each
 * time, which allocates 65 times the size of the snapshot.
 */
final class ChunkedSnapshotReader extends LocalSnapshotReader {

	private final @Nullable SnapshotThrottle throttle;

	private final @Nullable Endpoint address;

	private final RaftOptions options;

	/** The ID under which followers download the files, or 0 if they were not offered. */
	private volatile long readerId;

	ChunkedSnapshotReader(LocalSnapshotStorage storage, @Nullable SnapshotThrottle throttle, @Nullable Endpoint address,
			RaftOptions options, String path) {
		super(storage, throttle, address, options, path);
		this.throttle = throttle;
		this.address = address;
		this.options = options;
	}

	@Override
	public String generateURIForCopy() {
		if (this.readerId == 0) {
			LocalSnapshotMetaTable listed = new LocalSnapshotMetaTable(this.options);
			listed.setMeta(load());
			listFiles().forEach((name) -> listed.addFile(name, (LocalFileMeta) getFileMeta(name)));
			SnapshotFileReader files = new SnapshotFileReader(getPath(), this.throttle) {

				@Override
				protected int readFileWithMeta(ByteBufferCollector chunk, String name, Message meta, long offset,
						long requested) throws IOException, RetryAgainException {
					int size = (int) Math.min(requested, ChunkedSnapshotReader.this.options.getMaxByteCountPerRpc());
					chunk.setBuffer(ByteBuffer.allocate(size));
					return super.readFileWithMeta(chunk, name, meta, offset, size);
				}

			};
			files.setMetaTable(listed);
			this.readerId = FileService.getInstance().addReader(files);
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

}
