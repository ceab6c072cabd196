package io.submarine.cluster.internal.job;

import java.lang.reflect.UndeclaredThrowableException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.submarine.cluster.internal.job.JobStore.Stored;
import io.submarine.cluster.internal.lock.ThreadLocks;
import io.submarine.cluster.internal.support.caller.CallingThread;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.job.JobRun;
import io.submarine.cluster.job.JobRun.Outcome;
import io.submarine.cluster.lock.ClusterLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One attempt to run a job that appears to be due. The attempt acquires the job's lock
 * and checks the stored record before it runs the job. The package documentation
 * describes the steps.
 */
public final class Attempt {

	private static final Logger logger = Loggers.get(Jobs.class);

	private static final String LOCKS = "jobs/";

	private static final int MAX_MESSAGE_LENGTH = 500;

	/**
	 * Limits the search for a root cause, because causes can form a cycle.
	 */
	private static final int MAX_CAUSES = 32;

	/**
	 * How many interruptions by a shutdown do not count toward the limit of attempts. A
	 * rolling update of three instances can interrupt a run three times.
	 */
	private static final int MAX_SHUTDOWNS = 2;

	/**
	 * Completes with the job's stored record after the lock has been released.
	 */
	final CompletableFuture<Stored> finished = new CompletableFuture<>();

	final Dispatch dispatch;

	private final Jobs jobs;

	private final JobGroup group;

	private final Job job;

	private final JobStore store;

	private final JobPlanner planner;

	private final JobProgress progress;

	private final CompletableFuture<Optional<Start>> started = new CompletableFuture<>();

	private final CompletableFuture<Result> ended = new CompletableFuture<>();

	private volatile @Nullable Thread thread;

	/**
	 * Whether the run itself has stopped the application. Accessed only on the loop.
	 */
	private boolean causedShutdown;

	Attempt(Jobs jobs, JobGroup group, Job job, JobStore store, JobPlanner planner, JobProgress progress) {
		this.jobs = jobs;
		this.group = group;
		this.job = job;
		this.store = store;
		this.planner = planner;
		this.progress = progress;
		this.dispatch = new Dispatch(jobs, group, job, planner, progress, () -> job.dispatcher().accept(this));
		var unused = this.finished.whenComplete((stored, failure) -> this.started.complete(Optional.empty()));
	}

	/**
	 * Runs a task on a spare thread if the task scheduler does not start this attempt
	 * soon. Otherwise, one hung task could block all jobs of the cluster.
	 * @param task the task that calls {@link #run}. Only the first call of that method
	 * has an effect.
	 */
	public void ifSchedulerIsBusy(Runnable task) {
		this.dispatch.ifSchedulerIsBusy(task);
	}

	/**
	 * Runs the job on the calling thread if the job is due and its lock is free. Blocks
	 * while the cluster is queried to check both conditions.
	 * @param work the job's code. Any exception that it throws is rethrown.
	 */
	public void run(Runnable work) {
		Start start = begin().join().orElse(null);
		if (start == null) {
			return;
		}
		this.thread = Thread.currentThread();
		AutoCloseable outer = CallingThread.setLock(start.lock());
		try {
			work.run();
			end(null);
		}
		catch (Throwable ex) {
			end(ex);
			throw ex;
		}
		finally {
			CallingThread.setLock(outer);
		}
	}

	/**
	 * Tries to acquire the job's lock and to record the start of a run. The returned
	 * future never fails, and is empty if the job must not run. If it contains a
	 * {@link Start}, the caller must run the job and then call {@link #end}.
	 */
	CompletableFuture<Optional<Start>> begin() {
		if (!this.dispatch.claim()) {
			return CompletableFuture.completedFuture(Optional.empty());
		}
		this.jobs.loop.execute(() -> {
			if (!this.planner.isLeader()) {
				this.finished.cancel(false);
				return;
			}
			this.jobs.inFlight(this);

			var unused = this.jobs.locks
				.withLock(LOCKS + this.job.name(), Duration.ZERO, this.jobs.loop,
						(lock) -> this.store.read()
							.thenComposeAsync((stored) -> storeStart(stored, lock), this.jobs.loop))
				.whenComplete(Callbacks.completing(this.finished));
		});
		return this.started;
	}

