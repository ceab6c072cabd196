package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.submarine.cluster.integration.processes.DatabaseDeployment;
import io.submarine.cluster.integration.processes.DatabaseDeployment.Instance;
import io.submarine.cluster.integration.processes.DatabaseInstanceMain;
import io.submarine.cluster.integration.processes.LongFormOnly;
import io.submarine.cluster.integration.processes.ReleasedJar;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Upgrades a cluster in database mode from an earlier release to this build, and rolls it
 * back. Every instance starts with an empty disk, as in a Kubernetes Deployment. A
 * complete rollback requires that both builds have the same format level.
 *
 * @see UpgradeTests
 */
@LongFormOnly
@EnabledIfSystemProperty(named = ReleasedJar.PROPERTY, matches = ".+", disabledReason = ReleasedJar.MISSING)
@EnabledIf(value = "io.submarine.cluster.testing.PostgresServer#isInstalled",
		disabledReason = "PostgreSQL is not installed")
class DatabaseUpgradeTests extends DatabaseClusterUnderLoad {

	private static List<String> release;

	@BeforeAll
	static void extractRelease(@TempDir Path directory) throws Exception {
		release = ReleasedJar.command(DatabaseInstanceMain.class, directory);
	}

	@Test
	void noWriteFailsAndNoLockIsLostDuringARollingUpgradeAndACompleteRollback() throws IOException {
		this.deployment.useBuild(release);
		startCluster(3);
		rollTo(DatabaseDeployment.currentBuild());
		assertUninterrupted();

		this.load.startHistory();
		rollTo(release);
		assertUninterrupted();
		assertThat(this.load.takeovers()).isZero();
	}

	@Test
	void thisBuildReadsTheFinalBackupOfTheReleaseAndTheReleaseReadsItsSnapshot() throws IOException {
		this.deployment.useBuild(release);
		startCluster(1);
		Instance upgraded = recreateWith(DatabaseDeployment.currentBuild());
		assertEntriesKeptWithoutReport();

		// The restored entries are not in the Raft log, so a new server needs a snapshot.
		this.load.startHistory();
		assertThat(upgraded.call("snapshot")).isEqualTo(DatabaseInstanceMain.SNAPSHOT_TAKEN);
		long takeovers = this.load.takeovers();
		rollTo(release);
		assertEntriesKeptWithoutReport();
		assertThat(this.load.takeovers()).as("takeovers, which would use a backup instead").isEqualTo(takeovers);
	}

	@Test
	void releaseReadsTheFinalBackupOfThisBuild() throws IOException {
		startCluster(3);
		recreateWith(release);
		assertEntriesKeptWithoutReport();
	}

	private void rollTo(List<String> build) throws IOException {
		this.deployment.useBuild(build);
		List<Instance> old = this.deployment.running();
		for (Instance instance : old) {
			Instance successor = start(1).get(0);
			successor.awaitAvailable();
			this.load.addLockHeldBy(successor);
			stop(List.of(instance));
			this.load.awaitService(this.deployment.awaitServers(old.size()));
			this.load.awaitProgress();
		}
	}

	private Instance recreateWith(List<String> build) throws IOException {
		stop(this.deployment.running());
		beginEvent();
		this.deployment.useBuild(build);
		Instance successor = start(1).get(0);
		successor.awaitAvailable();
		awaitNewLockHolders();
		this.load.awaitProgress();
		return successor;
	}

}
