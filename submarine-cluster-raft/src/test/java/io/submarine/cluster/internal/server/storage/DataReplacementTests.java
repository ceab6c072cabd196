package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.raft.RaftEnvironment;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.DefaultLimits;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.mockito.Mockito.mock;

/**
 * Tests that a server starts with either the complete old data or the complete new data,
 * no matter where a replacement was interrupted.
 */
class DataReplacementTests {

	private static final String CLUSTER = "test";

	private static final ServerAddress SELF = new ServerAddress("a", 1);

	private static final List<String> FILES = List.of(DataDirectory.META, DataDirectory.LOG, DataDirectory.SNAPSHOT,
			IdentityFile.NAME);

	private final IdentityFile old = IdentityFile.create(CLUSTER, SELF).bootstrapping();

	private final IdentityFile next = this.old.recovered(List.of(this.old.dataSet()));

	@TempDir
	private Path root;

	@BeforeEach
	void prepare() throws IOException {
		RaftEnvironment.prepare();
		try (DataDirectory directory = DataDirectory.open(this.root, 0)) {
			directory.replace(this.old, state(this.old));
		}
		DataReplacement.prepare(this.root, this.next, state(this.next));
	}

	private static ClusterState state(IdentityFile identity) {
		return ClusterState.empty(CLUSTER, DefaultLimits.limits()).restored(identity.dataSet(), 1);
	}

	private static void assertHolds(Path folder, IdentityFile identity) throws IOException {
		try (DataDirectory directory = DataDirectory.open(folder, 0)) {
			SnapshotFiles snapshots = new SnapshotFiles(CLUSTER);
			assertThat(directory.check(CLUSTER, SELF, List.of(SELF), SELF, snapshots)).isEqualTo(identity);
			assertThat(LogReplay.read(identity, directory, snapshots).history()).isEqualTo(identity.dataSet());
		}
		assertThat(folder.resolve(DataReplacement.FOLDER)).doesNotExist();
	}

	@Test
	void incompleteReplacementWithoutAnIdentityFileIsDeletedAndTheOldDataIsKept() throws IOException {
		Files.delete(this.root.resolve(DataReplacement.FOLDER).resolve(IdentityFile.NAME));
		assertHolds(this.root, this.old);
	}

	@Test
	void recoveredDataSetIdExceedsAReplacedIdFromAClockThatWasAhead() {
		long ahead = 2 * this.old.dataSet();
		assertThat(this.old.recovered(List.of(ahead)).dataSet()).isGreaterThan(ahead);
	}

	static IntStream moves() {
		return IntStream.rangeClosed(0, 2 * FILES.size());
	}

	@ParameterizedTest
	@MethodSource("moves")
	void replacementInterruptedAfterAnyFileMoveIsCompletedAtStartup(int moves) throws IOException {
		Path kept = Files.createDirectory(DataReplacement.archiveDirectory(this.root));
		for (int move = 0; move < moves; move++) {
			String name = FILES.get(move / 2);
			if (move % 2 == 0) {
				Files.move(this.root.resolve(name), kept.resolve(name));
			}
			else {
				Files.move(this.root.resolve(DataReplacement.FOLDER).resolve(name), this.root.resolve(name));
			}
		}
		assertHolds(this.root, this.next);
		assertHolds(kept, this.old);
	}

	@Test
	void repeatedAddressChangesOfASingleServerKeepOnlyTheLatestArchive() throws IOException {
		for (int port = 2; port <= 4; port++) {
			ServerAddress self = new ServerAddress("a", port);
			try (DataDirectory directory = DataDirectory.open(this.root, 0)) {
				directory.check(CLUSTER, self, List.of(self), self, new SnapshotFiles(CLUSTER));
			}
		}
		assertThat(IdentityFile.read(this.root.resolve("before-move")).server().port()).isEqualTo(3);
		assertThat(this.root.toFile().list((folder, name) -> name.startsWith("before-")))
			.as("that copy, and the one of the recovery")
			.hasSize(2);
	}

	@Test
	void closedDataDirectoryRejectsReplacementAndLogAccess() {
		DataDirectory directory = DataDirectory.open(this.root, 0);
		directory.close();
		assertThatIllegalStateException().isThrownBy(() -> directory.replace(this.next, state(this.next)))
			.withMessageContaining("has stopped");
		assertThatIllegalStateException().isThrownBy(directory::log).withMessageContaining("has stopped");
	}

	@Test
	void failedPreparationDeletesItsFilesImmediately() {
		ClusterState broken = mock(ClusterState.class);
		assertThatRuntimeException().isThrownBy(() -> DataReplacement.prepare(this.root, this.next, broken));
		assertThat(this.root.resolve(DataReplacement.FOLDER)).doesNotExist();
	}

}
