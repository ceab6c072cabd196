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
import io.submarine.cluster.internal.state.ClusterState;

import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/** Lets JRaft's own code download a snapshot from a leader without a network. */
final class SnapshotDownload {

	private SnapshotDownload() {
	}

	/**
	 * Writes a snapshot to the leader's directory, and waits for its download.
	 */
	static SnapshotCopier run(CheckedSnapshotStorage storage, Path leader, ClusterState state, SnapshotMeta description,
			long dataSet) throws IOException, InterruptedException {
		NodeOptions options = new NodeOptions();
		LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(options.getRaftOptions());
		table.setMeta(description);
		SnapshotFiles.NAMES.forEach((name) -> table.addFile(name, LocalFileMeta.getDefaultInstance()));
		Files.write(leader.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE), table.saveToByteBufferAsRemote().array());
		new SnapshotFiles(state.cluster()).write(state, leader, description, dataSet);
		RaftClientService client = mock();
		given(client.connect(any())).willReturn(true);
		given(client.getFile(any(), any(), anyInt(), any())).willAnswer((call) -> {
			GetFileRequest request = call.getArgument(1);
			RpcResponseClosure<GetFileResponse> done = call.getArgument(3);
			byte[] content = Files.readAllBytes(leader.resolve(request.getFilename()));
			done.setResponse(GetFileResponse.newBuilder().setEof(true).setData(ByteString.copyFrom(content)).build());
			done.run(Status.OK());
			return CompletableFuture.completedFuture(null);
		});
		SnapshotCopier copier = storage.startToCopyFrom("remote://leader:1/1",
				new SnapshotCopierOptions("test", client, null, options.getRaftOptions(), options));
		copier.join();
		return copier;
	}

}
