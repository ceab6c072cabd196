package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.submarine.cluster.integration.processes.DatabaseDeployment.Instance;
import io.submarine.cluster.integration.processes.LongFormOnly;
import io.submarine.cluster.integration.processes.TcpProxy.State;
import io.submarine.cluster.testing.PostgresServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

import static io.submarine.cluster.integration.processes.DatabaseDeployment.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Reproduces the table of failures in {@code docs/database.md} with real processes and
 * PostgreSQL, and prints how long writes pause. The long form uses the default lease.
 * {@link SurvivorOfTwoTests} covers the failures of one of two servers.
 */
@EnabledIf(value = "io.submarine.cluster.testing.PostgresServer#isInstalled",
		disabledReason = "PostgreSQL is not installed")
class DatabaseFailuresTests extends DatabaseClusterUnderLoad {

	@Test
	void rollingUpdateAndScalingKeepEntriesAndLocks() throws IOException {
		List<Instance> old = startCluster(3);
		for (Instance instance : old) {
			Instance successor = start(1).get(0);
			successor.awaitAvailable();
			this.load.addLockHeldBy(successor);
			instance.process().beginToTerminate();
		}
		awaitExit(old);
		List<Instance> servers = this.deployment.awaitServers(3);
		measurePause("rolling update", 5);
		beginEvent();
		stop(servers.subList(0, 2));
		this.deployment.awaitServers(1);
		measurePause("scaling from three instances to one", 5);
		assertUninterrupted();
		assertCalmLog();
	}

	@Test
	@LongFormOnly
	void crashOfOneOfThreeServersKeepsEntriesAndLocks() throws IOException {
		kill(startCluster(3).subList(0, 1));
		this.deployment.awaitServers(2);
		measurePause("one of three servers crashes", 5);
		assertLocksKept();
		assertEntriesKeptWithoutReport();
	}

	@Test
	void scalingToZeroKeepsEntries() throws IOException {
		stop(startCluster(FaultForm.choose(2, 3)));
		FaultForm.assertWithin(GRACE_PERIOD, "shutdown of all instances", this.eventNanos, System.nanoTime());
		beginEvent();
		start(1);
		awaitNewLockHolders();
		measurePause("startup after scaling to zero, including the JVM", 30);
		assertEntriesKeptWithoutReport();
		assertCalmLog();
	}

	@Test
	@LongFormOnly
	void replacingAllInstancesWithoutWaitingForReadinessKeepsEntries() throws IOException {
		List<Instance> old = startCluster(3);
		start(3);
		stop(old);
		this.deployment.awaitServers(3);
		awaitNewLockHolders();
		measurePause("rollout without probes, including the JVMs", 35);
		assertEntriesKeptWithoutReport();
	}

	@Test
	@LongFormOnly
	void crashOfTwoOfThreeServersLosesAtMostTheLastWrites() throws IOException {
		List<Instance> servers = startCluster(3);
		this.load.checkHistory(servers.get(0));
		beginEvent();
		kill(servers.subList(0, 2));
		awaitNewLockHolders();
		measurePause("two of three servers crash", 50);
		assertReportedLossOfAtMost(Duration.ofSeconds(2));
	}

	@Test
	@LongFormOnly
	void crashOfAllServersKeepsEntriesIfAMajorityReturns() throws IOException {
		List<Instance> servers = startCluster(3);
		kill(servers);
		servers.get(1).restart();
		servers.get(2).restart();
		awaitNewLockHolders();
		measurePause("all servers crash and two restart, including the JVMs", 35);
		assertEntriesKeptWithoutReport();
	}

	@Test
	@LongFormOnly
	void lossOfAllDisksRestoresTheLastBackup() throws IOException {
		List<Instance> servers = startCluster(3);
		awaitBackups(3);
		this.load.awaitProgress();
		this.load.checkHistory(servers.get(0));
		beginEvent();
		kill(servers);
		start(1);
		awaitNewLockHolders();
		measurePause("all servers crash and lose their disks, including the JVM", 65);
		assertReportedLossOfAtMost(Duration.ofSeconds(7));
	}

	@Test
	@LongFormOnly
	void databaseOutageShorterThanTheLeaseInterruptsNothing() throws IOException, InterruptedException {
		startCluster(3);
		for (State outage : List.of(State.REJECTING, State.STALLED)) {
			beginEvent();
			interruptDatabase(outage, Duration.ofSeconds(25));
			// This continues beyond the time at which the old leases would have expired.
			awaitBackups(3);
			measurePause("database is %s for 25 s".formatted(outage), 2);
		}
		assertLocksKept();
		assertEntriesKeptWithoutReport();
	}

