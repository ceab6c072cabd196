package io.submarine.cluster.internal.server.storage;

import java.nio.file.Path;
import java.util.List;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.raft.RaftEnvironment;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.DefaultLimits;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Verifies which archive an instance offers for a recovery. */
class OldDirectoryTests {

	private final IdentityFile original = IdentityFile.create("test", new ServerAddress("a", 1), true).bootstrapping();

	private final IdentityFile mistaken = this.original.recovered(List.of(this.original.dataSet()));

	@TempDir
	private Path root;

	@BeforeEach
	void prepare() {
		RaftEnvironment.prepare();
	}

	@Test
	void archiveOfAnOverruledRecoveryIsIgnoredAfterALaterRecovery() {
		try (DataDirectory directory = withDataOf(this.mistaken)) {
			directory.switchDataSet(this.original.dataSet(), List.of(this.mistaken.dataSet()), true);
			directory.switchDataSet(this.mistaken.dataSet() + 1,
					List.of(this.original.dataSet(), this.mistaken.dataSet()), false);
		}
		assertThat(offered()).isNull();
	}

	@Test
	void archiveOfTheOriginalDataIsStillOfferedAfterTheRecoveryWasOverruled() {
		try (DataDirectory directory = withDataOf(this.original)) {
			directory.switchDataSet(this.mistaken.dataSet(), List.of(this.original.dataSet()), true);
			directory.switchDataSet(this.original.dataSet(), List.of(this.mistaken.dataSet()), false);
		}
		assertThat(offered()).extracting(OldDirectory.Replaced::dataSet).isEqualTo(this.original.dataSet());
	}

	private DataDirectory withDataOf(IdentityFile identity) {
		DataDirectory directory = DataDirectory.open(this.root, 0);
		directory.replace(identity, ClusterState.empty("test", DefaultLimits.limits()).restored(identity.dataSet(), 1));
		return directory;
	}

	private OldDirectory.@Nullable Replaced offered() {
		return OldDirectory.replaced(this.root, IdentityFile.read(this.root));
	}

}
