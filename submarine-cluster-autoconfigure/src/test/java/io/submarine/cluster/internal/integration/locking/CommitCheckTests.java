package io.submarine.cluster.internal.integration.locking;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.lock.ClusterLock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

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
	void transactionCommitsIfItStartsAfterAManuallyAcquiredLockWasLost(int synchronization) {
		this.manager.setTransactionSynchronization(synchronization);
		withAcquiredLock(() -> {
			this.cluster.loseLocks();
			inTransaction(this::write);
		});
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
