package io.submarine.cluster.internal.integration.locking;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.lock.ClusterLock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

class CommitCheckTests extends LockingTestSupport {

	private final JdbcClient jdbc = JdbcClient.create(this.database);

	@BeforeEach
	void createTable() {
		this.jdbc.sql("create table booking (id int)").update();
	}

	@Test
	void transactionCommitsWhileItsLockIsHeld() {
		this.service.locked(() -> inTransaction(this::write));
		assertThat(rows()).isOne();
	}

	@Test
	void commitFailsAfterLockLossEvenIfTheHolderHasNotBeenNotified() {
		assertThatExceptionOfType(OutcomeUnknownException.class).isThrownBy(() -> this.service
			.locked(() -> this.cluster.withoutNotifications(() -> assertRolledBack(this.cluster::loseLocks))));
	}

	@Test
	void commitWaitsForALockThatIsInDoubtAndSucceedsAfterTheRenewal() {
		CompletableFuture<Void> commit = pauseBeforeTheCommit();
		this.cluster.advance(Duration.ZERO);
		assertThat(commit).succeedsWithin(Duration.ofSeconds(30));
		assertThat(rows()).isOne();
	}

	@Test
	void waitingCommitRollsBackIfTheLockTurnsOutToBeLost() {
		CompletableFuture<Void> commit = pauseBeforeTheCommit();
		this.cluster.loseLocks();
		assertThat(commit).failsWithin(Duration.ofSeconds(30))
			.withThrowableThat()
			.withMessageContaining("not committed");
		assertThat(rows()).isZero();
	}

	private CompletableFuture<Void> pauseBeforeTheCommit() {
		CompletableFuture<Void> commit = CompletableFuture
			.runAsync(() -> this.service.locked(() -> inTransaction(() -> {
				write();
				this.cluster.pause();
			})), (task) -> new Thread(task).start());
		this.cluster.awaitDoubt();
		return commit;
	}

	@Test
	void callersTransactionRollsBackIfTheLockIsLostAfterTheLockedMethodReturns() {
		assertRolledBack(() -> {
			this.service.locked(this::write);
			loseLocksInALateSynchronization();
		});
	}

	@Test
	void transactionRollsBackIfTheLockIsLostInABeforeCommitCallback() {
		withAcquiredLock(() -> assertRolledBack(this::loseLocksInALateSynchronization));
	}

	@Test
	void lockLossCausesARollbackEvenWhenTransactionSynchronizationIsDisabled() {
		this.manager.setTransactionSynchronization(JdbcTransactionManager.SYNCHRONIZATION_NEVER);
		withAcquiredLock(() -> assertRolledBack(this.cluster::loseLocks));
	}

	@Test
	void transactionRollsBackEvenIfTheLostLockIsClosedBeforeTheCommit() {
		assertRolledBack(() -> withAcquiredLock(this.cluster::loseLocks));
	}

	@ParameterizedTest
	@ValueSource(ints = { JdbcTransactionManager.SYNCHRONIZATION_ALWAYS, JdbcTransactionManager.SYNCHRONIZATION_NEVER })
	void transactionRollsBackIfItStartsUnderALostLock(int synchronization) {
		this.manager.setTransactionSynchronization(synchronization);
		withAcquiredLock(() -> {
			this.cluster.loseLocks();
			assertRolledBack(this::write);
		});
		assertCommits();
	}

	@Test
	void detachedLockProtectsOnlyTheTransactionsInWhichItIsAcquiredOrClosed() {
		AtomicReference<ClusterLock> stored = new AtomicReference<>();
		assertRolledBack(() -> {
			stored.set(this.locks.acquire("x"));
			stored.get().detach();
			this.cluster.loseLocks();
		});
		assertThatNoException().isThrownBy(() -> inTransaction(this::rows));
		assertRolledBack(stored.get()::close);
		assertCommits();
	}

	@Test
	void lockThatAnotherThreadDetachesRemainsHeld() {
		try (ClusterLock lock = this.locks.acquire("x")) {
			CompletableFuture.runAsync(lock::detach).join();
			assertThat(lock.isHeld()).isTrue();
			this.cluster.loseLocks();
			assertCommits();
		}
	}

	@Test
	void lockOfALockedMethodCannotBeDetached() {
		assertThatExceptionOfType(OutcomeUnknownException.class).isThrownBy(() -> this.service.locked(() -> {
			ClusterLock.current().orElseThrow().detach();
			this.cluster.loseLocks();
			assertRolledBack(this::write);
		}));
	}

	@Test
	void transactionRollsBackIfAnotherThreadClosesItsLostLock() {
		ClusterLock lock = this.locks.acquire("x");
		assertRolledBack(() -> {
			this.cluster.loseLocks();
			CompletableFuture.runAsync(lock::close).join();
		});
	}

	@Test
	void independentTransactionCommitsAfterTheLockedMethodHasReturned() {
		TransactionTemplate audit = new TransactionTemplate(this.manager);
		audit.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
		assertThatNotApplied(Reason.LEASE_NOT_FOUND).isThrownBy(() -> inTransaction(() -> {
			this.service.locked(this::write);
			this.cluster.loseLocks();
			audit.executeWithoutResult((status) -> write());
		}));
		assertThat(rows()).isOne();
	}

	@Test
	void managerThatIsNotABeanChecksALockThatIsClosedInItsTransaction() {
		ClusterLock lock = this.locks.acquire("x");
		TransactionTemplate unknown = new TransactionTemplate(new JdbcTransactionManager(this.database));
		assertThatNotApplied(Reason.LEASE_NOT_FOUND).isThrownBy(() -> unknown.executeWithoutResult((status) -> {
			write();
			lock.close();
			this.cluster.loseLocks();
		}));
		assertThat(rows()).isZero();
	}

	private void assertCommits() {
		inTransaction(this::write);
		assertThat(rows()).isOne();
	}

	private void withAcquiredLock(Runnable work) {
		try (ClusterLock lock = this.locks.acquire("x")) {
			assertThat(lock.isHeld()).isTrue();
			work.run();
		}
	}

	/** Batching libraries execute their statements in such a callback. */
	private void loseLocksInALateSynchronization() {
		TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

			@Override
			public void beforeCommit(boolean readOnly) {
				CommitCheckTests.this.cluster.loseLocks();
			}

		});
	}

	private void assertRolledBack(Runnable work) {
		assertThatNotApplied(Reason.LEASE_NOT_FOUND).isThrownBy(() -> inTransaction(() -> {
			write();
			work.run();
		})).withMessageContaining("not committed because lock 'x'");
		assertThat(rows()).isZero();
	}

	private void write() {
		this.jdbc.sql("insert into booking values (1)").update();
	}

	private int rows() {
		return this.jdbc.sql("select count(*) from booking").query(Integer.class).single();
	}

}
