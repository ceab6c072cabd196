package io.submarine.cluster.internal.server.replicated;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.SnapshotReader;
import io.submarine.cluster.internal.state.SnapshotWriter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

@Tag("server")
class BackupTests {

	private static final int KEYS = 20;

	@TempDir
	Path root;

	@Test
	void backupUnderLoadIsAConsistentSnapshotWithAllAcknowledgedWrites() throws Exception {
		ExecutorService writer = Executors.newSingleThreadExecutor();
		try (TestCluster cluster = new TestCluster(this.root, 3).start()) {
			AtomicLong acknowledged = new AtomicLong(writeAllKeys(cluster));
			Future<?> load = writer.submit(() -> {
				while (!writer.isShutdown()) {
					acknowledged.set(writeAllKeys(cluster));
				}
			});
			for (JRaftClusterServer server : cluster.servers()) {
				long before = acknowledged.get();
				ByteArrayOutputStream backup = new ByteArrayOutputStream() {

					// All keys change again in the middle of the backup.
					@Override
					public synchronized void write(byte[] bytes, int offset, int length) {
						if (size() > 0 && size() < 1000) {
							long revision = server.view().revision();
							await().until(() -> server.view().revision() > revision);
						}
						super.write(bytes, offset, length);
					}

				};
				server.backup(backup);
				ClusterState state = read(new ByteArrayInputStream(backup.toByteArray()));
				assertThat(state.revision()).isGreaterThanOrEqualTo(before);
				for (int key = 1; key <= KEYS; key++) {
					assertThat(state.get("k" + key).getModRevision()).isEqualTo(state.revision() - KEYS + key);
				}
				ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
				SnapshotWriter.write(state, snapshot);
				assertThat(backup.toByteArray()).isEqualTo(snapshot.toByteArray());
			}
			writer.shutdown();
			load.get();
		}
		finally {
			writer.shutdownNow();
		}
	}

	/**
	 * Writes all keys in one transaction that is larger than a backup block, and returns
	 * the transaction's last revision.
	 */
	private static long writeAllKeys(TestCluster cluster) {
		Transaction.Builder all = Transaction.newBuilder();
		for (int key = 1; key <= KEYS; key++) {
			all.addSuccess(Operation.newBuilder().setPut(TestClient.put("k" + key, "v".repeat(5000)).getPut()));
		}
		return cluster.apply(Command.newBuilder().setTransaction(all).build()).getRevision();
	}

	@Test
	void withoutAQuorumOnlyALocalBackupOfACaughtUpServerSucceeds() throws IOException {
		try (TestCluster cluster = new TestCluster(this.root, 3,
				(settings) -> settings.electionTimeout(Duration.ofMillis(300)).localReadsWithoutQuorum(false))
			.start()) {
			cluster.put("kept", "1");
			JRaftClusterServer survivor = cluster.leader();
			cluster.links().isolate(survivor.address());
			TestCluster.awaitStatus(survivor, ClusterStatus.UNAVAILABLE);
			ByteArrayOutputStream backup = new ByteArrayOutputStream();
			assertThatExceptionOfType(ReadFailedException.class).isThrownBy(() -> survivor.backup(backup))
				.withMessageContaining("no leader");
			assertThat(backup.size()).isZero();
			assertThat(read(survivor.openBackup(true)).get("kept")).isNotNull();

			survivor.stop();
			survivor.start();
			assertNoLocalBackup(survivor, "has not caught up");
		}
	}

	@Test
	void backupFailsWhenTheServerIsNotRunningOrHasNotCaughtUp() {
		try (TestCluster cluster = new TestCluster(this.root, 3)) {
			assertNoLocalBackup(cluster.first(), "not running");
			cluster.first().start();
			assertNoLocalBackup(cluster.first(), "has not caught up");
		}
	}

	private static void assertNoLocalBackup(JRaftClusterServer server, String reason) {
		assertThatExceptionOfType(ReadFailedException.class).isThrownBy(() -> server.openBackup(true))
			.withMessageContaining(reason);
	}

	private static ClusterState read(InputStream backup) throws IOException {
		return SnapshotReader.read(backup, TestCluster.NAME, FormatLevel.NEWEST);
	}

}