	/**
	 * Cancels this attempt unless a thread has claimed it. If the task scheduler starts
	 * it later, it does nothing.
	 */
	void cancel() {
		if (this.dispatch.claim()) {
			this.finished.cancel(false);
		}
	}

	/**
	 * Leaves a repeatable run to another instance, because the shutdown no longer waits
	 * for it. The run's result is ignored, because the shutdown can make the run fail, or
	 * return without having done its work.
	 * @param closing the thread that is stopping the application context
	 * @return whether the run was abandoned
	 */
	boolean abandon(Thread closing) {
		Thread running = this.thread;
		this.causedShutdown = closing.equals(running)
				|| (running != null && Stream.of(running.getStackTrace()).anyMatch(Attempt::exitsTheJvm));
		return this.job.maxAttempts() > 1 && this.started.isDone()
				&& this.ended.complete(new Result(Outcome.INTERRUPTED, null, null));
	}

	private static boolean exitsTheJvm(StackTraceElement frame) {
		return frame.getClassName().equals(Runtime.class.getName()) && frame.getMethodName().equals("exit");
	}

	void end(@Nullable Throwable failure) {
		// Spring wraps the checked exceptions of a scheduled method.
		Throwable thrown = (failure instanceof UndeclaredThrowableException && failure.getCause() != null)
				? failure.getCause() : failure;
		this.ended.complete((thrown != null) ? new Result(Outcome.FAILED, thrown.getClass().getName(), message(thrown))
				: new Result(Outcome.SUCCEEDED, null, null));
	}

	private static @Nullable String message(Throwable thrown) {
		try {
			String message = withRootCause(thrown);
			// Encoding replaces unpaired surrogates, which the truncation can produce.
			return (message != null)
					? new String(truncate(message, MAX_MESSAGE_LENGTH).getBytes(StandardCharsets.UTF_8),
							StandardCharsets.UTF_8)
					: null;
		}
		catch (RuntimeException | Error ex) {
			// getMessage is application code, and must not prevent the release of the
			// lock.
			return null;
		}
	}

	/**
	 * Appends the root cause to the message of an exception, unless the stored part of
	 * the message already contains that cause.
	 */
	private static @Nullable String withRootCause(Throwable thrown) {
		String message = thrown.getMessage();
		Throwable root = null;
		Throwable next = thrown.getCause();
		for (int i = 0; next != null && i < MAX_CAUSES; i++) {
			root = next;
			next = next.getCause();
		}
		if (root == null) {
			return message;
		}
		String cause = "Caused by: " + root;
		if (message == null) {
			return cause;
		}
		if (truncate(message, MAX_MESSAGE_LENGTH).contains(root.toString())) {
			return message;
		}
		String suffix = truncate(" | " + cause,
				Math.max(MAX_MESSAGE_LENGTH / 2, MAX_MESSAGE_LENGTH - message.length()));
		return truncate(message, MAX_MESSAGE_LENGTH - suffix.length()) + suffix;
	}

	private static String truncate(String text, int length) {
		return text.substring(0, Math.min(text.length(), length));
	}

	private CompletableFuture<Stored> storeStart(Stored stored, ClusterLock lock) {
		if (stored.record() == null || !this.planner.isLeader()) {
			return CompletableFuture.completedFuture(stored);
		}
		Instant now = this.planner.now();
		JobRecord next = this.planner.plan(stored, now, this.jobs.self.get(), lock.token());
		if (next.equals(stored.record())) {
			return CompletableFuture.completedFuture(stored);
		}
		return this.store.replace(stored, next, now, lock.key(), lock::isHeld).thenComposeAsync((written) -> {
			// Compare only the run, because an operator may already have changed the
			// record again.
			boolean recorded = next.isRunning() && written.isRunning(Objects.requireNonNull(next.run()));
			return recorded
					? afterDoubt(lock,
							() -> lock.isHeld() ? runAndStoreEnd(stored, written, next, lock)
									: CompletableFuture.completedFuture(written))
					: CompletableFuture.completedFuture(written);
		}, this.jobs.loop);
	}

