package io.submarine.cluster.internal.integration.locking;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.lock.SettlingLock;
import io.submarine.cluster.lock.ClusterLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class ClosedInTransactionTests extends LockingTestSupport {

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void lockIsReleasedAfterTheTransactionAndCanBeAcquiredAgainInsideIt(boolean rollback) {
		new TransactionTemplate(this.manager).executeWithoutResult((status) -> {
			ClusterLock first = this.locks.acquire("x");
			first.close();
			assertThat(first.isHeld()).isFalse();
			assertThat(isTaken()).isTrue();
			try (ClusterLock second = this.locks.tryAcquire("x", Duration.ZERO)) {
				assertThat(second.isHeld()).isTrue();
				assertThat(this.locks.tryAcquire("x", Duration.ZERO)).as("an open lock is not reentrant").isNull();
			}
			this.service.locked(() -> assertThat(ClusterLock.current().orElseThrow().token()).isEqualTo(first.token()));
			if (rollback) {
				status.setRollbackOnly();
			}
		});
		awaitRelease();
	}

	@Test
	void innerTransactionDoesNotReleaseALockThatTheOuterTransactionNeeds() {
		TransactionTemplate inner = new TransactionTemplate(this.manager);
		inner.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
		inTransaction(() -> {
			this.locks.acquire("x").close();
			inner.executeWithoutResult((status) -> this.locks.acquire("x").close());
			assertThat(isTaken()).isTrue();
		});
		awaitRelease();
	}

	@Test
	void lockThatIsAcquiredAgainOutlivesTheTransaction() {
		ClusterLock lock = new TransactionTemplate(this.manager).execute((status) -> {
			this.locks.acquire("x").close();
			return this.locks.acquire("x");
		});
		assertThat(lock.isHeld()).isTrue();
		lock.close();
		awaitRelease();
	}

	@Test
	void lossAfterTheCloseRollsTheTransactionBack() {
		assertThatNotApplied(Reason.LEASE_NOT_FOUND).isThrownBy(() -> inTransaction(() -> {
			this.locks.acquire("x").close();
			this.cluster.loseLocks();
		}));
	}

	@Test
	void stageThatCompletesInATransactionKeepsItsLockUntilTheCommit() {
		CompletableFuture<String> work = new CompletableFuture<>();
		CompletableFuture<String> result = this.locks.withLock("x", LONG, (lock) -> work);
		await().until(() -> work.getNumberOfDependents() > 0);
		inTransaction(() -> {
			work.complete("done");
			assertThat(result).succeedsWithin(LONG);
			assertThat(isTaken()).isTrue();
		});
		awaitRelease();
	}

	@Test
	void threadThatHasPassedALockOnCannotReopenItWhileAnotherThreadsTransactionKeepsIt() {
		ClusterLock passedOn = this.locks.acquire("x");
		CompletableFuture<Boolean> closed = new CompletableFuture<>();
		CompletableFuture<Boolean> checked = new CompletableFuture<>();
		CompletableFuture<Void> commit = CompletableFuture.runAsync(() -> inTransaction(() -> {
			passedOn.close();
			closed.complete(true);
			checked.join();
		}), Thread.ofPlatform().daemon()::start);
		assertThat(closed).succeedsWithin(LONG);
		ClusterLock again = this.locks.tryAcquire("x", Duration.ZERO);
		checked.complete(true);
		assertThat(again).isNull();
		assertThat(commit).succeedsWithin(LONG);
	}

	@Test
	void lostLockIsReplacedIfTheTransactionAcquiresItAgain() {
		assertThatNotApplied(Reason.LEASE_NOT_FOUND).isThrownBy(() -> inTransaction(() -> {
			SettlingLock first = (SettlingLock) this.locks.acquire("x");
			first.giveUp("the test says so");
			first.close();
			try (ClusterLock second = this.locks.tryAcquire("x", LONG)) {
				assertThat(second.token()).isGreaterThan(first.token());
			}
		}));
		awaitRelease();
	}

	@Test
	void completionWaitsAtMost250MillisecondsForAllReleasesTogether() {
		AtomicLong committing = new AtomicLong();
		CompletableFuture<Boolean> resumed = new CompletableFuture<>();
		try {
			inTransaction(() -> {
				this.service.locked(() -> IntStream.range(0, 40).forEach((i) -> this.locks.acquire("y" + i).close()));
				this.cluster.loop().execute(resumed::join);
				committing.set(System.nanoTime());
			});
			// The margin is for a busy machine. Separate waits would take ten seconds.
			assertThat(Duration.ofNanos(System.nanoTime() - committing.get())).isBetween(Duration.ofMillis(250),
					Duration.ofMillis(250).plusSeconds(4));
		}
		finally {
			resumed.complete(true);
		}
		await().until(() -> this.locks.tickets("", false).isEmpty());
	}

	/** A busy machine can need longer than a transaction waits for its releases. */
	private void awaitRelease() {
		await().pollDelay(Duration.ZERO).until(() -> !isTaken());
	}

	private boolean isTaken() {
		return this.locks.holder("x").isPresent();
	}

}
