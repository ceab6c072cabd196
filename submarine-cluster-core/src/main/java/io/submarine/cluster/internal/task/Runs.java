package io.submarine.cluster.internal.task;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.lease.LeaseKeeper;
import io.submarine.cluster.internal.protocol.Outlook;
import io.submarine.cluster.internal.protocol.Recurrence;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskPolicy;
import io.submarine.cluster.internal.protocol.TaskResult;
import io.submarine.cluster.internal.protocol.Work;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.task.ClusterTasks;

/**
 * Starts the runs of this instance, enforces their timeouts, and collects their results.
 * Accessed only on the worker's loop, unless a method states otherwise.
 */
final class Runs {

	private static final Logger logger = Loggers.get(ClusterTasks.class);

	/** How long a run may wait for a thread. */
	private static final Duration START_LIMIT = Duration.ofSeconds(10);

	/** How long an instance that could not start a run leaves the work to others. */
	private static final Duration REST = Duration.ofSeconds(15);

	/** How long a revoked run keeps its claim while its thread does not return. */
	private static final Duration STOP_LIMIT = Duration.ofSeconds(5);

	final FailureLog log;

	final Results results;

	final Isolation isolation;

	private final ClusterClient client;

	private final Loop loop;

	private final Duration longRunThreshold;

	private final Runnable onChange;

	/** The runs by token. Any thread may read this map. */
	private final Map<Long, Run> active = new ConcurrentSkipListMap<>();

	private final Map<String, Slots> queues = new HashMap<>();

	private final LogLimiter recurring = new LogLimiter();

	private int sharedRuns = Integer.MAX_VALUE;

	private boolean resting;

	Runs(ClusterClient client, Loop loop, Duration longRunThreshold, Runnable onChange) {
		this.client = client;
		this.loop = loop;
		this.log = new FailureLog(loop);
		this.results = new Results(this.log);
		this.isolation = new Isolation(loop, onChange);
		this.longRunThreshold = longRunThreshold;
		this.onChange = onChange;
	}

	/** Returns the runs in progress. Can be called from any thread. */
	Collection<Run> all() {
		return this.active.values();
	}

	/** Returns whether the cluster must be told of a result or of a start. */
	boolean haveNews() {
		this.isolation.review(all());
		return !this.results.isEmpty() || !this.isolation.starting().isEmpty();
	}

	void share(int runs) {
		this.sharedRuns = runs;
	}

	/** Returns the number of free threads that types share. */
	int freeShared() {
		return Math.max(0, this.sharedRuns - this.queues.values().stream().mapToInt(Slots::sharedRuns).sum());
	}

	/**
	 * Returns how long the result of a short run should wait for the runs that have just
	 * started. Otherwise, the first result would take a commit of its own, and all other
	 * threads would be idle during that commit.
	 */
	long nanosToGatherResults() {
		if (this.results.stream().noneMatch((result) -> result.getDurationMillis() < Slots.SHORT_RUN.toMillis())) {
			return 0;
		}
		long now = this.loop.clock().nanoTime();
		return all().stream().mapToLong((run) -> run.claimedNanos + Slots.SHORT_RUN.toNanos() - now).max().orElse(0);
	}

	Work.Capacity.Builder capacity(Handler handler) {
		boolean closed = this.resting || (this.isolation.isQuiet() && !TaskKeys.isJob(handler.key()));
		return (closed ? Work.Capacity.newBuilder() : slots(handler.queue()).capacity(handler))
			.setQueue(handler.queue());
	}

	boolean hasFreeThread(Handler handler) {
		Work.Capacity.Builder capacity = capacity(handler);
		return capacity.getFree() > 0 || (capacity.getShared() > 0 && freeShared() > 0);
	}

	private Slots slots(String queue) {
		return this.queues.computeIfAbsent(queue, (absent) -> new Slots(this.loop, this::freeShared));
	}

	private Slots slots(Run run) {
		TaskKey key = run.task().getKey();
		return slots(TaskKeys.isJob(key) ? run.task().getRecurrence().getQueue() : key.getType());
	}

