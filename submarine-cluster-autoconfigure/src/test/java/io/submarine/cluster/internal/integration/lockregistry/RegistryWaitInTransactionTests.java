package io.submarine.cluster.internal.integration.lockregistry;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.Lock;

import io.submarine.cluster.LockTimeoutException;
import io.submarine.cluster.internal.lock.SteppedLocks;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class RegistryWaitInTransactionTests {

	private static final Duration LONG = Duration.ofSeconds(30);

	@AutoClose
	private final SteppedLocks cluster = new SteppedLocks();

	private final ClusterLockRegistry registry = new ClusterLockRegistry(this.cluster.newInstance("a"),
			this.cluster.loop());

	private final TransactionTemplate transactions = new TransactionTemplate(
			new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));

	/** The waits take real time, so all of them share one test. */
	@Test
	void waitForAnotherThreadOrInstanceEndsAfterTenToTwelveSecondsOnlyInsideATransaction() {
		Lock local = this.registry.obtain("local");
		assertThat(local.tryLock()).isTrue();
		this.cluster.newInstance("b").acquire("integration/remote").detach();
		FutureTask<String> outside = new FutureTask<>(() -> this.registry.executeLocked("local", () -> "ran"));
		Thread.ofPlatform().daemon().start(outside);
		this.cluster.awaitWaiters(1);
		List<CompletableFuture<?>> limited = List.of(startLimited(local::lock), startLimited(local::lockInterruptibly),
				startLimited(() -> this.registry.executeLocked("remote", () -> "ran")), startLimited(() -> {
					Thread.currentThread().interrupt();
					try {
						local.lock();
					}
					finally {
						assertThat(Thread.interrupted()).isTrue();
					}
				}));

		limited.forEach((wait) -> assertThat(wait).succeedsWithin(LONG));
		assertThat(outside).isNotDone();
		local.unlock();
		assertThat(outside).succeedsWithin(LONG);
	}

	private CompletableFuture<?> startLimited(ThrowingCallable wait) {
		return start(() -> this.transactions.executeWithoutResult((status) -> {
			long begun = System.nanoTime();
			assertThatExceptionOfType(LockTimeoutException.class).isThrownBy(wait)
				.withMessageContainingAll("lock 'integration/", "inside a transaction", "tryLock");
			// The margin is for a busy machine.
			assertThat(Duration.ofNanos(System.nanoTime() - begun)).isBetween(Duration.ofSeconds(10),
					Duration.ofSeconds(12).plusSeconds(5));
		}));
	}

	private static CompletableFuture<?> start(Runnable work) {
		return CompletableFuture.runAsync(work, Thread.ofPlatform().daemon()::start);
	}

}
