package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.DatabaseDeployment;
import io.submarine.cluster.integration.processes.DatabaseDeployment.Instance;
import io.submarine.cluster.integration.processes.LongFormOnly;
import io.submarine.cluster.integration.processes.OwnedProcess;
import io.submarine.cluster.testing.PostgresServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

import static io.submarine.cluster.integration.processes.DatabaseDeployment.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests with real processes how database mode chooses and replaces its servers.
 */
@LongFormOnly
@EnabledIf(value = "io.submarine.cluster.testing.PostgresServer#isInstalled",
		disabledReason = "PostgreSQL is not installed")
class DatabaseServerChangesTests extends DatabaseClusterUnderLoad {

	@Test
	void tenInstancesThatStartTogetherFormOneCluster() throws IOException {
		startCluster(10);
		assertThat(this.deployment.running()).hasSize(10);
		this.load.awaitService(this.deployment.running());
		assertThat(this.load.takeovers()).isZero();
		assertEntriesKeptWithoutReport();
	}

	@Test
	void firstInstanceCanWriteDuringItsStartup() throws IOException {
		assertThat(startCluster(1, "write-during-startup=true").get(0).call("get startup")).isEqualTo("1 written");
	}

	@Test
	void scalingFromOneInstanceToTenAndBackKeepsEntriesAndLocks() throws IOException {
		startCluster(1);
		for (int i = 0; i < 3; i++) {
			startLockHolders(3);
		}
		this.deployment.awaitServers(3);
		stop(this.deployment.running().subList(0, 8));
		stop(this.deployment.awaitServers(2).subList(0, 1));
		this.deployment.awaitServers(1);
		assertUninterrupted();
	}

	@Test
	void rollingUpdateWithoutAnExtraInstanceKeepsEntriesAndLocks() throws IOException {
		for (Instance old : startCluster(3)) {
			stop(List.of(old));
			startLockHolders(1);
		}
		this.deployment.awaitServers(3);
		assertUninterrupted();
	}

	@Test
	void standbysReplaceServersThatShutDownSimultaneously() throws IOException {
		List<Instance> servers = startCluster(3);
		startLockHolders(2);
		stop(servers);
		this.deployment.awaitServers(2);
		assertUninterrupted();
	}

	@Test
	void instanceThatNeverFinishesStartingIsNotPromoted() throws IOException {
		Instance server = startCluster(1).get(0);
		List<Instance> starting = start(1, "never-ready=true");
		awaitWaitingFor(server, "has finished starting");
		kill(starting);
		this.load.awaitProgress();
		assertThat(this.deployment.awaitServers(1)).containsExactly(server);
		assertUninterrupted();
	}

	@Test
	void crashedLeaderRejoinsWithOrWithoutItsDiskOrIsReplaced() throws IOException {
		startCluster(3);
		killLeader().restart();
		Instance emptied = killLeader();
		emptied.deleteDisk();
		emptied.restart();
		killLeader();
		List<Instance> replacement = start(1);
		assertThat(this.deployment.awaitServers(3)).containsAll(replacement);
		assertLocksKept();
		assertEntriesKeptWithoutReport();
	}

	@Test
	void pausedLeaderIsReplacedAndResumesAsAStandby() throws IOException {
		Instance leader = startCluster(4).get(0);
		List<Instance> others = this.deployment.running().stream().filter((other) -> other != leader).toList();
		leader.process().pause();
		try {
			measurePause("the Raft leader is paused", 15);
			DatabaseDeployment.awaitServers(3, () -> others);
		}
		finally {
			leader.process().resume();
		}
		await("the former leader is a standby").until(() -> leader.call("status").startsWith("CLIENT AVAILABLE"));
		stop(others);
		assertThat(this.deployment.awaitServers(1)).containsExactly(leader);
		assertEntriesKeptWithoutReport();
	}

	@Test
	void serversThatShutDownTogetherRestartWithTheirDisks() throws IOException {
		List<Instance> servers = startCluster(3);
		stop(servers);
		for (Instance server : servers) {
			server.restart();
		}
		this.deployment.awaitServers(3);
		assertEntriesKeptWithoutReport();
		assertCalmLog();
	}

	@Test
	void crashedServersKeepEntriesWhenTheyRestartAtEachOthersAddresses() throws IOException {
		List<Instance> servers = startCluster(3);
		kill(servers);
		this.load.add(this.deployment.startWithCopyOfDisk(servers.get(2), this.url, LEASE));
		for (int i = 2; i > 0; i--) {
			servers.get(i).replaceDiskWithCopyOf(servers.get(i - 1));
			servers.get(i).restart();
		}
		this.deployment.awaitServers(3);
		assertEntriesKeptWithoutReport();
	}

	@Test
	void instanceWithACopiedDataDirectoryIsReportedAndNotPromoted() throws IOException {
		List<Instance> servers = startCluster(2);
		Instance copy = this.deployment.startWithCopyOfDisk(servers.get(1), this.url, LEASE);
		await("a report of the copy").until(() -> !this.deployment.logged("have the same server ID").isEmpty());
		this.load.awaitProgress();
		assertThat(this.deployment.awaitServers(2)).containsExactlyInAnyOrderElementsOf(servers);
		kill(List.of(copy));
		assertUninterrupted();
	}

	@Test
	void allInstancesCanShareOneCertificate(@TempDir Path directory) throws IOException {
		Path store = directory.resolve("instances.p12");
		List<String> keytool = List.of(Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
				"-genkeypair", "-keyalg", "EC", "-dname", "CN=instance", "-ext", "san=dns:servers.test", "-keystore",
				store.toString(), "-storepass", "password");
		assertThat(OwnedProcess.start(keytool, directory, directory.resolve("keytool.log"))
			.awaitEnd(ClusterProcesses.LIMIT)).hasValue(0);
		String bundle = "spring.ssl.bundle.jks.cluster.";
		String[] properties = { "submarine.cluster.security.mode=mtls", "submarine.cluster.security.ssl.bundle=cluster",
				"submarine.cluster.security.ssl.server-names=servers.test",
				bundle + "keystore.location=" + store.toUri(), bundle + "keystore.password=password",
				bundle + "truststore.location=" + store.toUri(), bundle + "truststore.password=password" };
		List<Instance> old = startCluster(2, properties);
		startLockHolders(1, properties);
		stop(old);
		this.deployment.awaitServers(1);
		assertUninterrupted();
	}

	private void startLockHolders(int count, String... properties) throws IOException {
		for (Instance instance : start(count, properties)) {
			instance.awaitAvailable();
			this.load.addLockHeldBy(instance);
		}
	}

	private Instance killLeader() {
		Instance leader = this.deployment.awaitServers(3).get(0);
		leader.process().kill();
		return leader;
	}

	private static void awaitWaitingFor(Instance instance, String text) {
		await(text).until(() -> instance.call("waiting"), (reason) -> reason.contains(text));
	}

}
