package io.submarine.cluster.internal.integration.locking;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.NotAppliedException.Reason;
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
		assertThat(isTaken()).isFalse();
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
		assertThat(isTaken()).isFalse();
	}

	@Test
	void lockThatIsAcquiredAgainOutlivesTheTransaction() {
		ClusterLock lock = new TransactionTemplate(this.manager).execute((status) -> {
			this.locks.acquire("x").close();
			return this.locks.acquire("x");
		});
		assertThat(lock.isHeld()).isTrue();
		lock.close();
		assertThat(isTaken()).isFalse();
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
		assertThat(isTaken()).isFalse();
	}

	private boolean isTaken() {
		return this.locks.holder("x").isPresent();
	}

}