	/**
	 * Starts a claimed task as soon as its lock is certain.
	 * @param handler the handler, or null if this instance no longer wants the task
	 */
	void start(StoredTask task, @Nullable Handler handler, LeaseKeeper lease) {
		long token = task.getClaim().getToken();
		TaskPolicy policy = (handler != null) ? handler.registration().getPolicy() : TaskPolicy.getDefaultInstance();
		Run run = new Run(task, policy, new RunLock(this.client, lease, task.getKey(), token),
				this.loop.clock().nanoTime());
		if (this.active.putIfAbsent(token, run) != null) {
			return;
		}
		var _ = run.result.thenAccept((result) -> {
			long millis = TimeUnit.NANOSECONDS.toMillis(this.loop.clock().nanoTime() - run.claimedNanos);
			this.loop.execute(() -> ended(run, result, millis));
		});
		if (handler == null || task.getRunsCount() == 0 || task.getClaim().getRevoked()) {
			run.giveBack();
			return;
		}
		Exception failure = run.isJob() ? null : Verdicts.beforeStart(task, policy);
		if (failure != null) {
			run.skip(Failures.result(failure).setLast(true));
			return;
		}
		if (!run.isJob() && task.getCrashes() > 0 && isWorthLogging(task.getKey(), "crashed")) {
			logger.warn(
					"Repeating {}, whose worker has crashed, frozen or lost its connection. Consecutive crashes: {}",
					TaskKeys.describe(task.getKey()), task.getCrashes());
		}
		slots(run).take(run, handler, () -> this.isolation.admit(run, () -> dispatchWhenSettled(run, handler)));
	}

	private void dispatchWhenSettled(Run run, Handler handler) {
		var _ = run.lock.whenSettled().thenAccept(Callbacks.logged((held) -> {
			if (held) {
				dispatch(run, handler);
			}
			else {
				run.giveBack();
			}
		}));
	}

	/** Can be called from any thread. */
	private void dispatch(Run run, Handler handler) {
		unlessEnded(run, START_LIMIT,
				() -> notStarted(run, "no thread has started it within " + START_LIMIT.toSeconds() + " s"));
		Duration timeout = handler.timeout();
		if (timeout != null) {
			unlessEnded(run, timeout, () -> timedOut(run, timeout));
		}
		else {
			unlessEnded(run, this.longRunThreshold, () -> seemsToHang(run));
		}
		var _ = run.startFailure.thenApply(Throwable::toString)
			.thenAccept((why) -> this.loop.execute(() -> notStarted(run, why)));
		try {
			handler.dispatcher().accept(run);
		}
		catch (RuntimeException | Error ex) {
			run.cannotStart(ex);
		}
	}

	private void unlessEnded(Run run, Duration delay, Runnable step) {
		Loop.Task timer = this.loop.schedule(step, TimeUnit.NANOSECONDS.convert(delay));
		var _ = run.result.thenRun(timer::cancel);
	}

	private void notStarted(Run run, String why) {
		if (run.giveBack() && !this.resting) {
			logger.warn(
					"This instance cannot start {}, so it leaves all jobs and tasks to other instances for {} s. "
							+ "Check the TaskScheduler, its TaskDecorator and the limit on threads. Cause: {}",
					TaskKeys.describe(run.task().getKey()), REST.toSeconds(), why);
			this.resting = true;
			this.loop.schedule(() -> {
				this.resting = false;
				this.onChange.run();
			}, REST);
		}
	}

	private void seemsToHang(Run run) {
		logger.warn(
				"The run of {} has lasted more than {} s (submarine.cluster.jobs.long-run-threshold). If it is "
						+ "stuck, stop it in the console, and set a timeout with @JobOptions or @TaskHandler.",
				TaskKeys.describe(run.task().getKey()), this.longRunThreshold.toSeconds());
		if (TaskKeys.isJob(run.task().getKey())) {
			// Different jobs share the slots, and a long run must not stop the others.
			slots(run).release(run);
			this.onChange.run();
		}
	}

	private void timedOut(Run run, Duration timeout) {
		Exception reason = new TimeoutException("The run has exceeded its timeout of " + timeout.toMillis() + " ms");
		// The place where the run is stuck says more than the timer's own stack.
		reason.setStackTrace(run.stackTrace());
		if (!revoke(run, Failures.result(reason))) {
			return;
		}
		if (run.isJob()) {
			logger.warn("Interrupting {}. {}.", TaskKeys.describe(run.task().getKey()), reason.getMessage());
		}
		else {
			this.log.attempt(run.task(), Failures.result(reason), reason);
		}
	}

