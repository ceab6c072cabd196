package io.submarine.cluster.internal.integration.scheduling;

import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.internal.protocol.Registration;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskPolicy;
import io.submarine.cluster.internal.protocol.TaskSchedule;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.task.Handler;
import io.submarine.cluster.internal.task.Planner;
import io.submarine.cluster.internal.task.Run;
import io.submarine.cluster.internal.task.Schedules;
import io.submarine.cluster.internal.task.TaskEngine;
import io.submarine.cluster.job.ClusterScheduler;

import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.support.TaskUtils;

/**
 * Creates jobs that run on the application's task scheduler. Thread-safe.
 */
final class JobFactory {

	static final String NAME_RULE = "The name must consist of 1 to 200 characters other than slashes and control "
			+ "characters, and must not start or end with whitespace.";

	private static final Pattern NAME = Pattern.compile("(?U)(?!\\s)[^/\\p{Cc}\\p{Cs}]+(?<!\\s)");

	private static final int MAX_NAME_LENGTH = 200;

	private static final Logger logger = Loggers.get(ClusterScheduler.class);

	private static final int MAX_ANNOTATED_RUNS = 1_000;

	/** Shorter than the shortest cron period, so that no run is missed. */
	private static final Duration ANNOTATED_WAIT = Duration.ofMillis(500);

	/** Very short, because a waiting run holds up the other registered jobs. */
	private static final Duration REGISTERED_WAIT = Duration.ofMillis(10);

	private static final Duration IDLE_PERIOD = Duration.ofDays(1);

	private final TaskScheduler target;

	private final RunThreads threads;

	/** The number of runs in progress that the scheduler has not started. */
	private final AtomicInteger spareRuns = new AtomicInteger();

	@GuardedBy("this")
	private @Nullable Future<?> keepAlive;

	JobFactory(TaskScheduler target, RunThreads threads) {
		this.target = target;
		this.threads = threads;
	}

	static boolean isValidName(String name) {
		return name.length() <= MAX_NAME_LENGTH && NAME.matcher(name).matches();
	}

	private Clock clock() {
		return this.target.getClock();
	}

	/**
	 * Creates the handler of a job.
	 * @param registered whether the job is registered in code, so that it counts toward
	 * the limit on concurrent runs
	 */
	Handler create(TaskEngine engine, Definition job, boolean registered, Runnable work) {
		TaskEngine.Settings settings = engine.settings();
		Registration registration = Registration.newBuilder()
			.setKey(TaskKeys.job(settings.application() + "/" + job.name()))
			// A type cannot contain a control character, so no type has this name.
			.setQueue(settings.application() + (registered ? "\tregistered" : "\tannotated"))
			.setSchedule(job.schedule())
			.setNotBeforeMillis(Schedules.millis(job.initialDelay()))
			.setPolicy(TaskPolicy.newBuilder().setMaxCrashes(job.maxAttempts() - 1))
			.build();
		if (job.schedule().hasCron() && new Planner(job.schedule()).after(clock().millis()) == TaskKeys.NEVER) {
			logger.warn("Job '{}' will never run because no future date matches its schedule '{}'", job.name(),
					job.schedule().getCron());
		}
		return new Handler(registration, registered ? settings.maxConcurrentRuns() : MAX_ANNOTATED_RUNS, job.timeout(),
				this.threads.dispatcher((run) -> dispatch(run, work, registered ? registeredWait() : ANNOTATED_WAIT)));
	}

	/** Spares a backlog of jobs the wait for a scheduler that has just been too busy. */
	private Duration registeredWait() {
		return (this.spareRuns.get() > 0) ? Duration.ZERO : REGISTERED_WAIT;
	}

	/**
	 * Passes a run to the task scheduler, and executes it on the calling thread if the
	 * scheduler is busy. Otherwise, one hung task could block all jobs.
	 */
	private void dispatch(Run run, Runnable work, Duration wait) {
		// Wrap the work in a task without a qualifier. Spring would otherwise treat the
		// qualifier as the name of a scheduler bean and try to look it up.
		Runnable task = () -> run.execute(work);
		ScheduledFuture<?> queued = this.target.schedule(task, clock().instant());
		try {
			if (!run.awaitStart(wait)) {
				// The future of a thread pool is the queued task itself. Running it
				// applies the scheduler's TaskDecorator and ErrorHandler here too.
				runOnSpareThread((queued instanceof Runnable decorated) ? decorated
						: TaskUtils.decorateTaskWithErrorHandler(this.threads.decorate(task), null, true));
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	private void runOnSpareThread(Runnable task) {
		this.spareRuns.incrementAndGet();
		try {
			task.run();
		}
		finally {
			this.spareRuns.decrementAndGet();
		}
	}

	/**
	 * Schedules an empty periodic task so that the scheduler starts a thread, which keeps
	 * the JVM alive as it would for an ordinary scheduled task. The scheduler starts no
	 * thread until it receives a task, and jobs are submitted to it only when they are
	 * due.
	 */
	synchronized void keepJvmAlive() {
		if (this.keepAlive == null) {
			this.keepAlive = this.target.scheduleAtFixedRate(() -> {
			}, clock().instant().plus(IDLE_PERIOD), IDLE_PERIOD);
		}
	}

	synchronized void letJvmExit() {
		if (this.keepAlive != null) {
			this.keepAlive.cancel(false);
			this.keepAlive = null;
		}
	}

	/**
	 * The settings of a job.
	 *
	 * @param name the name without the application name
	 * @param schedule when the job is due
	 * @param initialDelay how long this instance starts no scheduled run
	 * @param maxAttempts how often one run may start if it is interrupted
	 * @param timeout the longest duration of a run, or null for no limit
	 */
	record Definition(String name, TaskSchedule schedule, Duration initialDelay, int maxAttempts,
			@Nullable Duration timeout) {

	}

}
