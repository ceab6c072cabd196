package io.submarine.cluster.integration.faults;

import java.util.List;
import java.util.stream.IntStream;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.LongFormOnly;
import io.submarine.cluster.integration.processes.ReleasedJar;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Upgrades a cluster with a server list from an earlier release to this build, and rolls
 * it back. A complete rollback requires that both have the same format level.
 *
 * @see DatabaseUpgradeTests
 */
@EnabledIfSystemProperty(named = ReleasedJar.PROPERTY, matches = ".+", disabledReason = ReleasedJar.MISSING)
class UpgradeTests extends ClusterUnderLoad {

	@ParameterizedTest
	@MethodSource(ReleasedJar.ALL)
	void noCallFailsDuringARollingUpgradeAndACompleteRollback(ReleasedJar release) throws Exception {
		bootstrapWith(release);
		List<Integer> ids = serverIds();
		this.client.put("before-upgrade", "old");
		for (int server = 0; server < 3; server++) {
			stop(server);
			this.cluster.restart(server);
			awaitRejoined(server);
		}
		assertThat(this.client.get("before-upgrade", String.class)).hasValue("old");
		assertThat(this.load.failed()).as("calls that failed during the upgrade").isEmpty();

		// Every server applies this write before its snapshot, so the release can find
		// the entry only by reading a snapshot of this build.
		this.client.put("after-upgrade", "new");
		for (int server = 0; server < 3; server++) {
			awaitProgress();
			this.cluster.awaitCaughtUp(server);
			this.cluster.takeSnapshot(server);
			awaitProgress();
			stop(server);
			this.cluster.launch(server, release.sample());
			awaitRejoined(server);
		}
		assertThat(this.client.get("before-upgrade", String.class)).hasValue("old");
		assertThat(this.client.get("after-upgrade", String.class)).hasValue("new");
		assertThat(this.load.failed()).as("calls that failed during the rollback").isEmpty();
		assertThat(serverIds()).isEqualTo(ids);
	}

	@LongFormOnly
	@ParameterizedTest
	@MethodSource(ReleasedJar.ALL)
	void serversKeepTheirDataWhenTheyCrashDuringAnUpgradeAndARollback(ReleasedJar release) throws Exception {
		bootstrapWith(release);
		List<Integer> ids = serverIds();
		for (int server = 0; server < 2; server++) {
			this.cluster.launch(server);
			finishChange(0, 1, 2);
		}

		// The old version must read the log and a snapshot that the new version wrote.
		// Killing a server makes the downgraded server necessary for a quorum.
		this.cluster.kill(2);
		this.cluster.takeSnapshot(1);
		this.cluster.launch(1, release.sample());
		this.cluster.awaitStatus(1, "AVAILABLE");
		awaitProgress();

		this.cluster.launch(2);
		finishChange(0, 1, 2);
		assertThat(serverIds()).isEqualTo(ids);
	}

	private void bootstrapWith(ReleasedJar release) throws Exception {
		discardCluster();
		for (int server = 0; server < 3; server++) {
			this.cluster.launch(server, release.sample());
			// Start the servers one at a time, because the released jar has no class data
			// sharing archive and starts slowly.
			this.cluster.awaitStarted(server);
		}
		this.cluster.awaitVoters(0, 1, 2);
		startLoad();
		awaitProgress();
	}

	private void stop(int server) {
		assertThat(this.cluster.process(server).terminate(ClusterProcesses.LIMIT)).as("server %s stopped", server)
			.isTrue();
		awaitProgress();
	}

	private void awaitRejoined(int server) {
		finishChange(0, 1, 2);
		this.cluster.awaitCaughtUp(server);
	}

	/** A server would have a new ID if it had discarded its files. */
	private List<Integer> serverIds() {
		return IntStream.range(0, 3)
			.mapToObj((server) -> this.cluster.dataDirectory(server).resolve(ClusterProcesses.CLUSTER))
			.map((directory) -> IdentityFile.read(directory).id())
			.toList();
	}

}
