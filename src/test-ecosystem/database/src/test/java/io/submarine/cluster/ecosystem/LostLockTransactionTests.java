package io.submarine.cluster.ecosystem;

import java.time.Duration;
import java.time.Instant;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.Lock;

import javax.sql.DataSource;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocked;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.task.TaskContext;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.PostPersist;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.dao.DataAccessException;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@SpringBootTest(classes = LostLockTransactionTests.Application.class)
class LostLockTransactionTests extends PostgresTestSupport {

	private static final Queue<Runnable> JOB_WORK = new ConcurrentLinkedQueue<>();

	@Autowired
	private Service service;

	@Autowired
	private ClusterLocks locks;

	@Autowired
	private ClusterMetadataTemplate metadata;

	@Autowired
	private EntityManager entities;

	@BeforeEach
	void createTable() {
		this.jdbc.sql("drop table if exists booking; create table booking (id int)").update();
	}

	private void write() {
		this.jdbc.sql("insert into booking values (1)").update();
	}

	private int rows() {
		return this.jdbc.sql("select count(*) from booking").query(Integer.class).single();
	}

	/**
	 * Revokes the lease that all locks of this instance share, and the lease of a job.
	 */
	private void loseLocks() {
		TaskContext.current().map(TaskContext::lock).ifPresent((claim) -> {
			CompletableFuture<Boolean> revoked = new CompletableFuture<>();
			claim.onLost(() -> revoked.complete(true));
			// The key of a claim contains the ID of the worker's lease.
			this.metadata.leases().revoke(Long.parseLong(claim.key().replaceFirst(".*/(\\d+)-\\d+", "$1")));
			revoked.join();
		});
		CompletableFuture<Boolean> lost = new CompletableFuture<>();
		this.locks.withLock("probe", LIMIT, (lock) -> {
			lock.onLost(() -> lost.complete(true));
			this.metadata.leases().revoke(this.metadata.list(lock.key(), byte[].class).entries().get(0).leaseId());
			return lost;
		}).join();
	}

	private void assertRolledBack(Runnable call) {
		assertThatExceptionOfType(NotAppliedException.class).isThrownBy(call::run)
			.withMessageContaining("not committed");
		assertThat(rows()).isZero();
	}

	private void assertWriteIsRolledBack() {
		assertRolledBack(() -> this.service.transactional(this::write));
	}

	private void assertLockIsLost(String name, Runnable work) {
		assertThatExceptionOfType(OutcomeUnknownException.class).isThrownBy(() -> this.service.locked(name, work))
			.withMessageContaining("was lost");
	}

	private void assertWriteCommits() {
		this.service.transactional(this::write);
		assertThat(rows()).isOne();
	}

	@Test
	void lostLockRollsBackDeclarativeAndProgrammaticTransactionsOfAnyTransactionManager(
			@Autowired @Qualifier("second") JdbcTransactionManager second) {
		assertLockIsLost("outer", () -> {
			loseLocks();
			assertWriteIsRolledBack();
			assertRolledBack(() -> new TransactionTemplate(second).executeWithoutResult((status) -> write()));
			this.service.locked("inner", this::assertWriteIsRolledBack);
		});
		assertWriteCommits();
	}

	@Test
	void outerTransactionRollsBackIfTheLockIsLostAfterTheLockedMethodReturns() {
		assertRolledBack(() -> this.service.transactional(() -> {
			this.service.locked("returned", this::write);
			loseLocks();
		}));
	}

	@Test
	void transactionInAScheduledJobRollsBackAfterTheLockIsLost() {
		FutureTask<Boolean> run = new FutureTask<>(() -> {
			loseLocks();
			assertWriteIsRolledBack();
			this.service.locked("inner", this::assertWriteIsRolledBack);
		}, true);
		JOB_WORK.add(run);
		assertThat(run).succeedsWithin(LIMIT);
	}

	@Test
	void programmaticLockRollsBackTheTransactionsOfItsThreadUntilItIsDetached() {
		try (ClusterLock lock = this.locks.acquire("programmatic")) {
			assertRolledBack(() -> this.service.transactional(() -> {
				write();
				loseLocks();
			}));
			assertWriteIsRolledBack();
			lock.detach();
			assertWriteCommits();
		}
	}

	@Test
	void transactionRollsBackEvenIfTheLostLockIsClosedBeforeTheCommit() {
		assertRolledBack(() -> this.service.transactional(() -> {
			ClusterLock lock = this.locks.acquire("closed");
			write();
			loseLocks();
			lock.close();
		}));
	}

	@Test
	void transactionInAWithLockCallbackRollsBackAfterTheLockIsLost() {
		assertThat(this.locks.withLock("function", LIMIT, (lock) -> {
			loseLocks();
			assertWriteIsRolledBack();
			return CompletableFuture.completedFuture(true);
		})).succeedsWithin(LIMIT);
	}

	@Test
	void transactionRollsBackAfterASpringIntegrationLockIsLost(@Autowired LockRegistry<Lock> registry) {
		Lock lock = registry.obtain("registry");
		lock.lock();
		try {
			loseLocks();
			assertWriteIsRolledBack();
		}
		finally {
			lock.unlock();
		}
		assertWriteCommits();
	}

