package io.submarine.cluster.internal.server.replicated;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.server.ServerStartException.Problem;
import io.submarine.cluster.internal.server.storage.SnapshotFiles;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.stats.ServerObserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/**
 * Tests a server whose files are intact but whose state differs from the state of its
 * peers.
 */
@Tag("server")
class DivergedServerTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(60);

	@TempDir
	private Path root;

	private TestCluster cluster;

	@AfterEach
	void stop() {
		this.cluster.close();
	}

	@Test
	void divergedServerStopsServingUntilItsDataDirectoryIsReplaced() throws IOException {
		this.cluster = new TestCluster(this.root, 3).start();
		this.cluster.put("key", "right");
		JRaftClusterServer wrong = this.cluster.followers().get(0);
		assertThat(TestClient.of(wrong).read("key")).isEqualTo("right");
		TestClient.await(wrong.takeSnapshot());
		wrong.stop();
		Path data = this.root.resolve("server-" + wrong.address().port());
		changeSnapshot(data);
		List<Boolean> outcomes = observe(wrong);
		wrong.start();

		Awaitility.await()
			.atMost(TIMEOUT)
			.until(wrong::failure,
					(failure) -> failure != null && failure.contains("move the data directory to a backup location"));
		assertThat(wrong.failure()).contains("differs", "majority");
		assertThat(outcomes).contains(false).doesNotContain(true);
		assertThat(TestClient.of(wrong).call(TestClient.get("key", Query.Consistency.LOCAL)).hasRefusal()).isTrue();
		this.cluster.put("other", "the others continue");

		wrong.stop();
		assertThat(catchThrowableOfType(ServerStartException.class, wrong::start).problem())
			.isEqualTo(Problem.DIVERGED);

		Files.move(data, this.root.resolve("kept"));
		List<Boolean> healed = observe(wrong);
		wrong.start();
		Awaitility.await().atMost(TIMEOUT).until(() -> !healed.isEmpty());
		assertThat(healed).containsOnly(true);
		TestCluster.awaitStatus(wrong, ClusterStatus.AVAILABLE);
		assertThat(TestClient.of(wrong).read("key")).isEqualTo("right");
	}

	@Test
	void twoServersWhoseDataDiffersRejectCallsUntilTheThirdDecides() throws IOException {
		this.cluster = new TestCluster(this.root, 3).start();
		this.cluster.put("key", "right");
		JRaftClusterServer wrong = this.cluster.followers().get(0);
		JRaftClusterServer absent = this.cluster.followers().get(1);
		JRaftClusterServer right = this.cluster.leader();
		assertThat(TestClient.of(wrong).read("key")).isEqualTo("right");
		TestClient.await(wrong.takeSnapshot());
		absent.stop();
		wrong.stop();
		changeSnapshot(this.root.resolve("server-" + wrong.address().port()));
		wrong.start();
		for (JRaftClusterServer server : List.of(right, wrong)) {
			Awaitility.await().atMost(TIMEOUT).until(() -> StatusTracker.DISPUTED.equals(server.view().detail()));
			assertThat(TestClient.of(server).call(TestClient.get("key", Query.Consistency.LINEARIZABLE)).hasRefusal())
				.isTrue();
		}
		absent.start();
		Awaitility.await().atMost(TIMEOUT).until(() -> wrong.failure() != null);
		TestCluster.awaitStatus(right, ClusterStatus.AVAILABLE);
		this.cluster.put("other", "the majority continues");
		assertThat(TestClient.of(right).read("key")).isEqualTo("right");
	}

	@Test
	void checksumsMatchWhetherServersRestartFromASnapshotOrFromTheLog() {
		this.cluster = new TestCluster(this.root, 3).start();
		this.cluster.openSession();
		this.cluster.put("key", "value");
		TestClient.await(this.cluster.leader().takeSnapshot());
		this.cluster.close();
		List<List<Boolean>> outcomes = this.cluster.servers().stream().map(DivergedServerTests::observe).toList();
		this.cluster.start();
		Awaitility.await().atMost(TIMEOUT).until(() -> outcomes.stream().noneMatch(List::isEmpty));
		assertThat(outcomes).allSatisfy((ofServer) -> assertThat(ofServer).containsOnly(true));
	}

	private static List<Boolean> observe(JRaftClusterServer server) {
		List<Boolean> outcomes = new CopyOnWriteArrayList<>();
		server.observe(new ServerObserver() {

			@Override
			public void stateCompared(boolean equal) {
				outcomes.add(equal);
			}

		});
		return outcomes;
	}

	/**
	 * Changes a value in the snapshot, as if the state had been corrupted in memory
	 * before the snapshot was written.
	 */
	private static void changeSnapshot(Path data) throws IOException {
		try (DirectoryStream<Path> folders = Files.newDirectoryStream(data.resolve("snapshot"), "snapshot_*")) {
			Path folder = folders.iterator().next();
			long dataSet = IdentityFile.read(data).dataSet();
			SnapshotFiles files = new SnapshotFiles(TestCluster.NAME);
			ClusterState changed = ClusterStateMachine
				.apply(files.read(folder, dataSet),
						CommandBatch.newBuilder().addCommands(TestClient.put("key", "wrong")).build())
				.state();
			LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(new RaftOptions());
			table.loadFromFile(folder.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE).toString());
			files.write(changed, folder, table.getMeta(), dataSet);
		}
	}

}
