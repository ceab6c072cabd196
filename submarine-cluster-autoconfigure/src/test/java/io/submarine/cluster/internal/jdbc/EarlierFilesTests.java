package io.submarine.cluster.internal.jdbc;

import java.io.IOException;
import java.nio.file.Path;

import io.submarine.cluster.internal.server.storage.OldDirectory;
import io.submarine.cluster.internal.state.ClusterState;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.util.FileSystemUtils;

/** Opens the backup files and the data directories that earlier releases have written. */
class EarlierFilesTests {

	@TempDir
	Path copy;

	@ParameterizedTest
	@EnumSource
	void backupFilesOfBothModesContainAllData(EarlierRelease release) throws IOException {
		release.assertData(EarlierRelease.SERVER_LIST, release.backup(EarlierRelease.SERVER_LIST));
		release.assertData(EarlierRelease.DATABASE, release.backup(EarlierRelease.DATABASE));
	}

	@ParameterizedTest
	@EnumSource
	void snapshotAndLogOfAKilledServerContainAllDataAndTheLogin(EarlierRelease release) throws IOException {
		FileSystemUtils.copyRecursively(release.file(EarlierRelease.SERVER_LIST, "directory"), this.copy);
		ClusterState state = OldDirectory.state(this.copy, EarlierRelease.CLUSTER, false);
		release.assertData(EarlierRelease.SERVER_LIST, state);
		release.assertLogin(EarlierRelease.SERVER_LIST, state);
	}

	/** After a crash of an earlier release, only its directory has the latest writes. */
	@ParameterizedTest
	@EnumSource
	void dataDirectoryOfDatabaseModeCanBeRestored(EarlierRelease release) throws IOException {
		FileSystemUtils.copyRecursively(release.file(EarlierRelease.DATABASE, "directory"), this.copy);
		release.assertData(EarlierRelease.DATABASE, OldDirectory.state(this.copy, EarlierRelease.CLUSTER, true));
	}

}
