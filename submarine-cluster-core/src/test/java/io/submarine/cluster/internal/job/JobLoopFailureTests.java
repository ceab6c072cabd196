package io.submarine.cluster.internal.job;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.ArgumentMatchers.startsWith;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

/**
 * Tests that jobs keep running when application code throws or blocks on the threads that
 * the jobs depend on.
 */
@ExtendWith(OutputCaptureExtension.class)
class JobLoopFailureTests {

	private static final String STALL_WARNING = "cannot start its scheduled jobs";

	private static final Duration LIMIT = Duration.ofSeconds(30);

	private final StateMachineClient cluster = new StateMachineClient();

	private final ExecutorService taskScheduler = Executors.newCachedThreadPool();

	private final ThreadPoolTaskScheduler pool = new ThreadPoolTaskScheduler();

	private final CompletableFuture<Void> unblocked = new CompletableFuture<>();

	private final List<Instance> instances = new CopyOnWriteArrayList<>();

	@AfterEach
	void stop() {
		this.unblocked.complete(null);
		for (Instance instance : this.instances) {
			assertThat(CompletableFuture.allOf(instance.locks.resign(), instance.jobs.runsEnded()))
				.succeedsWithin(LIMIT);
			instance.locks.stop();
		}
		this.taskScheduler.shutdownNow();
		this.pool.shutdown();
		this.cluster.stop();
	}

	@Test
	void jobRunsWhileTheApplicationBlocksAllCallbackThreads() {
		Instance instance = new Instance("a");
		Executor saturated = (task) -> {
			var unused = this.unblocked.thenRunAsync(task, this.taskScheduler);
		};
		doReturn(saturated).when(instance.client).callbacks();
		doReturn(saturated).when(instance.client).callbacks(any());
		instance.start(InstantSource.system(), this.taskScheduler::execute);
		instance.awaitRuns(2);
	}

	@Test
	void jobStillRunsWhenTheTaskSchedulerQueuesItsTaskButThrowsAnError(CapturedOutput output) {
		List<Runnable> queued = new CopyOnWriteArrayList<>();
		Instance instance = new Instance("a");
		instance.start(InstantSource.system(), (attempt) -> {
			if (queued.isEmpty()) {
				queued.add(attempt);
				throw new OutOfMemoryError("unable to create native thread");
			}
			// Only one of the tasks of an attempt may take the job's lock.
			this.taskScheduler.execute(() -> {
				queued.get(0).run();
				attempt.run();
			});
		});
		instance.awaitRuns(2);
		assertThat(output).contains("Job 'job' cannot run", "unable to create native thread");
	}

	@Test
	void jobStillRunsAfterAnErrorWhileSchedulingIt() {
		Instance instance = new Instance("a");
		AtomicInteger readings = new AtomicInteger();
		// The clock is first read when this instance becomes the election leader, then
		// when that step is retried, and a third time when the timer is set.
		instance.start(() -> {
			int reading = readings.incrementAndGet();
			if (reading == 1 || reading == 3) {
				throw new OutOfMemoryError("of the test");
			}
			return InstantSource.system().instant();
		}, this.taskScheduler::execute);
		instance.awaitRuns(1);
	}

	@Test
	void stalledInstanceReportsItsJobAsOverdueAndGivesUpJobLeadershipUntilItRecovers(CapturedOutput output) {
		Instance stalled = new Instance("stalled");
		CompletableFuture<Void> blocked = new CompletableFuture<>();
		stalled.start(InstantSource.system(), (attempt) -> {
			blocked.complete(null);
			this.unblocked.join();
			this.taskScheduler.execute(attempt);
		});
		assertThat(blocked).succeedsWithin(LIMIT);
		Instance healthy = new Instance("healthy");
		healthy.start(InstantSource.system(), this.taskScheduler::execute);
		Duration overdue = stalled.jobs.overdue("job");
		await().until(() -> stalled.jobs.overdue("job").compareTo(overdue) > 0);
		assertThat(healthy.jobs.overdue("job")).isZero();
		// The first check may still find the response to a ping from before the stall.
		await().until(() -> {
			stalled.checks.take().run();
			return stalled.checks.isEmpty();
		});
		assertThat(output).contains(STALL_WARNING, "has not responded for 15 s");
		healthy.awaitRuns(2);
		this.unblocked.complete(null);
		await().until(() -> stalled.jobs.overdue("job").isZero());
		assertThat(healthy.locks.resign()).succeedsWithin(LIMIT);
		stalled.awaitRuns(1);
	}