	/** Ends the runs that the cluster has revoked, or whose work has become useless. */
	void stop(Outlook outlook) {
		for (long token : outlook.getRevokedList()) {
			Run run = this.active.get(token);
			if (run != null && outlook.getCanceledList().contains(token)) {
				discard(run);
			}
			else if (run != null && revoke(run, Failures.result(Verdicts.stopped()).setLast(!run.isJob()))) {
				logger.warn("Interrupting {}. The run was stopped.", TaskKeys.describe(run.task().getKey()));
			}
		}
		for (TaskKey task : outlook.getSupersededList()) {
			all().stream()
				.filter((run) -> run.task().getKey().equals(task) && run.lock.wasLost())
				.forEach(this::discard);
		}
	}

	private void discard(Run run) {
		if (revoke(run, TaskResult.newBuilder().setKind(TaskResult.Kind.RETURNED))) {
			logger.debug("Interrupting {}, which was canceled or taken over", TaskKeys.describe(run.task().getKey()));
		}
	}

	private boolean revoke(Run run, TaskResult.Builder instead) {
		if (!run.revoke(instead)) {
			return false;
		}
		unlessEnded(run, STOP_LIMIT, () -> {
			if (run.abandon() && isWorthLogging(run.task().getKey(), "overlap")) {
				logger.warn("The run of {} has ignored the interrupt for {} s, so another run may overlap it{}",
						TaskKeys.describe(run.task().getKey()), STOP_LIMIT.toSeconds(),
						keepsSlot(run)
								? ". It uses a database connection, so it counts toward the handler's concurrency until it returns. Set a query timeout."
								: "");
			}
		});
		return true;
	}

	/** Limits a message to one per minute for each type, which can have many tasks. */
	boolean isWorthLogging(TaskKey task, String message) {
		return TaskKeys.isJob(task) || this.recurring.atMostEvery(Duration.ofMinutes(1), this.loop.clock().nanoTime(),
				List.of(task.getType(), message));
	}

	/** Interrupts all runs, because the shutdown no longer waits for them. */
	void abandon(Thread closing) {
		for (Run run : all()) {
			TaskResult.Kind kind = run.causesShutdown(closing) ? TaskResult.Kind.CRASHED : TaskResult.Kind.SHUT_DOWN;
			if (run.revoke(TaskResult.newBuilder().setKind(kind))) {
				logger.warn(
						"Interrupting {}, because it has not finished within the shutdown timeout "
								+ "(spring.lifecycle.timeout-per-shutdown-phase)",
						TaskKeys.describe(run.task().getKey()));
			}
			// The claim must end before the client stops, so the thread gets little time.
			unlessEnded(run, Duration.ofSeconds(1), run::abandon);
		}
	}

	/**
	 * An abandoned run keeps its slot while it has a connection, because each retry would
	 * otherwise take another one.
	 */
	private static boolean keepsSlot(Run run) {
		return !run.isJob() && run.usesConnection();
	}

	private void releaseSlot(Run run) {
		if (!keepsSlot(run)) {
			slots(run).release(run);
			return;
		}
		var _ = run.left.thenRun(() -> this.loop.execute(() -> {
			slots(run).release(run);
			this.onChange.run();
		}));
	}

	private void ended(Run run, TaskResult.Builder result, long millis) {
		this.active.remove(run.lock.token());
		this.isolation.ended(run);
		releaseSlot(run);
		this.results.add(run, result, millis);
		Recurrence recurrence = run.task().getRecurrence();
		if (recurrence.getSchedule().hasCron() && result.getKind() != TaskResult.Kind.RETURNED
				&& recurrence.getNextMillis() <= run.task().getRuns(0).getStartedMillis() + millis
				&& isWorthLogging(result.getKey(), "skipped")) {
			logger.info(
					"Skipping the run of {} that was scheduled for {}, because the previous run was still in progress",
					TaskKeys.describe(result.getKey()), Instant.ofEpochMilli(recurrence.getNextMillis()));
		}
		this.onChange.run();
	}

}
