package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.util.FileSystemUtils;

import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.DefaultLimits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.willAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.spy;

class CheckedSnapshotStorageTests {

	private final NodeOptions options = new NodeOptions();

	@TempDir
	private Path leader;

	@TempDir
	private Path follower;

	@Test
	void downloadThatCannotBeRenamedFailsInsteadOfOpeningTheOldSnapshot() throws Exception {
		this.options.setSnapshotUri(this.follower.toString());
		CheckedSnapshotStorage storage = spy(new CheckedSnapshotStorage(this.options));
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

	private SnapshotCopier download(CheckedSnapshotStorage storage, long index)
			throws IOException, InterruptedException {
		SnapshotMeta description = SnapshotMeta.newBuilder().setLastIncludedIndex(index).setLastIncludedTerm(1).build();
		LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(this.options.getRaftOptions());
		table.setMeta(description);
		SnapshotFiles.NAMES.forEach((name) -> table.addFile(name, LocalFileMeta.getDefaultInstance()));
		Files.write(this.leader.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE), table.saveToByteBufferAsRemote().array());
		new SnapshotFiles("test").write(ClusterState.empty("test", DefaultLimits.limits()), this.leader, description,
				1);
		RaftClientService client = mock();
		given(client.connect(any())).willReturn(true);
		given(client.getFile(any(), any(), anyInt(), any())).willAnswer((call) -> {
			GetFileRequest request = call.getArgument(1);
			RpcResponseClosure<GetFileResponse> done = call.getArgument(3);
			byte[] content = Files.readAllBytes(this.leader.resolve(request.getFilename()));
			done.setResponse(GetFileResponse.newBuilder().setEof(true).setData(ByteString.copyFrom(content)).build());
			done.run(Status.OK());
			return CompletableFuture.completedFuture(null);
		});
		SnapshotCopier copier = storage.startToCopyFrom("remote://leader:1/1",
				new SnapshotCopierOptions("test", client, null, this.options.getRaftOptions(), this.options));
		copier.join();
		return copier;
	}

}
