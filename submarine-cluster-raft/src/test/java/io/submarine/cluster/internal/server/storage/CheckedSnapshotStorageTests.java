package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.storage.FileService;
import com.alipay.sofa.jraft.storage.SnapshotThrottle;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.util.Endpoint;
import com.sun.management.ThreadMXBean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.util.FileSystemUtils;

import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.DefaultLimits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.willAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.spy;

class CheckedSnapshotStorageTests {

	private static final int CHUNK_BYTES = 128 << 10;

	/** JRaft only uses the closure for its debug log. */
	private static final RpcRequestClosure REQUEST = new RpcRequestClosure(mock(RpcContext.class));

	@TempDir
	private Path leader;

	@TempDir
	private Path follower;

	@Test
	void downloadThatCannotBeRenamedFailsInsteadOfOpeningTheOldSnapshot() throws Exception {
		CheckedSnapshotStorage storage = spy(new CheckedSnapshotStorage(this.follower, new RaftOptions(), null));
		assertThat(download(storage, 1).isOk()).isTrue();

		// JRaft reads the last index immediately before it renames the directory.
		willAnswer((call) -> {
			FileSystemUtils.deleteRecursively(this.follower.resolve("temp"));
			return call.callRealMethod();
		}).willCallRealMethod().given(storage).getLastSnapshotIndex();
		SnapshotCopier failed = download(storage, 2);
		assertThat(failed.getReader()).isNull();
		assertThat(failed.getErrorMsg()).contains("could not be stored");
		assertThat(this.follower.toFile().list()).containsExactly("snapshot_1");

		assertThat(download(storage, 2).getReader().load().getLastIncludedIndex()).isEqualTo(2);
		assertThat(this.follower.toFile().list()).containsExactly("snapshot_2");
	}

	@Test
	void sendingASnapshotAllocatesLittleMoreThanItsSize() throws IOException {
		byte[] content = new byte[(4 << 20) + 100];
		new Random(1).nextBytes(content);
		AtomicInteger throttled = new AtomicInteger();
		try (SnapshotReader reader = open(content, (bytes) -> {
			throttled.incrementAndGet();
			return bytes;
		})) {
			long id = readerId(reader);
			assertThat(chunk(id, SnapshotFiles.STATE, 0).getReadSize()).isEqualTo(CHUNK_BYTES);

			ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
			long before = threads.getCurrentThreadAllocatedBytes();
			ByteBuffer received = ByteBuffer.allocate(content.length);
			GetFileResponse response;
			do {
				response = chunk(id, SnapshotFiles.STATE, received.position());
				response.getData().copyTo(received);
			}
			while (!response.getEof());
			long allocated = threads.getCurrentThreadAllocatedBytes() - before;

			assertThat(received.array()).isEqualTo(content);
			assertThat(allocated - content.length).isLessThan(2L * content.length);
			assertThat(throttled).hasValue(34);
		}
	}

	@Test
	void onlyTheListedFilesOfAnOpenSnapshotAreSent() throws IOException {
		long id;
		try (SnapshotReader reader = open(new byte[] { 1 }, null)) {
			id = readerId(reader);
			Files.writeString(Path.of(reader.getPath(), "unlisted"), "text");
			assertThat(chunk(id, "unlisted", 0).getErrorResponse().getErrorCode()).isNotZero();
			assertThat(chunk(id, SnapshotFiles.STATE, 0).getData().toByteArray()).containsExactly(1);
		}
		assertThat(chunk(id, SnapshotFiles.STATE, 0).getErrorResponse().getErrorCode()).isNotZero();
	}

	private SnapshotReader open(byte[] state, SnapshotThrottle throttle) throws IOException {
		CheckedSnapshotStorage storage = new CheckedSnapshotStorage(this.leader, new RaftOptions(), throttle);
		storage.setServerAddr(new Endpoint("leader", 1));
		try (SnapshotWriter writer = storage.create()) {
			Files.write(Path.of(writer.getPath(), SnapshotFiles.STATE), state);
			writer.addFile(SnapshotFiles.STATE);
			writer.saveMeta(SnapshotMeta.newBuilder().setLastIncludedIndex(1).setLastIncludedTerm(1).build());
		}
		return storage.open();
	}

	private static long readerId(SnapshotReader reader) {
		String uri = reader.generateURIForCopy();
		assertThat(uri).startsWith("remote://leader:1/");
		return Long.parseLong(uri.substring(uri.lastIndexOf('/') + 1));
	}

	private static GetFileResponse chunk(long readerId, String file, long offset) {
		GetFileRequest request = GetFileRequest.newBuilder()
			.setReaderId(readerId)
			.setFilename(file)
			.setOffset(offset)
			.setCount(CHUNK_BYTES)
			.build();
		return (GetFileResponse) FileService.getInstance().handleGetFile(request, REQUEST);
	}

	private SnapshotCopier download(CheckedSnapshotStorage storage, long index)
			throws IOException, InterruptedException {
		SnapshotMeta description = SnapshotMeta.newBuilder().setLastIncludedIndex(index).setLastIncludedTerm(1).build();
		return SnapshotDownload.run(storage, this.leader, ClusterState.empty("test", DefaultLimits.limits()),
				description, 1);
	}

}