	@Test
	void transactionRollsBackAfterAShedLockLockIsLost(@Autowired LockProvider provider) {
		SimpleLock lock = provider.lock(new LockConfiguration(Instant.now(), "task", LIMIT, Duration.ZERO))
			.orElseThrow();
		try {
			loseLocks();
			assertWriteIsRolledBack();
		}
		finally {
			lock.unlock();
		}
		assertWriteCommits();
	}

	@ParameterizedTest
	@ValueSource(strings = { "method", "returned method", "acquire", "withLock", "job", "ShedLock", "registry" })
	void lockThatIsLostDuringTheFlushPreventsTheCommit(String kind, @Autowired LockProvider provider,
			@Autowired LockRegistry<Lock> registry) throws InterruptedException {
		Runnable persist = () -> persist(this::loseLocks);
		FutureTask<Boolean> check = new FutureTask<>(() -> assertRolledBack(() -> this.service
			.transactional(kind.equals("returned method") ? () -> this.service.locked("flush", persist) : persist)),
				true);
		switch (kind) {
			case "method" -> assertLockIsLost("flush", check);
			case "acquire" -> {
				ClusterLock lock = this.locks.acquire("flush");
				check.run();
				lock.close();
			}
			case "withLock" ->
				this.locks.withLock("flush", LIMIT, (lock) -> CompletableFuture.runAsync(check, Runnable::run)).join();
			case "job" -> JOB_WORK.add(check);
			case "ShedLock" -> new DefaultLockingTaskExecutor(provider).executeWithLock(check,
					new LockConfiguration(Instant.now(), "flush", LIMIT, Duration.ZERO));
			case "registry" -> registry.executeLocked("flush", () -> {
				check.run();
				return true;
			});
			default -> check.run();
		}
		assertThat(check).succeedsWithin(LIMIT);
	}

	@Test
	void preCommitLockCheckDoesNotFlushReadOnlyOrManualFlushTransactions(@Autowired JpaTransactionManager manager) {
		TransactionTemplate readOnly = new TransactionTemplate(manager);
		readOnly.setReadOnly(true);
		this.service.locked("discarded", () -> {
			readOnly.executeWithoutResult((status) -> this.entities.persist(new Booking()));
			this.service.transactional(() -> {
				this.entities.unwrap(Session.class).setHibernateFlushMode(FlushMode.MANUAL);
				this.entities.persist(new Booking());
			});
		});
		assertThat(rows()).isZero();
	}

	@Test
	void jdbcTransactionThatReadsWithJpaCommitsWhileTheLockIsHeld(
			@Autowired @Qualifier("third") JdbcTransactionManager third) {
		this.service.locked("mixed", () -> new TransactionTemplate(third).executeWithoutResult((status) -> {
			assertThat(this.entities.find(Booking.class, 1)).isNull();
			write();
		}));
		assertThat(rows()).isOne();
	}

	@Test
	void transactionExceptionFromAnEntityListenerCausesARollback() {
		assertThatExceptionOfType(DataAccessException.class)
			.isThrownBy(() -> this.service.locked("listener", () -> this.service.transactional(() -> persist(() -> {
				throw new TransactionTimedOutException("of the test");
			}))))
			.withRootCauseInstanceOf(TransactionTimedOutException.class);
		assertThat(rows()).isZero();
	}

	private void persist(Runnable duringFlush) {
		Booking booking = new Booking();
		booking.duringFlush = duringFlush;
		this.entities.persist(booking);
	}

	@Entity(name = "Booking")
	static class Booking {

		@Id
		int id;

		transient Runnable duringFlush;

		@PostPersist
		void inserted() {
			if (this.duringFlush != null) {
				this.duringFlush.run();
			}
		}

	}

	static class Service {

		@ClusterLocked(name = "service", key = "#p0")
		void locked(String key, Runnable work) {
			work.run();
		}

		@Transactional
		void transactional(Runnable work) {
			work.run();
		}

		@Scheduled(fixedDelay = 200, scheduler = "clusterScheduler")
		void job() {
			// A run that started during the previous test may have lost its lock.
			if (ClusterLock.current().orElseThrow().isHeld() && !JOB_WORK.isEmpty()) {
				JOB_WORK.remove().run();
			}
		}

	}

	@EnableAutoConfiguration
	@EnableScheduling
	@Import(Service.class)
	static class Application {

		@Bean
		@Primary
		JpaTransactionManager transactionManager(EntityManagerFactory factory) {
			return new JpaTransactionManager(factory);
		}

		@Bean
		JdbcTransactionManager second(DataSource database) {
			JdbcTransactionManager manager = new JdbcTransactionManager(database);
			manager.setTransactionSynchronization(JdbcTransactionManager.SYNCHRONIZATION_NEVER);
			return manager;
		}

		@Bean
		JdbcTransactionManager third(DataSource database) {
			return new JdbcTransactionManager(database);
		}

	}

}
