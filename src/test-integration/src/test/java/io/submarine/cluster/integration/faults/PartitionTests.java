package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.integration.faults.PartitionMain.Scenario;
import io.submarine.cluster.integration.processes.Jvm;
import io.submarine.cluster.integration.processes.LongFormOnly;
import io.submarine.cluster.integration.processes.NetworkNamespaces;
import io.submarine.cluster.integration.processes.OwnedProcess;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Silently drops the traffic between servers in one or both directions, while clients can
 * still reach every server. The servers run in network namespaces. Without permission to
 * create namespaces, these tests are skipped, and only the library's in-process tests
 * cover partitions.
 */
@EnabledIf(value = "namespacesAreAllowed", disabledReason = "needs root, the command ip and network namespaces")
class PartitionTests {

	private static final Duration LIMIT = Duration.ofMinutes(FaultForm.choose(4, 9));

	private static final NetworkNamespaces network = new NetworkNamespaces("smq" + ProcessHandle.current().pid());

	@TempDir
	private static Path folder;

	/**
	 * The process that runs the scenarios sequentially. It exits when a scenario fails.
	 */
	private static @Nullable OwnedProcess runner;

	static boolean namespacesAreAllowed() {
		boolean allowed = NetworkNamespaces.areAllowed();
		System.out.println("Partitions between server processes: "
				+ (allowed ? "in network namespaces" : "not tested, network namespaces cannot be made here"));
		return allowed;
	}

	@AfterAll
	static void end() throws IOException {
		if (runner != null && runner.isAlive()) {
			runner.send("");
			assertThat(runner.awaitEnd(LIMIT)).hasValue(0);
			Files.readAllLines(folder.resolve("runner.log"))
				.stream()
				.filter((line) -> line.startsWith("Measured"))
				.forEach(System.out::println);
		}
		network.remove();
	}

	@Test
	void clusterElectsANewLeaderWhenTheLeaderIsPartitioned() throws IOException {
		run(Scenario.LEADER_IS_CUT_OFF);
	}

	@Test
	void clusterElectsANewLeaderWhenTheLeadersOutgoingTrafficIsDropped() throws IOException {
		run(Scenario.LEADER_CANNOT_SEND);
	}

	@Test
	void clusterKeepsServingWhenAFollowersIncomingTrafficIsDropped() throws IOException {
		run(Scenario.FOLLOWER_RECEIVES_NOTHING);
	}

	@Test
	void partitionedHolderIsNotifiedOfLockLossBeforeAnotherClientAcquiresTheLock() throws IOException {
		run(Scenario.LOCK_HOLDER_IS_CUT_OFF);
	}

	@Test
	@LongFormOnly
	void noLockHasTwoHoldersThroughKillsPausesAndPartitions() throws IOException {
		run(Scenario.LOCK_HISTORY);
	}

	private static void run(Scenario scenario) throws IOException {
		Path log = folder.resolve("runner.log");
		OwnedProcess running = runner(log);
		running.send(scenario.name());
		String passed = PartitionMain.PASSED + scenario;
		await(scenario.name()).atMost(LIMIT).until(() -> !running.isAlive() || Files.readString(log).contains(passed));
		assertThat(Files.readString(log)).contains(passed);
	}

	private static OwnedProcess runner(Path log) {
		OwnedProcess present = runner;
		if (present == null || !present.isAlive()) {
			network.remove();
			network.make();
			List<String> command = new ArrayList<>(network.clientPrefix());
			command.addAll(Jvm.command(PartitionMain.class, network.name()));
			command.add(command.indexOf("-cp"), "-Dfaults.long=" + FaultForm.choose(false, true));
			present = OwnedProcess.start(command, Path.of("").toAbsolutePath(), log);
			runner = present;
		}
		return present;
	}

}