	@Test
	@LongFormOnly
	void databaseOutageLongerThanTheLeasePausesTheClusterAndKeepsEntries() throws IOException, InterruptedException {
		startCluster(3);
		interruptDatabase(State.REJECTING, Duration.ofSeconds(45));
		awaitNewLockHolders();
		assertThat(measurePause("database outage of 45 s", 25)).isGreaterThan(Duration.ofSeconds(14));
		assertEntriesKeptWithoutReport();
	}

	@Test
	@LongFormOnly
	void restoreOfTheDatabaseKeepsTheEntriesOfTheRunningCluster() throws IOException {
		List<Instance> first = startCluster(1);
		this.deployment.dumpPostgresArchive(this.url);
		stop(first);
		start(3);
		this.deployment.awaitServers(3);
		awaitNewLockHolders();
		beginEvent();
		this.deployment.restorePostgresArchive(this.url);
		awaitNewLockHolders();
		this.deployment.awaitServers(3);
		measurePause("database is restored to an earlier data set", 50);
		assertEntriesKept();
	}

	@Test
	@LongFormOnly
	void survivorKeepsTheLocksOfPartitionedHoldersForTheirLongerHeartbeatTimeouts() throws IOException {
		this.deployment.useClusterProxies();
		Instance survivor = startCluster(1).get(0);
		List<Instance> isolated = new ArrayList<>(start(1, "submarine.cluster.heartbeat-timeout=30s"));
		isolated.addAll(start(1, "submarine.cluster.heartbeat-timeout=60s", "submarine.cluster.role=client"));
		this.deployment.awaitServers(2);
		isolated.forEach(this.load::addLockHeldBy);
		this.load.awaitProgress();
		beginEvent();
		setLinks(survivor, isolated, State.STALLED);
		// The workload fails if the survivor acquires a lock that its holder still
		// trusts.
		this.load.awaitService(List.of(survivor));
		assertThat(Duration.ofNanos(System.nanoTime() - this.eventNanos)).as("time until all locks were released")
			.isGreaterThan(Duration.ofSeconds(19));
		measurePause("a server with a heartbeat timeout of 30 s is isolated", 35);
		setLinks(survivor, isolated, State.OPEN);
		this.deployment.awaitServers(2);
		isolated.forEach(Instance::awaitAvailable);
		assertEntriesKept();
	}

	private static void setLinks(Instance survivor, List<Instance> others, State state) {
		survivor.clusterPort().set(state);
		for (Instance other : others) {
			other.clusterPort().set(state);
			other.database().set(state);
		}
	}

	@Test
	void clusterThatStartsFromADumpNeverContactsTheOriginalCluster() throws IOException {
		this.deployment.useClusterProxies();
		Instance production = startCluster(1).get(0);
		awaitBackups(1);
		String stagingUrl = postgres.createDatabase();
		this.deployment.dump(this.url);
		this.deployment.restore(stagingUrl);
		Instance staging = this.deployment.start(stagingUrl, LEASE);
		staging.awaitAvailable();
		assertThat(staging.call("keys unique/")).startsWith("unique/");
		assertThat(staging.call("put origin staging")).isEqualTo("1");
		assertThat(production.call("put origin production")).isEqualTo("1");
		measurePause("a dump is started next to its cluster", 2);
		assertThat(production.clusterPort().connections()).as("connections to production").isZero();
		assertThat(staging.clusterPort().connections()).as("connections to staging").isZero();
		kill(List.of(staging));
		assertLocksKept();
		assertEntriesKeptWithoutReport();
	}

	private void interruptDatabase(State outage, Duration duration) throws InterruptedException {
		this.deployment.running().forEach((instance) -> instance.database().set(outage));
		Thread.sleep(duration.toMillis());
		this.deployment.running().forEach((instance) -> instance.database().set(State.OPEN));
	}

	/** Waits until the Raft leader has stored this many further backups. */
	private void awaitBackups(int count) {
		Set<String> positions = new HashSet<>();
		await(count + " backups").pollInterval(Duration.ofMillis(500)).until(() -> {
			positions.add(newestBackup());
			return positions.size() > count;
		});
	}

	private String newestBackup() throws SQLException {
		try (Connection connection = DriverManager.getConnection(this.url);
				Statement statement = connection.createStatement();
				ResultSet result = statement.executeQuery("SELECT MAX(log_position) FROM submarine_backup")) {
			assertThat(result.next()).isTrue();
			return String.valueOf(result.getString(1));
		}
	}

	private void assertReportedLossOfAtMost(Duration window) {
		assertThat(dataLossReports()).as("reports of possible data loss").isPositive();
		List<Long> lost = this.load.takeLostWrites(this.deployment.running().get(0))
			.stream()
			.map(InstanceWorkload.Write::acknowledged)
			.toList();
		FaultForm.assertWithin(window, "age of the oldest of %s lost writes".formatted(lost.size()),
				lost.stream().reduce(this.eventNanos, Math::min), this.eventNanos);
		this.load.startHistory();
		this.load.awaitProgress();
		assertEntriesKept();
	}

}
