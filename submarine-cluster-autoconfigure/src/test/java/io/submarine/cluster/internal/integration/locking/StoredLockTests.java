package io.submarine.cluster.internal.integration.locking;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.metadata.WatchOptions;
import io.submarine.cluster.testing.Instances;
import jakarta.servlet.Filter;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.task.TaskDecorator;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

/**
 * One call stores a lock, and a later call on the same thread runs a transaction during
 * which that lock is lost.
 */
@Tag("server")
class StoredLockTests {

	private static final Duration LONG = Duration.ofSeconds(30);

	@RegisterExtension
	final Instances instances = new Instances(ClusterLockedAutoConfiguration.class,
			TaskExecutionAutoConfiguration.class, TaskSchedulingAutoConfiguration.class,
			integration("web.ClusterWebAutoConfiguration"),
			integration("scheduling.ClusterSchedulingAutoConfiguration"));

	@AutoClose
	private final ExecutorService ownThread = Executors.newSingleThreadExecutor();

	private ConfigurableApplicationContext context;

	private Cluster cluster;

	private Calls calls;

	private volatile ClusterLock stored;

	private static Class<?> integration(String name) {
		return ClassUtils.resolveClassName("io.submarine.cluster.internal.integration." + name, null);
	}

	private void start(Class<?> application) {
		this.context = this.instances.startWeb(application, "spring.task.execution.pool.core-size=1");
		this.cluster = this.context.getBean(Cluster.class);
		this.calls = this.context.getBean(Calls.class);
	}

	@ParameterizedTest
	@ValueSource(strings = { "request", "event", "topic", "watch", "executor", "scheduler" })
	void storedLockDoesNotRollBackALaterCall(String kind) throws Exception {
		start(Application.class);
		assertLaterCallCommits(() -> {
			switch (kind) {
				case "request" -> {
					request();
					request();
				}
				case "event" -> List.of(1, 2).forEach((number) -> this.cluster.events().publish(new Ping(number)));
				case "topic" -> {
					this.cluster.topics().subscribe("calls", Integer.class, (number) -> this.calls.next());
					List.of(1, 2).forEach((number) -> this.cluster.topics().publish("calls", number));
				}
				case "watch" -> {
					this.cluster.metadata()
						.watch("calls/", Integer.class, (change) -> this.calls.next(),
								WatchOptions.executor(this.ownThread));
					// Both changes arrive in one batch.
					this.cluster.metadata()
						.commit(Transaction.when("calls/1").isAbsent().thenPut("calls/1", 1).thenPut("calls/2", 2));
				}
				case "executor" -> List.of(1, 2).forEach((number) -> this.calls.nextAsync());
				default -> {
					TaskScheduler scheduler = this.context.getBean(TaskScheduler.class);
					var _ = scheduler.schedule(this.calls::next, Instant.now());
					var _ = scheduler.schedule(this.calls::next, Instant.now());
				}
			}
		});
	}

	@Test
	void storedLockDoesNotRollBackLaterWorkOnTheThreadOfAJob() throws Exception {
		start(JobOnOwnScheduler.class);
		JobOnOwnScheduler job = this.context.getBean(JobOnOwnScheduler.class);
		assertLaterCallCommits(() -> {
			assertThat(job.ran).succeedsWithin(LONG);
			job.thread.execute(this.calls::next);
		});
	}

	@Test
	void lockProtectsTheLaterTransactionsOfItsOwnRequest() throws Exception {
		start(Application.class);
		this.calls.add(() -> {
			store();
			this.instances.endLeaseOf("stored");
			Instances.await().until(() -> !this.stored.isHeld());
			assertThatNotApplied(Reason.LEASE_NOT_FOUND).isThrownBy(() -> inTransaction(() -> {
			}));
		});
		request();
	}

	@Test
	void lockOfAClosedApplicationDoesNotRollBackTheTransactionsOfAnotherApplication() {
		start(Application.class);
		ConfigurableApplicationContext server = this.context;
		start(Application.class);
		store();
		this.context.close();
		this.context = server;
		assertThat(this.stored.isHeld()).isFalse();
		assertThatNoException().isThrownBy(() -> inTransaction(() -> {
		}));
	}

	@Test
	void taskDecoratorOfTheApplicationRemainsInjectableAndIsApplied() {
		start(OwnDecorator.class);
		OwnDecorator decorator = this.context.getBean(OwnDecorator.class);
		assertThat(this.context.getBean(TaskDecorator.class)).isSameAs(decorator);
		this.calls.nextAsync();
		assertThat(decorator.applied).succeedsWithin(LONG);
	}

	private void assertLaterCallCommits(TwoCalls twoCalls) throws Exception {
		FutureTask<Boolean> later = new FutureTask<>(() -> inTransaction(() -> {
			this.instances.endLeaseOf("stored");
			Instances.await().until(() -> !this.stored.isHeld());
		}), true);
		this.calls.add(this::store);
		this.calls.add(later);
		twoCalls.start();
		assertThat(later).succeedsWithin(LONG);
	}

	private void store() {
		this.stored = this.cluster.locks().acquire("stored");
	}

	private void inTransaction(Runnable work) {
		new TransactionTemplate(this.context.getBean(JdbcTransactionManager.class))
			.executeWithoutResult((status) -> work.run());
	}

	private void request() throws Exception {
		Filter filter = this.context.getBean(FilterRegistrationBean.class).getFilter();
		filter.doFilter(new MockHttpServletRequest(), new MockHttpServletResponse(),
				(request, response) -> this.calls.next());
	}

	private interface TwoCalls {

		void start() throws Exception;

	}

	@ClusterEventType("ping")
	record Ping(int number) {
	}

	static class Calls {

		private final BlockingQueue<Runnable> work = new LinkedBlockingQueue<>();

		void add(Runnable call) {
			this.work.add(call);
		}

		void next() {
			try {
				this.work.take().run();
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
			}
		}

		@Async
		void nextAsync() {
			next();
		}

		@ClusterEventListener
		void onPing(Ping ping) {
			next();
		}

	}

	@EnableAsync
	@EnableScheduling
	@Import(Calls.class)
	static class Application {

		@Bean
		JdbcTransactionManager transactionManager() {
			return new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
		}

	}

	@Import(Application.class)
	static class JobOnOwnScheduler implements AutoCloseable {

		final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

		final CompletableFuture<Boolean> ran = new CompletableFuture<>();

		private final Calls calls;

		JobOnOwnScheduler(Calls calls) {
			this.calls = calls;
		}

		@Bean
		TaskScheduler taskScheduler() {
			return new ConcurrentTaskScheduler(this.thread);
		}

		@Scheduled(fixedDelay = 3_600_000, scheduler = "clusterScheduler")
		void job() {
			this.calls.next();
			this.ran.complete(true);
		}

		@Override
		public void close() {
			this.thread.shutdownNow();
		}

	}

	@Import(Application.class)
	static class OwnDecorator implements TaskDecorator {

		final CompletableFuture<Boolean> applied = new CompletableFuture<>();

		@Override
		public Runnable decorate(Runnable task) {
			return () -> this.applied.complete(true);
		}

	}

}
