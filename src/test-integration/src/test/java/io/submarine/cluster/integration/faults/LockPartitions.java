package io.submarine.cluster.integration.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.FencedTasks;
import io.submarine.cluster.integration.processes.NetworkNamespaces;
import io.submarine.cluster.integration.processes.OwnedProcess;
import io.submarine.cluster.internal.lock.TicketLocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Contains the lock scenarios of {@link PartitionMain}. Each client process runs in the
 * network namespace of one server.
 */
record LockPartitions(NetworkNamespaces network, ClusterProcesses cluster) {

	private static final List<String> LOCKS = List.of("history/a", "history/b", "history/c", "history/d");

	void cutOffAHolder() {
		int host = this.cluster.follower();
		LockingProcess holder = LockingProcess.start(this.cluster, this.network.prefix(host));
		TicketLocks next = LockingProcess.locksHere(this.cluster, ClusterProcesses.LIMIT);
		long token = holder.hold("cut-off").token();
		isolate(host);
		long cutAt = System.nanoTime();
		assertThat(next.acquire("cut-off").token()).isGreaterThan(token);
		long passedAt = System.nanoTime();
		DocumentedTime.EXPIRY.assertKept("next holder after a partition", cutAt, passedAt);
		Duration toStop = Duration.ofNanos(passedAt - holder.awaitFirst("told", "cut-off").at());
		System.out.println("Measured: time to stop " + toStop.toMillis() + " ms");
		// The documented time is three seconds. A busy machine delays the notification.
		Duration margin = Duration.ofMillis(FaultForm.choose(2000, 500));
		assertThat(toStop).isGreaterThan(Duration.ofSeconds(3).minus(margin));
		this.network.heal();
		this.cluster.awaitCaughtUp(host);
		assertThat(holder.reports("held")).allMatch((report) -> report.at() < passedAt);
		this.cluster.closeClients();
	}

	/**
	 * Lets five clients compete for four locks during five minutes of faults, and
	 * verifies that no lock ever has two holders. The clients also run
	 * {@link FencedTasks}.
	 */
	void checkHistory() throws Exception {
		long seed = System.nanoTime();
		System.out.println("Seed of the faults: " + seed);
		SplittableRandom random = new SplittableRandom(seed);
		List<LockingProcess> running = new ArrayList<>(IntStream.range(0, 5).mapToObj(this::startClient).toList());
		List<LockingProcess> all = new ArrayList<>(running);
		long end = System.nanoTime() + Duration.ofMinutes(5).toNanos();
		int faults = 0;
		for (; System.nanoTime() < end; faults++) {
			awaitTurnOfEach(running);
			int client = random.nextInt(running.size());
			// Vary the duration, so that some faults are shorter than a lease and some
			// are longer.
			long millis = random.nextLong(3_000, 15_000);
			switch (faults % 6) {
				case 0 -> pause(running.get(client).process(), millis);
				case 1 -> pause(this.cluster.process(this.cluster.leader()), millis);
				case 2 -> this.cluster.launch(this.cluster.leader());
				case 3, 4 -> {
					isolate((faults % 6 == 3) ? this.cluster.leader() : this.cluster.follower());
					Thread.sleep(millis);
					this.network.heal();
				}
				default -> {
					running.get(client).process().kill();
					running.set(client, startClient(client));
					all.add(running.get(client));
				}
			}
		}
		running.forEach((each) -> each.process().send("finish"));
		running.forEach((each) -> LOCKS.forEach((lock) -> each.awaitFirst("finished", lock)));
		FencedTasks.check(() -> LockingProcess.logs(all));
		int holders = LockingProcess.checkHolders(all).size();
		System.out.println("Measured: " + holders + " holders, " + faults + " faults");
		assertThat(holders).isGreaterThan(100);
		TicketLocks observer = LockingProcess.locksHere(this.cluster, LockingProcess.LEASE);
		await("no ticket").atMost(ClusterProcesses.LIMIT).until(() -> observer.tickets("history/", false).isEmpty());
		this.cluster.closeClients();
	}

	private LockingProcess startClient(int number) {
		LockingProcess client = LockingProcess.start(this.cluster, this.network.prefix(number % 3),
				"--fenced-tasks=true");
		LOCKS.forEach((lock) -> client.process().send("repeat " + lock));
		return client;
	}

	private static void awaitTurnOfEach(List<LockingProcess> clients) {
		long now = System.nanoTime();
		await("a turn of each client").atMost(ClusterProcesses.LIMIT)
			.pollInterval(Duration.ofMillis(500))
			.until(() -> clients.stream()
				.allMatch((each) -> each.reports("held").stream().anyMatch((report) -> report.at() > now)));
	}

	private static void pause(OwnedProcess process, long millis) throws InterruptedException {
		process.pause();
		Thread.sleep(millis);
		process.resume();
	}

	private void isolate(int host) {
		IntStream.range(0, 3).filter((other) -> other != host).forEach((other) -> {
			this.network.cut(host, other);
			this.network.cut(other, host);
		});
	}

}
