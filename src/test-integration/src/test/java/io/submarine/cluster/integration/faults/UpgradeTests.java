package io.submarine.cluster.integration.faults;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.LongFormOnly;
import io.submarine.cluster.integration.processes.ReleasedJar;
import io.submarine.cluster.integration.processes.SampleBuilds;
import io.submarine.cluster.integration.processes.SampleBuilds.Instance;
import io.submarine.cluster.integration.processes.StoredDataMain;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Upgrades a cluster with a server list from an earlier release to this build. The
 * earlier releases have a lower format level, so a rollback works only until the last
 * server is upgraded.
 *
 * @see DatabaseUpgradeTests
 */
@EnabledIfSystemProperty(named = ReleasedJar.PROPERTY, matches = ".+", disabledReason = ReleasedJar.MISSING)
class UpgradeTests extends ClusterUnderLoad {

	private static final Pattern TICK = Pattern.compile(StoredDataMain.TICK + "(\\S+Z)\\.");

	private static final String UPGRADED = "have been upgraded, so the cluster now uses format level 2";

	@RegisterExtension
	final SampleBuilds builds = new SampleBuilds();

	@ParameterizedTest
	@MethodSource(ReleasedJar.ALL)
	void noCallFailsAndNoRunStartsTwiceDuringARollbackAndARollingUpgrade(ReleasedJar release) throws Exception {
		bootstrapWith(release);
		List<Integer> ids = serverIds();
		List<String> worker = List.of("--submarine.server.addr=" + this.cluster.addressList(),
				"--submarine.cluster.role=client", ClusterProcesses.NO_AUTHENTICATION, "--ticker=true");
		Instance oldWorker = this.builds.start(release, worker);
		awaitTicks(oldWorker);
		Instance newWorker = this.builds.start(worker);
		this.client.put("before-upgrade", "old");
		upgrade(0);
		upgrade(1);

		// Both servers apply this write before their snapshots, so the release can find
		// the entry only by reading a snapshot of this build.
		this.client.put("during-upgrade", "new");
		for (int server = 0; server < 2; server++) {
			awaitProgress();
			this.cluster.awaitCaughtUp(server);
			this.cluster.takeSnapshot(server);
			awaitProgress();
			stop(server);
			this.cluster.launch(server, release.sample());
			awaitRejoined(server);
		}
		assertThat(this.client.get("during-upgrade", String.class)).hasValue("new");
		assertThat(this.load.failed()).as("calls that failed during the rollback").isEmpty();

		// The Raft leader must have forgotten that the last server was once upgraded.
		upgrade(2);
		upgrade(1);
		awaitTicks(oldWorker);
		assertThat(logs()).doesNotContain(UPGRADED);
		assertThat(ticks(newWorker)).isEmpty();
		assertThat(newWorker.log()).contains("runs no jobs or tasks yet");
		upgrade(0);
		awaitTicks(newWorker);
		List<String> oldTicks = ticks(oldWorker);
		awaitTicks(newWorker);
		assertThat(ticks(oldWorker)).as("the runs of the old client").isEqualTo(oldTicks);
		assertThat(Stream.concat(oldTicks.stream(), ticks(newWorker).stream()).toList()).doesNotHaveDuplicates()
			.isSorted();
		assertThat(oldWorker.call("count")).containsExactly("1");
		assertThat(logs()).contains(UPGRADED);
		assertThat(this.client.get("before-upgrade", String.class)).hasValue("old");
		assertThat(this.client.get("during-upgrade", String.class)).hasValue("new");
		assertThat(this.load.failed()).as("calls that failed during the upgrade").isEmpty();

		stop(0);
		this.cluster.launch(0, release.sample());
		// The server finds the new level either in its log or in a snapshot.
		await().atMost(ClusterProcesses.LIMIT)
			.untilAsserted(() -> assertThat(this.cluster.log(0)).containsAnyOf(
					"format level 2, which requires a newer release",
					"format level 2, but this release only supports"));
		this.cluster.launch(0);
		awaitRejoined(0);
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

	private void upgrade(int server) {
		stop(server);
		this.cluster.restart(server);
		awaitRejoined(server);
	}

	private static void awaitTicks(Instance worker) {
		int before = ticks(worker).size();
		await().atMost(ClusterProcesses.LIMIT)
			.untilAsserted(() -> assertThat(ticks(worker)).as(worker::log).hasSizeGreaterThan(before + 2));
	}

	private static List<String> ticks(Instance worker) {
		return TICK.matcher(worker.log()).results().map((tick) -> tick.group(1)).toList();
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
