package io.submarine.cluster.internal.integration.locking;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.function.Supplier;

import io.submarine.cluster.LockTimeoutException;
import io.submarine.cluster.lock.ClusterLock;
import org.junit.jupiter.api.Test;

import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class WaitInTransactionTests extends LockingTestSupport {

	/** The waits take real time, so all of them share one test. */
	@Test
	void waitWithoutATimeoutEndsAfterTenToTwelveSecondsOnlyInsideATransaction() {
		ClusterLock taken = this.cluster.newInstance("b").acquire("taken");
		taken.detach();
		CompletableFuture<?> outside = start(() -> this.locks.acquire("taken").close());
		CompletableFuture<?> withTimeout = start(
				() -> inTransaction(() -> this.locks.tryAcquire("taken", Duration.ofMinutes(1)).close()));
		this.cluster.awaitWaiters(2);
		Phaser both = new Phaser(2);
		List<CompletableFuture<String>> deadlocked = List.of(supply(() -> lockInTurn("left", both, "right")),
				supply(() -> lockInTurn("right", both, "left")));
		List<CompletableFuture<?>> limited = List.of(start(() -> inTransaction(this::assertWaitIsLimited)),
				start(() -> inTransaction(() -> suspended(this::assertWaitIsLimited))),
				start(() -> inTransaction(() -> {
					this.locks.acquire("kept").close();
					afterCommit(this::assertWaitIsLimited);
				})));

		deadlocked.forEach((transaction) -> assertThat(transaction).succeedsWithin(LONG));
		assertThat(deadlocked).map(CompletableFuture::join).contains("timed out");
		limited.forEach((wait) -> assertThat(wait).succeedsWithin(LONG));
		assertThat(outside).isNotDone();
		assertThat(withTimeout).isNotDone();
		taken.close();
		assertThat(CompletableFuture.allOf(outside, withTimeout)).succeedsWithin(LONG);
	}

	private String lockInTurn(String first, Phaser both, String second) {
		try {
			inTransaction(() -> {
				this.locks.acquire(first).close();
				both.arriveAndAwaitAdvance();
				this.locks.acquire(second).close();
			});
			return "committed";
		}
		catch (LockTimeoutException ex) {
			return "timed out";
		}
	}

	private void assertWaitIsLimited() {
		long begun = System.nanoTime();
		assertThatExceptionOfType(LockTimeoutException.class).isThrownBy(() -> this.locks.acquire("taken"))
			.withMessageMatching("Could not acquire lock 'taken' within 1[01]\\d{3} ms because it is held by b\\. .*")
			.withMessageContainingAll("inside a transaction", "deadlock", "tryAcquire");
		// The margin is for a busy machine.
		assertThat(Duration.ofNanos(System.nanoTime() - begun)).isBetween(Duration.ofSeconds(10),
				Duration.ofSeconds(12).plusSeconds(5));
	}

	private void suspended(Runnable work) {
		TransactionTemplate none = new TransactionTemplate(this.manager);
		none.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
		none.executeWithoutResult((status) -> work.run());
	}

	private static void afterCommit(Runnable work) {
		TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

			@Override
			public void afterCommit() {
				work.run();
			}

		});
	}

	private static CompletableFuture<?> start(Runnable work) {
		return CompletableFuture.runAsync(work, Thread.ofPlatform().daemon()::start);
	}

	private static <T> CompletableFuture<T> supply(Supplier<T> work) {
		return CompletableFuture.supplyAsync(work, Thread.ofPlatform().daemon()::start);
	}

}
