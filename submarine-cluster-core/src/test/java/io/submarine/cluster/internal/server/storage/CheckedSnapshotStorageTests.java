package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.Path;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.util.FileSystemUtils;

import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.DefaultLimits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.willAnswer;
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
		return SnapshotDownload.run(storage, this.leader, ClusterState.empty("test", DefaultLimits.limits()),
				description, 1);
	}

}