	@Test
	void jobStaysOverdueWhileTheTaskSchedulerKeepsRejectingIt() {
		Instance instance = new Instance("a");
		List<Duration> overdue = new CopyOnWriteArrayList<>();
		instance.start(InstantSource.system(), (attempt) -> {
			overdue.add(instance.jobs.overdue("job"));
			throw new RejectedExecutionException("of the test");
		});
		await().atMost(LIMIT).until(() -> overdue.size() > 1);
		assertThat(overdue.get(1)).as("after the delay of one retry").isGreaterThanOrEqualTo(Duration.ofMillis(500));
	}

	@ParameterizedTest
	@ValueSource(strings = { "throws", "skips", "blocks" })
	void jobStillRunsAfterATaskDecoratorThrowsSkipsOrBlocksOnce(String fault) {
		Instance instance = new Instance("a").withShortDelays();
		AtomicInteger tasks = new AtomicInteger();
		instance.startWith(fault, () -> tasks.incrementAndGet() == 1);
		instance.awaitRuns(2);
	}

	@ParameterizedTest
	@CsvSource({ "throws, tenant lookup failed", "rejects, TaskRejectedException", "skips, accepted the task",
			"blocks, accepted the task" })
	void instanceThatCannotStartRunsResignsUntilItRecovers(String fault, String cause, CapturedOutput output) {
		Instance broken = new Instance("broken").withShortDelays();
		AtomicBoolean failing = new AtomicBoolean(true);
		broken.startWith(fault, failing::get);
		await().atMost(LIMIT).until(() -> !broken.jobs.overdue("job").isZero());
		Instance healthy = new Instance("healthy");
		healthy.start(InstantSource.system(), this.taskScheduler::execute);
		healthy.awaitRuns(2);
		assertThat(output).containsPattern("has not started it for 15 s.*resigns.*" + cause);
		assertThat(broken.jobs.overdue("job")).isPositive();
		failing.set(false);
		this.unblocked.complete(null);
		await().atMost(LIMIT).until(() -> broken.jobs.overdue("job").isZero());
		assertThat(broken.runs).hasValue(0);
		assertThat(healthy.locks.resign()).succeedsWithin(LIMIT);
		broken.awaitRuns(1);
	}

	@Test
	void instanceWarnsIfItCannotLookForASuccessorAfterAFailedRun(CapturedOutput output) {
		Instance instance = new Instance("a");
		instance.period = Duration.ofHours(1);
		AtomicBoolean failing = new AtomicBoolean();
		doAnswer((call) -> failing.get() ? CompletableFuture.failedFuture(new IllegalStateException("no response"))
				: this.cluster.query(call.getArgument(0), call.getArgument(1), call.getArgument(2)))
			.when(instance.client)
			.query(startsWith("list"), any(), any());
		instance.start(InstantSource.system(), this.taskScheduler::execute);
		instance.awaitRuns(1);
		failing.set(true);
		CompletableFuture<Boolean> resigns = CompletableFuture.completedFuture("job")
			.thenComposeAsync(instance.jobs.annotated::yieldAfterFailure, instance.jobs.loop);
		assertThat(resigns).succeedsWithin(LIMIT).isEqualTo(false);
		failing.set(false);
		assertThat(output).containsPattern("WARN .* this instance keeps its jobs .* no response");
	}