	/**
	 * Runs a step on the loop as soon as the lock is either held or lost.
	 */
	private CompletableFuture<Stored> afterDoubt(ClusterLock lock, Supplier<CompletableFuture<Stored>> step) {
		return (lock.isHeld() || ThreadLocks.wasLost(lock)) ? step.get()
				: ThreadLocks.whenSettled(lock).thenComposeAsync((held) -> step.get(), this.jobs.loop);
	}

	private CompletableFuture<Stored> runAndStoreEnd(Stored before, Stored written, JobRecord record,
			ClusterLock lock) {
		JobRun run = Objects.requireNonNull(record.run());
		this.planner.started(Objects.requireNonNull(before.record()), record);
		this.progress.started(lock, record.next());
		this.started.complete(Optional.of(new Start(run, lock)));
		return this.ended.thenComposeAsync((result) -> {
			this.progress.ended();
			if (result.outcome() == Outcome.INTERRUPTED) {
				return storeShutdown(written, record, lock);
			}
			Instant now = this.planner.now();
			if (result.outcome() == Outcome.FAILED && this.planner.hasAttemptsLeft(record)) {
				// The loss of the lock rolls back the run's transaction. Without a
				// recorded end, the run is treated as interrupted and is repeated.
				return afterDoubt(lock, () -> ThreadLocks.wasLost(lock) ? CompletableFuture.completedFuture(written)
						: storeResult(written, record, result, now, lock));
			}
			return storeResult(written, record, result, now, lock);
		}, this.jobs.loop);
	}

	private CompletableFuture<Stored> storeResult(Stored written, JobRecord record, Result result, Instant now,
			ClusterLock lock) {
		JobRun run = Objects.requireNonNull(record.run());
		this.planner.completed(run);
		JobRecord last = this.planner.coverRun(record, now)
			.endRun(now, result.outcome(), result.failure(), result.message())
			.following(this.job.schedule());
		return storeEnd(written, run, last, now, lock).whenComplete((stored, failure) -> {
			JobRun found = (failure == null) ? stored.run() : null;
			if (found == null || found.token() != run.token() || found.outcome() != result.outcome()) {
				logger.warn(
						"Job '{}' finished its run scheduled for {}, but the result could not be recorded, so "
								+ "the run may be reported as interrupted. Cause: {}",
						record.name(), run.planned(), (failure != null) ? Callbacks.unwrap(failure).getMessage()
								: "another instance has taken over the job in the meantime");
			}
		})
			.thenCompose((stored) -> last.failsOnOneInstance()
					? this.group.yieldAfterFailure(record.name()).thenApply((yielded) -> stored)
					: CompletableFuture.completedFuture(stored));
	}

	private CompletableFuture<Stored> storeShutdown(Stored written, JobRecord record, ClusterLock lock) {
		JobRun run = Objects.requireNonNull(record.run());
		ThreadLocks.revoke(lock);
		logger.warn(
				"Job '{}' has not finished its run scheduled for {} within the shutdown timeout (spring.lifecycle.timeout-per-shutdown-phase). "
						+ "This instance releases the job's lock, so the run counts as interrupted.",
				record.name(), run.planned());
		return (record.shutdowns() >= MAX_SHUTDOWNS || this.causedShutdown) ? CompletableFuture.completedFuture(written)
				: storeEnd(written, run, record.withShutdowns(record.shutdowns() + 1), this.planner.now(), lock);
	}

	/**
	 * Stores the end of a run for as long as the record shows that run as in progress.
	 * Preserves the instructions that operators have given during the run.
	 */
	private CompletableFuture<Stored> storeEnd(Stored current, JobRun run, JobRecord last, Instant now,
			ClusterLock lock) {
		JobRecord record = current.record();
		if (record == null || !record.isRunning(run) || (last.isRunning() && record.shutdowns() == last.shutdowns())) {
			return CompletableFuture.completedFuture(current);
		}
		return this.store
			.replace(current, last.with(record.control()), now, null, () -> !ThreadLocks.wasLost(lock),
					ThreadLocks.MAX_DOUBT)
			.thenComposeAsync((stored) -> storeEnd(stored, run, last, now, lock), this.jobs.loop);
	}

	private record Result(Outcome outcome, @Nullable String failure, @Nullable String message) {
	}

	/**
	 * Permission to run the job, with the recorded run and the lock that is held during
	 * the run.
	 */
	record Start(JobRun run, ClusterLock lock) {
	}

}
