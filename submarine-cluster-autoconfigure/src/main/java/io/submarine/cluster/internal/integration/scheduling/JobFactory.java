package io.submarine.cluster.internal.integration.scheduling;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Function;

import io.submarine.cluster.internal.job.Attempt;
import io.submarine.cluster.internal.job.Job;
import io.submarine.cluster.internal.job.Schedule;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.job.ClusterScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.support.SimpleTriggerContext;
import org.springframework.scheduling.support.TaskUtils;

/**
 * Creates jobs that run on the application's task scheduler. Thread-safe.
 */
final class JobFactory {

	private static final Logger logger = Loggers.get(ClusterScheduler.class);

	private static final Instant EXAMPLE = Instant.parse("2020-01-01T00:00:00Z");

	private static final Duration IDLE_PERIOD = Duration.ofDays(1);

	private final TaskScheduler target;

	/**
	 * Guarded by "this".
	 */
	private @Nullable Future<?> keepAlive;

	JobFactory(TaskScheduler target) {
		this.target = target;
	}

	Clock clock() {
		return this.target.getClock();
	}

	Job create(String name, Schedule schedule, Runnable work, int maxAttempts) {
		return new Job(name, schedule, clock(), (attempt) -> dispatch(attempt, work), maxAttempts);
	}

	private void dispatch(Attempt attempt, Runnable work) {
		// Wrap the work in a task without a qualifier. Spring would otherwise treat the
		// qualifier as the name of a scheduler bean and try to look it up.
		Runnable task = () -> attempt.run(work);
		ScheduledFuture<?> queued = this.target.schedule(task, clock().instant());
		// The future of a thread pool is the queued task itself. Running that future
		// applies the scheduler's TaskDecorator and ErrorHandler on the spare thread too.
		attempt.ifSchedulerIsBusy((queued instanceof Runnable decorated) ? decorated
				: TaskUtils.decorateTaskWithErrorHandler(task, null, true));
	}

	/**
	 * Creates a cron schedule from a trigger. A trigger does not expose its time zone, so
	 * the schedule is computed by asking the trigger for the execution that follows a run
	 * that completed at a given time.
	 */
	Schedule cron(Object job, Trigger trigger, String expression) {
		Function<Instant, @Nullable Instant> after = (time) -> {
			SimpleTriggerContext context = new SimpleTriggerContext(clock());
			context.update(null, null, time);
			return trigger.nextExecution(context);
		};
		if (after.apply(clock().instant()) == null) {
			logger.warn("Job {} will never run because no future date matches its schedule '{}'", job, trigger);
		}
		// Include a sample execution time in the description, so that a change of time
		// zone is detected as a change of schedule.
		return new Schedule.Cron(expression + Schedule.SAMPLE + after.apply(EXAMPLE), after);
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

}
