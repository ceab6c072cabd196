package io.submarine.cluster.integration.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.LongFormOnly;
import io.submarine.cluster.integration.processes.SharedCluster;
import io.submarine.cluster.internal.lock.Ticket;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.lock.ClusterLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Ten locks are held, and five other clients wait for each. */
@ExtendWith(SharedCluster.class)
class LocksWhileServersFailTests {

	private static final Duration LIMIT = ClusterProcesses.LIMIT;

	private final String prefix = UUID.randomUUID() + "/";

	private final ExecutorService threads = Executors.newCachedThreadPool();

	private final List<ClusterLock> held = new ArrayList<>();

	private final List<Future<Long>> waiters = new ArrayList<>();

	private final ClusterProcesses cluster;

	private TicketLocks holder;

	LocksWhileServersFailTests(ClusterProcesses cluster) {
		this.cluster = cluster;
	}

	@AfterEach
	void stop() {
		this.threads.shutdownNow();
	}

	@Test
	void raftLeaderCrashPreservesHeldLocksAndWaitQueues() {
		Map<String, List<Ticket>> before = queueUp(LockingProcess.LEASE);
		for (int kill = 0; kill < FaultForm.choose(1, 10); kill++) {
			int leader = this.cluster.leader();
			this.cluster.kill(leader);
			this.cluster.leaderBut(leader);
			this.cluster.restart(leader);
			this.cluster.awaitCaughtUp(leader);
		}
		assertNothingIsLost(before);
	}

	/** The lease is longer than usual, because three JVMs take seconds to start. */
	@Test
	@LongFormOnly
	void restartingAllServersWithinTheLeaseTtlPreservesHeldLocksAndWaitQueues() {
		Duration lease = Duration.ofSeconds(24);
		Map<String, List<Ticket>> before = queueUp(lease);
		this.cluster.launch(0, 1, 2);
		await().during(lease).atMost(LIMIT).until(() -> this.held.stream().allMatch(ClusterLock::isHeld));
		assertNothingIsLost(before);
	}

	@Test
	@LongFormOnly
	void afterALongOutageHoldersAreNotifiedOfLockLossAndAllWaitersAcquireTheirLocks() {
		queueUp(LockingProcess.LEASE);
		AtomicInteger told = new AtomicInteger();
		this.held.forEach((lock) -> lock.onLost(told::incrementAndGet));
		this.cluster.kill(0, 1, 2);
		await().during(Duration.ofSeconds(24))
			.atMost(LIMIT)
			.until(() -> told.get() == 10 && this.waiters.stream().noneMatch(Future::isDone));
		this.cluster.launch(0, 1, 2);
		assertAllAreServed();
		assertThat(this.held).noneMatch(ClusterLock::isHeld);
	}

	private Map<String, List<Ticket>> queueUp(Duration lease) {
		this.holder = LockingProcess.locksHere(this.cluster, lease);
		List<String> names = IntStream.range(0, 10).mapToObj((i) -> this.prefix + i).toList();
		names.forEach((name) -> this.held.add(this.holder.acquire(name)));
		for (int i = 0; i < 5; i++) {
			TicketLocks waiter = LockingProcess.locksHere(this.cluster, lease);
			names.forEach((name) -> this.waiters.add(this.threads.submit(() -> {
				try (ClusterLock lock = waiter.acquire(name)) {
					return lock.token();
				}
			})));
			await().atMost(LIMIT)
				.until(() -> tickets().values().stream().mapToInt(List::size).sum() == 10 + this.waiters.size());
			// Returns when the client has learned that it has to wait.
			assertThat(names).allMatch((name) -> waiter.tryAcquire(name, Duration.ZERO) == null);
		}
		return tickets();
	}

	private Map<String, List<Ticket>> tickets() {
		return this.holder.tickets(this.prefix, false);
	}

	private void assertNothingIsLost(Map<String, List<Ticket>> before) {
		assertThat(tickets()).isEqualTo(before);
		assertThat(this.held).allMatch(ClusterLock::isHeld);
		assertThat(this.waiters).noneMatch(Future::isDone);
		this.held.forEach(ClusterLock::close);
		assertAllAreServed();
	}

	private void assertAllAreServed() {
		long last = this.held.get(9).token();
		this.waiters.forEach((waiter) -> assertThat(waiter).succeedsWithin(LIMIT).matches((token) -> token > last));
		await().atMost(LIMIT).until(() -> tickets().isEmpty());
	}

}
