package io.submarine.cluster.internal.lock;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.LeaderElection;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests locks whose lease lapses on the holder, but does not expire in the cluster. */
class LapsedLockTests {

	private static final Duration LONG = Duration.ofSeconds(30);

	@AutoClose
	private final SteppedLocks cluster = new SteppedLocks();

	private final TicketLocks locks = this.cluster.newInstance("a");

	@Test
	void waitForALockThatStaysInDoubtEndsAfterTwoMinutes() {
		ClusterLock lock = this.locks.acquire("x");
		this.cluster.client.fallSilent(true);
		this.cluster.pause();
		CompletableFuture<Boolean> settled = ThreadLocks.whenSettled(lock);
		this.cluster.advance(Duration.ofSeconds(119));
		assertThat(settled).isNotDone();
		this.cluster.advance(Duration.ofSeconds(1));
		assertThat(settled).succeedsWithin(LONG).isEqualTo(false);
		this.cluster.client.fallSilent(false);
	}

	@Test
	void lockIsInDoubtUntilTheNextRenewal() {
		ClusterLock lock = this.locks.acquire("x");
		this.cluster.pause();
		CompletableFuture<Boolean> settled = ThreadLocks.whenSettled(lock);
		assertThat(lock.isHeld()).isFalse();
		assertThat(settled).isNotDone();
		this.cluster.advance(Duration.ZERO);
		assertThat(settled).succeedsWithin(LONG).isEqualTo(true);
		assertThat(lock.isHeld()).isTrue();
		assertThat(this.locks.lostCount()).isZero();
	}

	@Test
	void callbackMakesOnlyItsOwnLockLostAndAnUnclosedLockIsReleasedLater() {
		ClusterLock other = this.locks.acquire("other");
		ClusterLock lock = this.locks.acquire("x");
		CompletableFuture<Boolean> told = new CompletableFuture<>();
		lock.onLost(() -> told.complete(true));
		this.cluster.pause();
		this.cluster.advance(Duration.ZERO);
		assertThat(told).succeedsWithin(LONG);
		await().until(other::isHeld);
		assertThat(lock.isHeld()).isFalse();
		assertThat(this.locks.holder("x")).as("while the holder may be stopping").contains("a");
		this.cluster.pause();
		this.cluster.advance(Duration.ZERO);
		await().until(() -> this.locks.holder("x").isEmpty());
	}

	@Test
	void interruptEndsTheWaitAndMakesTheLossFinal() {
		ClusterLock lock = this.locks.acquire("x");
		this.cluster.pause();
		Thread.currentThread().interrupt();
		boolean held = ThreadLocks.awaitSettled(lock);
		assertThat(Thread.interrupted()).isTrue();
		assertThat(held).isFalse();
		assertThat(ThreadLocks.wasLost(lock)).isTrue();
	}

	@Test
	void electionLeaderStepsDownAndResumesWithTheSameToken() {
		List<Long> tokens = new CopyOnWriteArrayList<>();
		TicketLocks candidate = this.cluster.newInstance("b", (event) -> tokens.add(event.token()));
		LeaderElection election = candidate.election("e");
		candidate.joinElections();
		await().until(() -> tokens.stream().anyMatch((published) -> published != 0));
		long token = election.token();
		this.cluster.pause();
		assertThat(election.isLeader()).isFalse();
		await().untilAsserted(() -> assertThat(tokens).endsWith(token, 0L));
		this.cluster.advance(Duration.ZERO);
		await().untilAsserted(() -> assertThat(tokens).endsWith(token, 0L, token));
		assertThat(election.token()).isEqualTo(token);
	}

}