	@Test
	void watchdogDoesNotReportAResponsiveInstanceAsStalled(CapturedOutput output) throws InterruptedException {
		Instance instance = new Instance("a");
		instance.start(InstantSource.system(), this.taskScheduler::execute);
		for (int i = 0; i < 10; i++) {
			Runnable check = instance.checks.take();
			CompletableFuture.runAsync(check, instance.jobs.loop).join();
			assertThat(instance.checks).as("the next check").hasSize(1);
		}
		assertThat(output).doesNotContain(STALL_WARNING);
	}

	/**
	 * An instance with one job, whose watchdog performs a check only when the test runs
	 * it.
	 */
	private final class Instance {

		private final BlockingQueue<Runnable> checks = new LinkedBlockingQueue<>();

		private final AtomicInteger runs = new AtomicInteger();

		private final ClusterClient client = mock(ClusterClient.class, delegatesTo(JobLoopFailureTests.this.cluster));

		private final String id;

		private TicketLocks locks;

		private Jobs jobs;

		private Duration period = Duration.ofMillis(20);

		Instance(String id) {
			this.id = id;
			Scheduler scheduler = mock(Scheduler.class, delegatesTo(Scheduler.SYSTEM));
			doReturn(mock(Loop.class, (call) -> {
				this.checks.add(call.getArgument(0));
				return Loop.Task.DROPPED;
			})).when(scheduler).newLoop(eq("the job watchdog"), any());
			doReturn(scheduler).when(this.client).scheduler();
		}

		/**
		 * Shortens the delays between retries, but not the request timeouts.
		 */
		Instance withShortDelays() {
			Loop real = Scheduler.SYSTEM.newLoop("the jobs", Scheduler.SYSTEM.newPool("cluster-jobs", 1));
			Loop fast = mock(Loop.class, delegatesTo(real));
			doAnswer((call) -> {
				long nanos = call.getArgument(1);
				return real.schedule(call.getArgument(0), (nanos < LIMIT.toNanos() / 2) ? nanos / 40 : nanos);
			}).when(fast).schedule(any(), anyLong());
			Scheduler scheduler = this.client.scheduler();
			doReturn(fast).when(scheduler).newLoop(eq("the jobs"), any());
			return this;
		}

		void startWith(String fault, BooleanSupplier failing) {
			ThreadPoolTaskScheduler pool = JobLoopFailureTests.this.pool;
			pool.setTaskDecorator((task) -> !failing.getAsBoolean() ? task : switch (fault) {
				case "rejects" -> throw new RejectedExecutionException("of the test");
				case "throws" -> () -> {
					throw new IllegalStateException("tenant lookup failed");
				};
				case "blocks" -> JobLoopFailureTests.this.unblocked::join;
				default -> () -> {
				};
			});
			pool.setThreadFactory((worker) -> {
				Thread thread = new Thread(worker);
				// Awaitility would fail the test because of the decorator's exception.
				thread.setUncaughtExceptionHandler((failed, ex) -> {
				});
				return thread;
			});
			pool.initialize();
			addJob(InstantSource.system(), (attempt) -> attempt.ifSchedulerIsBusy((Runnable) pool
				.schedule(() -> attempt.run(this.runs::incrementAndGet), pool.getClock().instant())));
		}

		void start(InstantSource clock, Consumer<Runnable> dispatcher) {
			addJob(clock, (attempt) -> dispatcher.accept(() -> attempt.run(this.runs::incrementAndGet)));
		}

		private void addJob(InstantSource clock, Consumer<Attempt> dispatcher) {
			this.locks = new TicketLocks(this.client, () -> this.id, Duration.ofHours(1), LIMIT, (event) -> {
			});
			this.jobs = new Jobs(this.client, this.locks, () -> this.id, LIMIT, Duration.ofMinutes(15),
					Duration.ofMinutes(15), 8);
			JobLoopFailureTests.this.instances.add(this);
			this.locks.joinElections();
			this.jobs.add(
					List.of(new Job("job", new Schedule.FixedDelay(this.period, Duration.ZERO), clock, dispatcher, 1)));
		}

		void awaitRuns(int count) {
			await().atMost(LIMIT).until(() -> this.runs.get() >= count);
		}

	}

}
