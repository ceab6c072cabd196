package io.submarine.cluster.internal.transport.raft;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.storage.FileService;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import com.alipay.sofa.jraft.storage.snapshot.local.SnapshotFileReader;
import com.alipay.sofa.jraft.util.Endpoint;
import io.submarine.cluster.internal.server.raft.RaftEnvironment;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** A server can only read the files of a snapshot that was opened for it. */
@Tag("server")
class SnapshotFilesTests {

	private final TwoPorts ports = new TwoPorts();

	@TempDir
	private Path folder;

	private long reader;

	@BeforeEach
	void openSnapshot() throws Exception {
		Files.writeString(this.folder.resolve("beside"), "beside");
		Path snapshot = Files.createDirectories(this.folder.resolve("snapshot"));
		Files.writeString(snapshot.resolve("data"), "data");
		Files.writeString(snapshot.resolve("unlisted"), "unlisted");
		LocalSnapshotMetaTable listed = new LocalSnapshotMetaTable(new RaftOptions());
		listed.addFile("data", LocalFileMeta.getDefaultInstance());
		SnapshotFileReader opened = new SnapshotFileReader(snapshot.toString(), null);
		opened.setMetaTable(listed);
		this.reader = FileService.getInstance().addReader(opened);
		offer(this.reader);
		RaftEnvironment.registerProcessors(this.ports.server, this.ports.executor, this.ports.executor);
	}

	@AfterEach
	void closeAll() {
		FileService.getInstance().removeReader(this.reader);
		this.ports.close();
	}

	@Test
	void fileOfTheSnapshotIsServed() throws Exception {
		assertThat(ask(this.reader, "data").getData().toStringUtf8()).isEqualTo("data");
	}

	@Test
	void fileIsServedIfJRaftFormatsTheReaderIdWithArabicDigits() throws Exception {
		String uri = String.format(Locale.forLanguageTag("ar-EG-u-nu-arab"), "remote://leader:1/%d", this.reader);
		((RaftRpcServer) this.ports.server).offer(new Endpoint("peer", 1), uri);
		assertThat(ask(this.reader, "data").getData().toStringUtf8()).isEqualTo("data");
	}

	@ParameterizedTest
	@ValueSource(strings = { "../beside", "data/../../beside", "./data", "unlisted", "/etc/hostname", "", "." })
	void pathThatIsNotListedInTheSnapshotIsRejected(String name) throws Exception {
		assertRefused(ask(this.reader, name));
	}

	@Test
	void filesOfAnotherSnapshotAreNotServed() throws Exception {
		assertRefused(ask(this.reader + 1, "data"));
	}

	@Test
	void snapshotOfAnotherClusterInThisProcessIsNotServed() throws Exception {
		offer(this.reader + 1);
		assertRefused(ask(this.reader, "data"));
	}

	private void offer(long snapshot) {
		((RaftRpcServer) this.ports.server).offer(new Endpoint("peer", 1), "remote://leader:1/" + snapshot);
	}

	private static void assertRefused(GetFileResponse response) {
		assertThat(response.getErrorResponse().getErrorCode()).isNotZero();
		assertThat(response.getData().isEmpty()).isTrue();
	}

	private GetFileResponse ask(long snapshot, String name) throws Exception {
		RpcClient client = this.ports.connected();
		GetFileRequest request = GetFileRequest.newBuilder()
			.setReaderId(snapshot)
			.setFilename(name)
			.setCount(1_000)
			.setOffset(0)
			.setReadPartly(true)
			.build();
		return (GetFileResponse) this.ports.invoke(client, request, 60_000).get(60, TimeUnit.SECONDS);
	}

}
