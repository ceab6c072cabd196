package io.submarine.cluster.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import org.slf4j.Logger;

/**
 * Limits the attempts of one {@link JobGroup} that are in progress at the same time. The
 * other attempts wait here in the order of their due times, so they occupy neither a
 * thread nor a place in the queue of the application's task scheduler. Accessed only on
 * the {@link Jobs} loop.
 */
final class RunQueue {

	private static final Logger logger = Loggers.get(Jobs.class);

	/**
	 * A longer wait is reported. The console shows the job as overdue after the same
	 * time.
	 */
	private static final Duration LONG_WAIT = Duration.ofMinutes(1);

	private final Jobs jobs;

	private final int limit;

	private final Queue<Waiting> waiting = new PriorityQueue<>();

	private final Set<Attempt> active = new HashSet<>();

	private boolean congested;

	private final LogLimiter longWaitWarning = new LogLimiter();

	RunQueue(Jobs jobs, int limit) {
		this.jobs = jobs;
		this.limit = limit;
	}

	/**
	 * Returns whether an attempt has had to wait since the last moment without any
	 * attempts.
	 */
	boolean isCongested() {
		return this.congested;
	}

	void add(String job, Instant due, Attempt attempt) {
		this.waiting.add(new Waiting(job, due, attempt, this.jobs.loop.clock().nanoTime()));
		advance();
	}

	private void advance() {
		while (this.active.size() < this.limit && !this.waiting.isEmpty()) {
			Waiting next = this.waiting.remove();
			if (!next.attempt.finished.isDone()) {
				reportLongWait(next);
				start(next.attempt);
			}
		}
		this.congested = !this.waiting.isEmpty() || (this.congested && !this.active.isEmpty());
	}

	private void start(Attempt attempt) {
		// A run that seems to hang gives up its place, so that it cannot stop other jobs.
		Loop.Task hung = this.jobs.loop.schedule(() -> release(attempt),
				TimeUnit.NANOSECONDS.convert(this.jobs.longRunThreshold()));
		var unused = attempt.finished.whenComplete((stored, failure) -> this.jobs.loop.execute(() -> {
			hung.cancel();
			release(attempt);
		}));
		this.active.add(attempt);
		attempt.dispatch.start();
	}

	private void release(Attempt attempt) {
		this.active.remove(attempt);
		advance();
	}

	private void reportLongWait(Waiting next) {
		Duration waited = Duration.ofNanos(this.jobs.loop.clock().nanoTime() - next.since);
		if (waited.compareTo(LONG_WAIT) > 0 && this.longWaitWarning.once()) {
			logger.warn("Job '{}' starts {} s late, because at most {} registered jobs run at the same time "
					+ "(submarine.cluster.jobs.max-concurrent-runs). Spread the schedules of your jobs, or increase that "
					+ "limit together with the size of your connection pool. This warning is logged only once.",
					next.job, waited.toSeconds(), this.limit);
		}
	}

	private record Waiting(String job, Instant due, Attempt attempt, long since) implements Comparable<Waiting> {

		@Override
		public int compareTo(Waiting other) {
			return this.due.equals(other.due) ? this.job.compareTo(other.job) : this.due.compareTo(other.due);
		}

	}

}
