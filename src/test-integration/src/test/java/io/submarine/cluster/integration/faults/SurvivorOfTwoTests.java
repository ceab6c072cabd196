package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.integration.processes.DatabaseDeployment;
import io.submarine.cluster.integration.processes.DatabaseDeployment.Instance;
import io.submarine.cluster.integration.processes.LongFormOnly;
import io.submarine.cluster.integration.processes.TcpProxy.Latency;
import io.submarine.cluster.integration.processes.TcpProxy.State;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

import static io.submarine.cluster.integration.processes.DatabaseDeployment.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests with real processes and PostgreSQL that one of two servers continues with all
 * entries, revisions and the change feed when the other server fails.
 */
@EnabledIf(value = "io.submarine.cluster.testing.PostgresServer#isInstalled",
		disabledReason = "PostgreSQL is not installed")
class SurvivorOfTwoTests extends DatabaseClusterUnderLoad {

	private InstanceWatches watches;

	@Test
	void followerKeepsItsLockAndItsWatchWhenTheLeaderIsKilled() throws IOException {
		List<Instance> servers = startWatchedCluster(2);
		servers.get(0).crash();
		assertContinuesAlone(servers.get(1), "the Raft leader of two servers crashes");
	}

	@Test
	@LongFormOnly
	void leaderKeepsItsLockAndItsWatchWhenTheFollowerIsKilled() throws IOException {
		List<Instance> servers = startWatchedCluster(2);
		servers.get(1).crash();
		assertContinuesAlone(servers.get(0), "the follower of two servers crashes");
	}

	@Test
	void lastOfThreeServersKeepsItsLockWhenTheOthersAreKilledFourSecondsApart() throws Exception {
		List<Instance> servers = startWatchedCluster(3);
		servers.get(0).crash();
		long secondCrash = System.nanoTime() + TimeUnit.SECONDS.toNanos(4);
		// The short form waits for the removal of the first server, because a busy
		// machine may need more than four seconds. Its second victim is the follower
		// of two.
		List<Instance> remaining = FaultForm.choose(true, false) ? this.deployment.awaitServers(2)
				: servers.subList(1, 3);
		TimeUnit.NANOSECONDS.sleep(secondCrash - System.nanoTime());
		remaining.get(1).crash();
		assertContinuesAlone(remaining.get(0), "two of three servers crash four seconds apart");
	}

	@Test
	void exactlyOneOfTwoPartitionedServersContinuesAndTheOtherRejoins() throws IOException {
		this.deployment.useClusterProxies();
		List<Instance> servers = startWatchedCluster(2);
		servers.forEach((server) -> server.clusterPort().set(State.STALLED));
		Instance survivor = DatabaseDeployment.awaitServers(1, () -> servers).get(0);
		// The long form shows that the other server does not take over after the lease.
		await("exactly one available server").during(Duration.ofSeconds(FaultForm.choose(2, 40)))
			.until(() -> servers.stream().filter(Instance::isAvailable).toList(), List.of(survivor)::equals);
		servers.forEach((server) -> server.clusterPort().set(State.OPEN));
		this.load.awaitService(this.deployment.awaitServers(2));
		measurePause("two servers are partitioned", 6);
		assertThat(this.deployment.survivorTakeovers()).hasSize(1);
		assertHistoryContinues();
	}

	@Test
	void slowLinkCausesAtMostOneTakeover() throws IOException {
		this.deployment.useClusterProxies();
		List<Instance> servers = startWatchedCluster(2);
		servers.forEach((server) -> server.clusterPort().set(Latency.SLOW_LINK));
		// This is long enough for a takeover, a promotion and a second takeover.
		await("at most one takeover").during(Duration.ofSeconds(FaultForm.choose(15, 90)))
			.failFast(() -> assertThat(this.deployment.survivorTakeovers()).hasSizeLessThanOrEqualTo(1))
			.until(() -> true);
		servers.forEach((server) -> server.clusterPort().set(Latency.NONE));
		this.load.awaitService(this.deployment.awaitServers(2));
		measurePause("the link between two servers is slow", 15);
		assertThat(this.deployment.survivorTakeovers()).hasSizeLessThanOrEqualTo(1);
		assertHistoryContinues();
	}

	@Test
	@LongFormOnly
	void pausedLeaderRejoinsAfterTheFollowerHasContinued() throws IOException {
		List<Instance> servers = startWatchedCluster(2);
		servers.get(0).process().pause();
		try {
			this.load.awaitService(DatabaseDeployment.awaitServers(1, () -> servers.subList(1, 2)));
		}
		finally {
			servers.get(0).process().resume();
		}
		this.load.awaitService(this.deployment.awaitServers(2));
		measurePause("the Raft leader of two servers is paused", 6);
		assertThat(this.deployment.survivorTakeovers()).hasSize(1);
		assertHistoryContinues();
	}

	@Test
	@LongFormOnly
	void serversThatCrashInTurnKeepTheHistory() throws IOException {
		List<Instance> servers = startWatchedCluster(2);
		for (int i = 0; i < 4; i++) {
			Instance victim = servers.get(i % 2);
			Instance survivor = servers.get((i + 1) % 2);
			this.load.keepOneLockFor(servers);
			this.watches = new InstanceWatches(this.load, servers);
			victim.crash();
			assertThat(this.deployment.awaitServers(1)).containsExactly(survivor);
			victim.restart();
			this.load.awaitService(this.deployment.awaitServers(2));
			this.watches.assertComplete();
		}
		assertThat(this.deployment.survivorTakeovers()).hasSize(4);
		assertLocksKept();
		assertHistoryContinues();
	}

	@Test
	@LongFormOnly
	void serverThatReturnsAloneAfterBothHaveCrashedTakesOverAfterTheLease() throws IOException {
		List<Instance> servers = startCluster(2);
		kill(servers);
		servers.get(1).restart();
		awaitNewLockHolders();
		assertThat(measurePause("two servers crash and one restarts", 50)).isGreaterThan(Duration.ofSeconds(25));
		assertThat(this.deployment.survivorTakeovers()).isEmpty();
		assertEntriesKept();
	}

	private List<Instance> startWatchedCluster(int count) throws IOException {
		this.watches = new InstanceWatches(this.load, startCluster(count));
		this.load.awaitProgress();
		beginEvent();
		return this.deployment.awaitServers(count);
	}

	private void assertContinuesAlone(Instance survivor, String event) throws IOException {
		assertThat(this.deployment.awaitServers(1)).containsExactly(survivor);
		// When the locks of the crashed servers have expired, the survivor's own lock
		// would have expired too if it could no longer be renewed.
		this.load.awaitService(List.of(survivor));
		measurePause(event, 3);
		assertThat(this.deployment.survivorTakeovers()).hasSize(1);
		assertLocksKept();
		assertHistoryContinues();
	}

	private void assertHistoryContinues() {
		assertThat(this.load.takeovers()).as("takeovers that have skipped revisions").isZero();
		this.watches.assertComplete();
		assertEntriesKeptWithoutReport();
	}

}
