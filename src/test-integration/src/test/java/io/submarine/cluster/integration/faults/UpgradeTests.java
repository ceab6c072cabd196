package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.OlderBuild;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.metadata.WriteOptions;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import org.springframework.util.StringUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A cluster that an older build has founded is upgraded, with a step back on the way. */
@LongFormOnly
class UpgradeTests extends ClusterUnderLoad {

	/** Has the present files. After the first release, this is the last release. */
	private static final String OLDER_COMMIT = "25f4c769b3c9d9e0eced61fcb7daa08496c7e259";

	/** Knows format level 2, and keeps its log in RocksDB. */
	private static final String LOWER_LEVEL_COMMIT = "06e631e32f562197d7a572a5b6a1a9361e29bbaf";

	private static final String RAISED = "now uses format level";

	private static List<String> older;

	private static List<String> lowerLevel;

	@BeforeAll
	static void build() throws IOException {
		older = OlderBuild.command(OLDER_COMMIT);
		lowerLevel = OlderBuild.command(LOWER_LEVEL_COMMIT);
	}

	@Test
	void serversKeepTheirFilesInAnUpgradeAndOnTheWayBack() throws Exception {
		foundWith(older);
		int changes = changesOfVoters();
		for (int server = 0; server < 2; server++) {
			this.cluster.launch(server);
			finishChange(0, 1, 2);
		}

		// The old build reads the log and a snapshot of the new one, and is needed for a
		// majority.
		this.cluster.kill(2);
		this.cluster.takeSnapshot(1);
		this.cluster.launch(1, older);
		this.cluster.awaitStatus(1, "AVAILABLE");
		awaitProgress();

		this.cluster.launch(2);
		finishChange(0, 1, 2);
		assertThat(changesOfVoters()).as("each server has kept its files").isEqualTo(changes);
	}

	/**
	 * These builds cannot read each other's files, so the other servers copy the data.
	 */
	@Test
	void formatLevelRisesOnlyWhenTheLastOldServerIsUpgraded() throws Exception {
		foundWith(lowerLevel);
		this.cluster.launch(0);
		awaitCrash(0, "a start with the old files");
		assertThat(this.cluster.log(0)).contains("was written by an earlier build");
		for (int server = 0; server < 2; server++) {
			loseDisk(server);
			finishChange(0, 1, 2);
		}
		this.cluster.takeSnapshot(0);
		this.cluster.takeSnapshot(1);
		this.cluster.kill(2);
		this.cluster.awaitAnswer(0, "waiting", "the new release also runs on <2>.");
		await("longer than a report counts").during(Duration.ofSeconds(5)).until(() -> !logs().contains(RAISED));
		awaitProgress();
		assertThat(storedFailure()).endsWith("not found");
		this.cluster.launch(2, lowerLevel);
		finishChange(0, 1, 2);

		// The old build gets the data of the new one, and is needed for a majority.
		this.cluster.wipe(1);
		this.cluster.launch(1, lowerLevel);
		finishChange(0, 1, 2);
		this.cluster.wipe(2);
		awaitProgress();
		this.cluster.restart(2);
		finishChange(0, 1, 2);
		assertThat(logs()).doesNotContain(RAISED);

		loseDisk(1);
		await().atMost(ClusterProcesses.LIMIT).until(() -> logs().contains(RAISED + " " + FormatLevel.NEWEST));
		finishChange(0, 1, 2);
		assertThat(storedFailure()).endsWith("Continue with a new lease");
		assertThat(logs()).doesNotContain("is FAILED", "needs a newer release");

		this.cluster.wipe(2);
		this.cluster.launch(2, lowerLevel);
		this.cluster.awaitLogged(2, "waits until the leader of the other servers adds it: " + this.cluster.address(2)
				+ " needs a newer release: the cluster uses format level " + FormatLevel.NEWEST);
		loseDisk(2);
		finishChange(0, 1, 2);
	}

	private void foundWith(List<String> build) throws Exception {
		discardCluster();
		for (int server = 0; server < 3; server++) {
			this.cluster.launch(server, build);
			// One at a time: these have no archive of their classes, and start slowly.
			await().atMost(ClusterProcesses.LIMIT).until(this.cluster.dataDirectory(server).toFile()::exists);
		}
		startLoad();
		finishChange(0, 1, 2);
	}

	private int changesOfVoters() throws IOException {
		return StringUtils.countOccurrencesOf(logs(), "The voters of");
	}

	/** Its text is what level 3 has changed. */
	private String storedFailure() {
		return Assertions.catchThrowable(() -> this.client.put("leased", "", WriteOptions.lease(7))).getMessage();
	}

}
