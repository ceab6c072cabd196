package io.submarine.cluster.internal.server.replicated;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.state.SnapshotWriter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Tests bootstrapping a cluster from a backup. */
@Tag("server")
class RestoreTests {

	@AutoClose
	private final TestCluster cluster = new TestCluster();

	/**
	 * Writes a backup that contains the entries "kept" and "leased". The second entry is
	 * attached to a lease.
	 */
	private Path backup() throws IOException {
		CommandBatch batch = CommandBatch.newBuilder()
			.setTimeMillis(1)
			.addCommands(TestClient.put("kept", "v"))
			.addCommands(Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(60_000)))
			.addCommands(Command.newBuilder().setPut(Put.newBuilder().setKey("leased").setLeaseId(1)))
			.build();
		ClusterState state = ClusterStateMachine
			.apply(ClusterState.empty(TestCluster.NAME, DefaultLimits.limits()), batch)
			.state();
		assertThat(state.entryCount()).isEqualTo(2);
		Path file = this.cluster.file("backup");
		try (OutputStream out = Files.newOutputStream(file)) {
			SnapshotWriter.write(state, out);
		}
		return file;
	}

	@Test
	void firstServerRestoresTheBackupOnlyOnceAndReplicatesItToTheOtherServers() throws IOException {
		Path backup = backup();
		long micros = System.currentTimeMillis() * 1000;
		this.cluster.start("ac", "abc");
		this.cluster.start("b", "abc", backup);
		this.cluster.awaitWaiting('a', "<b> is configured to restore a backup, but only <a> can restore it");
		this.cluster.start("a", "abc", backup);
		this.cluster.awaitVoters("abc");
		assertThat(this.cluster.has('c', "kept")).isTrue();
		assertThat(this.cluster.has('c', "leased")).isFalse();
		assertThat(this.cluster.put("later")).isGreaterThan(micros);
		this.cluster.wipe("a");
		this.cluster.start("abc", "abc", backup);
		this.cluster.awaitVoters("abc");
		assertThat(this.cluster.has('a', "later")).isTrue();
		Files.delete(backup);
		this.cluster.wipe("b");
		this.cluster.start("b", "abc", backup);
		this.cluster.awaitVoters("abc");
	}

	@Test
	void restoredServerRestartsAfterTheBackupFileIsDeleted() throws IOException {
		Path backup = backup();
		this.cluster.start("a", "a", backup);
		this.cluster.put("later");
		Files.delete(backup);
		this.cluster.start("a", "a", backup);
		this.cluster.awaitVoters("a");
		assertThat(List.of("kept", "later")).allMatch((key) -> this.cluster.has('a', key));
	}

	@ParameterizedTest
	@ValueSource(strings = { "a", "abc" })
	void corruptBackupFailsStartupWithItsPathInTheMessageAndBootstrapsNoCluster(String list) throws IOException {
		Path backup = backup();
		byte[] whole = Files.readAllBytes(backup);
		Files.write(backup, Arrays.copyOf(whole, whole.length - 1));
		assertThatThrownBy(() -> this.cluster.start("a", list, backup)).hasMessageContaining(backup + " is corrupt");
		this.cluster.start("a", "a", backup());
		this.cluster.awaitVoters("a");
		assertThat(this.cluster.has('a', "kept")).isTrue();
	}

	@Test
	void firstServerReportsAMissingBackupInsteadOfBootstrappingAnEmptyCluster() {
		Path missing = this.cluster.file("missing");
		this.cluster.start("ab", "ab", missing);
		TestCluster.eventually()
			.until(this.cluster.server('a')::view, (view) -> view.toString().contains(missing + " cannot be read"));
		assertThat(IdentityFile.read(this.cluster.directory('a')).dataSet()).isZero();
	}

}
