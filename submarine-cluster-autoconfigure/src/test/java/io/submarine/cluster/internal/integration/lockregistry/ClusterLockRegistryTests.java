package io.submarine.cluster.internal.integration.lockregistry;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

import io.submarine.cluster.internal.lock.ThreadLocks;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.support.concurrent.CallScope;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.testing.InBothModes;
import io.submarine.cluster.testing.Instances;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@Tag("server")
@InBothModes
class ClusterLockRegistryTests {

	private static final Duration LONG = Duration.ofSeconds(30);

	@RegisterExtension
	final Instances instances = new Instances(ClusterLockRegistryAutoConfiguration.class);

	private LockRegistry<?> registry() {
		return this.instances.start().getBean(LockRegistry.class);
	}

	@Test
	void lockIsReentrantAndBelongsToItsThread() throws Exception {
		LockRegistry<?> here = registry();
		Lock elsewhere = registry().obtain("/any key");
		here.executeLocked("/any key", () -> {
			assertThat(here.executeLocked("/any key", () -> "again")).isEqualTo("again");
			assertThat(elsewhere.tryLock()).isFalse();
			assertThat(elsewhere.tryLock(20, TimeUnit.MILLISECONDS)).isFalse();
			assertThat(CompletableFuture.supplyAsync(here.obtain("/any key")::tryLock, Thread.ofPlatform()::start))
				.succeedsWithin(LONG)
				.isEqualTo(false);
			assertThat(CompletableFuture.runAsync(here.obtain("/any key")::unlock, Thread.ofPlatform()::start))
				.failsWithin(LONG)
				.withThrowableThat()
				.withCauseInstanceOf(IllegalMonitorStateException.class);
		});
		assertThat(elsewhere.tryLock(30, TimeUnit.SECONDS)).isTrue();
		elsewhere.unlock();
		for (String key : List.of("", "é".repeat(1000))) {
			assertThat(here.executeLocked(key, () -> "ran")).isEqualTo("ran");
		}
	}

	@Test
	void lockThatIsUnlockedInsideATransactionIsHeldUntilTheCommit() throws InterruptedException {
		Lock lock = registry().obtain("x");
		Lock elsewhere = registry().obtain("x");
		new TransactionTemplate(new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")))
			.executeWithoutResult((status) -> {
				for (int i = 0; i < 2; i++) {
					assertThat(lock.tryLock()).isTrue();
					lock.unlock();
					assertThat(elsewhere.tryLock()).isFalse();
					assertThat(CompletableFuture.supplyAsync(lock::tryLock, Thread.ofPlatform()::start))
						.succeedsWithin(LONG)
						.isEqualTo(false);
				}
				assertThatExceptionOfType(IllegalMonitorStateException.class).isThrownBy(lock::unlock);
			});
		assertThat(elsewhere.tryLock(30, TimeUnit.SECONDS)).isTrue();
		elsewhere.unlock();
	}

	@Test
	void lockThatARunHasKeptProtectsALaterRunOnlyAfterItIsReentered() {
		Lock lock = registry().obtain("x");
		CallScope.run(lock::lock);
		assertThat(ThreadLocks.all()).isEmpty();
		assertThat(lock.tryLock()).isTrue();
		assertThat(ThreadLocks.all()).hasSize(1);
		CallScope.run(lock::lock);
		assertThat(ThreadLocks.all()).hasSize(1);
	}

	@Test
	void interruptAbortsLockInterruptiblyButNotLock() {
		ConfigurableApplicationContext context = this.instances.start();
		ClusterLock taken = context.getBean(ClusterLocks.class).acquire("integration/x");
		Lock lock = registry().obtain("x");
		FutureTask<Boolean> calls = new FutureTask<>(() -> {
			assertThatExceptionOfType(InterruptedException.class).isThrownBy(lock::lockInterruptibly);
			taken.close();
			Thread.currentThread().interrupt();
			lock.lock();
			try {
				return Thread.interrupted();
			}
			finally {
				lock.unlock();
			}
		});
		Thread caller = new Thread(calls);
		caller.start();
		await().until(() -> context.getBean(TicketLocks.class).tickets("", false).get("integration/x").size() == 2);
		caller.interrupt();
		assertThat(calls).succeedsWithin(LONG).isEqualTo(true);
	}

	@Test
	void leaderInitiatorLosesAndRegainsLeadershipWhenItsLockIsLost() {
		List<String> seen = new CopyOnWriteArrayList<>();
		LockRegistryLeaderInitiator initiator = new LockRegistryLeaderInitiator(registry(),
				new DefaultCandidate("id", "role") {

					@Override
					public void onGranted(Context context) {
						seen.add("granted");
					}

					@Override
					public void onRevoked(Context context) {
						seen.add("revoked");
					}

				});
		initiator.start();
		try {
			await().until(() -> !seen.isEmpty());
			this.instances.endLeaseOf("integration/role");
			await().until(() -> seen.equals(List.of("granted", "revoked", "granted")));
		}
		finally {
			initiator.destroy();
		}
	}

}
