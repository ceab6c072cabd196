package io.submarine.cluster.internal.task;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.RelayedRow;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskSchedule;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.RecoveringLoop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;

/**
 * Runs the jobs and tasks of this instance in one cluster. No requests are sent until a
 * handler is added. Thread-safe. No method blocks.
 */
public final class TaskEngine {

	/** A larger command could become too large with the worker's results. */
	private static final int MAX_CLAIMING_COMMAND_BYTES = 64 << 10;

	final TaskCalls calls;

	final WorkflowWatch workflows;

	final FailureLog failures;

	private final Settings settings;

	private final Loop loop;

	private final AtomicBoolean advancing = new AtomicBoolean();

	/**
	 * The keys of all task handlers that were ever added. Any thread may read this set.
	 */
	private final Set<TaskKey> handlers = ConcurrentHashMap.newKeySet();

	private final Runs runs;

	private final Registrar registrar;

	private final Worker worker;

	private final JobMonitor monitor;

	/**
	 * Creates an engine without handlers.
	 * @param self supplies the member ID of this instance
	 */
	public TaskEngine(ClusterClient client, Supplier<String> self, Settings settings) {
		this.settings = settings;
		this.calls = new TaskCalls(client, settings.timeout());
		Scheduler scheduler = client.scheduler();
		this.loop = new RecoveringLoop(scheduler.newLoop("the tasks", scheduler.newPool("cluster-tasks", 1)),
				this::changed);
		WorkerLease lease = new WorkerLease(this.calls, settings.leaseTtl(), this::leaseChanged);
		this.runs = new Runs(client, this.loop, settings.longRunThreshold(), this::changed);
		this.registrar = new Registrar(this.calls, this.loop, lease, this::changed);
		this.monitor = new JobMonitor(this.calls, this.loop, this.runs, settings.application(), settings.maxDelay());
		this.failures = this.runs.log;
		this.workflows = new WorkflowWatch(this.calls, this.loop);
		this.worker = new Worker(this.calls, this.loop, lease, this.registrar, this.runs, self, this.monitor,
				this.workflows::wake);
	}

	public Settings settings() {
		return this.settings;
	}

	public JobMonitor monitor() {
		return this.monitor;
	}

	/** Lets the registrar and the worker continue, once for many changes. */
	private void changed() {
		this.loop.scheduleOnce(this.advancing, () -> {
			this.registrar.advance();
			this.worker.wake();
		}, 0);
	}

	private void leaseChanged() {
		change(() -> this.runs.all().forEach((run) -> run.lock.review()));
	}

	private void change(Runnable step) {
		this.loop.execute(() -> {
			step.run();
			changed();
		});
	}

	/**
	 * Sends the edit of a task or the rows of an outbox. If the worker can start one of
	 * their tasks, the command also claims it, for which the caller waits briefly.
	 */
	public CompletableFuture<Reply> write(String what, Command command) {
		List<TaskEdit> edits = command.hasTaskEdit() ? List.of(command.getTaskEdit())
				: command.getRelay()
					.getRowsList()
					.stream()
					.map(RelayedRow::getOperation)
					.filter(Operation::hasTaskEdit)
					.map(Operation::getTaskEdit)
					.toList();
		Enqueue enqueue = (command.getSerializedSize() <= MAX_CLAIMING_COMMAND_BYTES) ? offer(edits) : null;
		CompletableFuture<Reply> sent = (enqueue != null) ? enqueue.send(this.calls, what, command)
				: this.calls.client().write(what, command, this.calls.timeout());
		var _ = sent.thenAccept((reply) -> {
			boolean applied = reply.hasTaskEdit() || reply.getRelay().getSettled() > 0;
			if (applied && !reply.hasClaim() && !edits.isEmpty()) {
				this.loop.execute(
						() -> edits.stream().flatMap(TaskKeys::awakenedBy).distinct().forEach(this.worker::stored));
			}
		});
		return sent;
	}

	/** Returns {@code null} if the edits store no task that has a handler here. */
	private @Nullable Enqueue offer(List<TaskEdit> edits) {
		Optional<Enqueue> enqueue = edits.stream()
			.filter(TaskKeys::stores)
			.flatMap(TaskKeys::awakenedBy)
			.filter(this.handlers::contains)
			.findFirst()
			.map(Enqueue::new);
		enqueue.ifPresent((call) -> this.loop.execute(() -> this.worker.offer(call)));
		return enqueue.orElse(null);
	}

