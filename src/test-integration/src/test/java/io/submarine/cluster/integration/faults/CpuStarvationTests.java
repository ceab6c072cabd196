package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.LongFormOnly;
import io.submarine.cluster.integration.processes.OwnedProcess;
import io.submarine.cluster.integration.processes.SharedCluster;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The servers get too little CPU time while a client writes, reads and holds a lock. The
 * cluster must keep working with its default timeouts. The short form only requires
 * progress and a linearizable history, because it runs on busy machines.
 */
@ExtendWith(SharedCluster.class)
class CpuStarvationTests {

	private static final int CALLS = FaultForm.choose(3, 20);

	private static final Duration DURATION = FaultForm.choose(Duration.ZERO, Duration.ofSeconds(30));

	/**
	 * The busy threads of each server. All three servers share the machine, so each
	 * thread gets 1/48 of a core. That is comparable to a pod with 32 busy threads and a
	 * CPU limit of 600m.
	 */
	private static final int BUSY_THREADS = 16 * Runtime.getRuntime().availableProcessors();

	private final ClusterProcesses cluster;

	private final List<CompletableFuture<Void>> throttles = new ArrayList<>();

	private volatile boolean throttling = true;

	private ClusterMetadataTemplate client;

	private Workload load;

	private ClusterLock lock;

	CpuStarvationTests(ClusterProcesses cluster) {
		this.cluster = cluster;
	}

	private void startLoad() {
		this.client = this.cluster.client("client");
		this.lock = LockingProcess
			.locksHere(this.cluster, FaultForm.choose(ClusterProcesses.LIMIT, LockingProcess.LEASE))
			.acquire(UUID.randomUUID().toString());
		this.load = new Workload().start(this.client, 2, 2);
		this.load.awaitProgress(20);
	}

	@AfterEach
	void checkHistory() throws InterruptedException {
		this.throttling = false;
		this.throttles.forEach(CompletableFuture::join);
		try {
			this.load.awaitProgress(20);
		}
		finally {
			this.load.end();
		}
		this.load.check(this.client);
		this.lock.close();
	}

	@Test
	void clusterKeepsWorkingWhileAllServersAreThrottled() {
		startLoad();
		for (int server = 0; server < 3; server++) {
			throttle(server);
		}
		assertKeepsWorking();
	}

	/** The leader's own timers run on time, so only the responses reveal the delays. */
	@Test
	@LongFormOnly
	void clusterKeepsWorkingWhileOnlyTheFollowersAreThrottled() {
		startLoad();
		int leader = this.cluster.leader();
		throttle((leader + 1) % 3);
		throttle((leader + 2) % 3);
		assertKeepsWorking();
	}

	/** The busy threads would starve the tests that the short form runs in parallel. */
	@Test
	@LongFormOnly
	void clusterKeepsWorkingWhileApplicationThreadsAreBusy() throws IOException {
		// Start new JVMs, because earlier tests have warmed up the shared servers.
		this.cluster.launch(0, 1, 2);
		this.cluster.awaitVoters(0, 1, 2);
		startLoad();
		try {
			spin(BUSY_THREADS);
			assertKeepsWorking();
		}
		finally {
			spin(0);
		}
	}

	private void spin(int threads) throws IOException {
		for (int server = 0; server < 3; server++) {
			this.cluster.ask(server, "spin " + threads);
		}
	}

	/**
	 * Lets a server run for only a fraction of the time, as a CPU limit does. Most pauses
	 * are longer than the election timeout. Unlike a control group, signals need no
	 * privileges.
	 */
	private void throttle(int server) {
		OwnedProcess process = this.cluster.process(server);
		Random random = new Random(server);
		this.throttles.add(CompletableFuture.runAsync(() -> {
			while (this.throttling) {
				process.pause();
				LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(600, 1000)));
				process.resume();
				LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(100, 200)));
			}
		}, (task) -> new Thread(task, "throttle-" + server).start()));
	}

	private void assertKeepsWorking() {
		long writesBefore = this.load.history().acknowledged();
		int failedBefore = this.load.failed().size();
		this.load.awaitProgress(CALLS);
		await("the lock is held").during(DURATION).atMost(ClusterProcesses.LIMIT).until(this.lock::isHeld);
		long writes = this.load.history().acknowledged() - writesBefore;
		int failed = this.load.failed().size() - failedBefore;
		System.out.println("Measured: %s acknowledged writes and %s failed calls".formatted(writes, failed));
		assertThat(failed).as("failed calls")
			.isLessThanOrEqualTo(FaultForm.choose(Integer.MAX_VALUE, (int) writes / 9));
	}

}
