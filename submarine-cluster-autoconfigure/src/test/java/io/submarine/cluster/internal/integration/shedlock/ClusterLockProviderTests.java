package io.submarine.cluster.internal.integration.shedlock;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.testing.InBothModes;
import io.submarine.cluster.testing.Instances;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Runs each test on its own thread, because a lock that is left open stays bound to its
 * thread and would fail the transactions of later tests.
 */
@Tag("server")
@InBothModes
@Timeout(value = 120, threadMode = ThreadMode.SEPARATE_THREAD)
class ClusterLockProviderTests {

	private static final Duration HOUR = Duration.ofHours(1);

	@RegisterExtension
	final Instances instances = new Instances(ClusterLockProviderAutoConfiguration.class, ClassUtils
		.resolveClassName("io.submarine.cluster.internal.integration.locking.ClusterLockedAutoConfiguration", null));

	private LockProvider provider() {
		return this.instances.start().getBean(LockProvider.class);
	}

	private static LockConfiguration task(Duration atMost, Duration atLeast) {
		return new LockConfiguration(Instant.now(), "task", atMost, atLeast);
	}

	@Test
	void annotatedMethodIsSkippedWhileAnotherInstanceRunsIt() {
		Report first = this.instances.start(Report.class).getBean(Report.class);
		Report second = this.instances.start(Report.class).getBean(Report.class);
		List<String> ran = new ArrayList<>();
		first.write(() -> {
			ran.add("first");
			second.write(() -> ran.add("beside"));
		});
		second.write(() -> ran.add("after"));
		assertThat(ran).containsExactly("first", "after");
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void lockStaysHeldBeyondLockAtMostForAndAWarningIsLogged(CapturedOutput output) {
		SimpleLock lock = provider().lock(task(Duration.ofMillis(1), Duration.ZERO)).orElseThrow();
		LockProvider other = provider();
		assertThat(other.lock(task(HOUR, Duration.ZERO))).isEmpty();
		await().until(() -> output.toString()
			.contains("Task 'task' has been running for longer than its lockAtMostFor of PT0.001S"));
		lock.unlock();
		assertThat(other.lock(task(HOUR, Duration.ZERO))).isPresent();
	}

	@Test
	void lockAtLeastForIsEnforcedAfterUnlockAndAfterTheHolderCrashes() {
		LockProvider first = provider();
		LockProvider second = provider();
		LockConfiguration brief = task(HOUR, Duration.ofMillis(700));
		first.lock(brief).orElseThrow().unlock();
		await().until(() -> second.lock(task(HOUR, HOUR)).isPresent());
		assertThat(Instant.now().toEpochMilli()).isGreaterThanOrEqualTo(brief.getLockAtLeastUntil().toEpochMilli());
		this.instances.endLeaseOf("shedlock/task");
		assertThat(first.lock(task(HOUR, Duration.ZERO))).isEmpty();
	}

	@Test
	void lockIsExtendedOnlyWhileItIsHeld() {
		LockProvider provider = provider();
		provider.lock(task(HOUR, HOUR)).orElseThrow().extend(HOUR, Duration.ZERO).orElseThrow().unlock();
		SimpleLock lock = provider.lock(task(HOUR, Duration.ZERO)).orElseThrow();
		this.instances.endLeaseOf("shedlock/task");
		assertThat(lock.extend(HOUR, HOUR)).isEmpty();
	}

	@Test
	void transactionOfATaskDoesNotCommitAfterItsLockIsLost() {
		ConfigurableApplicationContext context = this.instances.start(Database.class);
		TransactionTemplate transactions = new TransactionTemplate(context.getBean(JdbcTransactionManager.class));
		SimpleLock lock = context.getBean(LockProvider.class).lock(task(HOUR, Duration.ZERO)).orElseThrow();
		// The task's lock hides its state, but is lost together with any other lock.
		try (ClusterLock probe = context.getBean(ClusterLocks.class).acquire("probe")) {
			this.instances.endLeaseOf("shedlock/task");
			await().until(() -> !probe.isHeld());
		}
		assertThatExceptionOfType(NotAppliedException.class).isThrownBy(() -> transactions.execute((_) -> true))
			.withMessageContaining("not committed");
		lock.unlock();
	}

	@Test
	void lockThrowsALockExceptionWhenTheClusterIsStopped() {
		ConfigurableApplicationContext context = this.instances.start();
		context.stop();
		assertThatExceptionOfType(LockException.class)
			.isThrownBy(() -> context.getBean(LockProvider.class).lock(task(HOUR, HOUR)))
			.withMessageStartingWith("Task 'task' will not run because its lock could not be acquired. Cause: ");
	}

	@Test
	void customLockProviderBeanReplacesTheDefault() {
		assertThat(this.instances.start(OwnProvider.class).getBean(LockProvider.class)).isInstanceOf(OwnProvider.class);
	}

	static class Database {

		@Bean
		JdbcTransactionManager transactionManager() {
			return new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
		}

	}

	static class OwnProvider implements LockProvider {

		@Override
		public Optional<SimpleLock> lock(LockConfiguration configuration) {
			return Optional.empty();
		}

	}

	@EnableSchedulerLock(defaultLockAtMostFor = "1h")
	static class Report {

		/**
		 * Runs the work on another thread, because ShedLock's locks are reentrant for the
		 * thread that holds them.
		 */
		@SchedulerLock(name = "!any //name")
		public void write(Runnable work) {
			CompletableFuture.runAsync(work, (task) -> new Thread(task).start()).join();
		}

	}

}