	/** Limits the threads that types without a concurrency of their own share. */
	public void shareRuns(int count) {
		change(() -> this.runs.share(count));
	}

	/** Adds a handler, or replaces the handler with the same key. */
	public void add(Handler handler) {
		if (TaskKeys.isJob(handler.key())) {
			this.monitor.added(handler.key().getId(), handler.registration().getSchedule());
		}
		else {
			this.monitor.handlerAdded(handler.key().getType());
			this.handlers.add(handler.key());
		}
		change(() -> this.registrar.add(handler));
	}

	/** Leaves a handler's tasks to the other instances. Runs in progress continue. */
	public void withdraw(TaskKey handler) {
		this.monitor.removed(handler.getId(), false);
		change(() -> this.registrar.remove(handler));
	}

	/**
	 * Changes the schedule of an added job in the whole cluster.
	 * @param withRepetition whether to also replace the repetition that the job has
	 */
	public void reschedule(Handler job, boolean withRepetition) {
		this.monitor.rescheduled(job.key().getId(), job.registration().getSchedule());
		change(() -> this.registrar.reschedule(job, withRepetition));
	}

	/** Removes a job from the whole cluster, until it is rescheduled or added again. */
	public void remove(Handler job) {
		this.monitor.removed(job.key().getId(), true);
		change(() -> {
			this.registrar.remove(job.key());
			this.registrar.instruct(job.registration()
				.toBuilder()
				.setSchedule(TaskSchedule.newBuilder().setRemoved(true))
				.clearNotBeforeMillis()
				.build(), true);
		});
	}

	/**
	 * Returns a future that completes when the cluster knows the earlier changes of the
	 * handlers, when a request has failed, or after the timeout for a request.
	 */
	CompletableFuture<Void> flush() {
		CompletableFuture<Void> done = limited(new CompletableFuture<>());
		this.loop.execute(() -> {
			this.registrar.flush(done);
			this.registrar.advance();
		});
		return done;
	}

	private CompletableFuture<Void> limited(CompletableFuture<Void> future) {
		Loop.Task timer = this.loop.schedule(() -> future.complete(null), this.settings.timeout());
		var _ = future.thenRun(timer::cancel);
		return future;
	}

	/** Starts or resumes claiming tasks. */
	public void start() {
		this.monitor.start();
		change(() -> this.registrar.setActive(true));
	}

	/**
	 * Stops claiming tasks.
	 * @param shutdown whether the application is stopping, so that the runs in progress
	 * do not count as crashed if the process is killed
	 * @return a future that completes when the cluster has been told
	 */
	public CompletableFuture<?> stop(boolean shutdown) {
		Thread closing = Thread.currentThread();
		change(() -> {
			this.registrar.setActive(false);
			this.runs.isolation.giveBack();
			this.runs.all()
				.stream()
				.filter((run) -> shutdown && !run.causesShutdown(closing))
				.forEach(this.worker::announceShutdown);
		});
		return flush();
	}

	/**
	 * Returns a future that completes when the runs in progress have ended and reported
	 * their results. Call {@link #stop} first.
	 */
	public CompletableFuture<Void> runsEnded() {
		CompletableFuture<Void> done = new CompletableFuture<>();
		change(() -> this.worker.whenDrained(done));
		return done;
	}

	/**
	 * Interrupts the runs that a shutdown no longer waits for, and leaves them to other
	 * instances.
	 * @return a future that completes when the cluster has been told
	 */
	public CompletableFuture<?> abandonRuns() {
		Thread closing = Thread.currentThread();
		change(() -> this.runs.abandon(closing));
		return this.runs.all().isEmpty() ? CompletableFuture.completedFuture(true) : limited(runsEnded());
	}

	/**
	 * The settings of an engine.
	 *
	 * @param application the application name, which is the prefix of types and job names
	 * @param timeout the timeout for each request
	 * @param leaseTtl the time after which the runs of an unresponsive instance have
	 * crashed
	 * @param maxDelay how long before this instance could run a job a cron run may have
	 * been due and still be caught up
	 * @param longRunThreshold the duration after which a job is reported as long-running
	 * @param maxConcurrentRuns how many registered jobs can run at the same time
	 */
	public record Settings(String application, Duration timeout, Duration leaseTtl, Duration maxDelay,
			Duration longRunThreshold, int maxConcurrentRuns) {

		/** Adds the application's prefix to a name that has none. */
		public String qualify(String name) {
			return (name.isEmpty() || name.contains("/")) ? name : this.application + "/" + name;
		}

	}

}
