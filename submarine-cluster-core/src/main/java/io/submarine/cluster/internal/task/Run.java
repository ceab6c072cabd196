package io.submarine.cluster.internal.task;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskPolicy;
import io.submarine.cluster.internal.protocol.TaskResult;
import io.submarine.cluster.internal.support.caller.CallingThread;
import io.submarine.cluster.internal.support.concurrent.CallScope;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.TaskContext;

/**
 * One execution of a claimed task on this instance. Thread-safe.
 */
public final class Run implements TaskContext {

	final RunLock lock;

	final long claimedNanos;

	/** The policy of the handler, which applies even if the handler is withdrawn. */
	final TaskPolicy policy;

	final FollowUps followUps;

	/** Completes with what the worker must report. */
	final CompletableFuture<TaskResult.Builder> result = new CompletableFuture<>();

	/**
	 * Completes if the dispatcher or its thread has failed before the run has started.
	 */
	final CompletableFuture<Throwable> startFailure = new CompletableFuture<>();

	/** Completes when the run's thread has left the handler, even after the result. */
	final CompletableFuture<Void> left = new CompletableFuture<>();

	private final StoredTask task;

	private final CountDownLatch taken = new CountDownLatch(1);

	@GuardedBy("this")
	private @Nullable Thread thread;

	/** The result that replaces the method's own, because the run was revoked. */
	@GuardedBy("this")
	private TaskResult.@Nullable Builder revocation;

	private volatile @Nullable Workflows workflows;

	Run(StoredTask task, TaskPolicy policy, RunLock lock, long claimedNanos) {
		this.policy = policy;
		this.followUps = new FollowUps(task);
		this.task = task;
		this.lock = lock;
		this.claimedNanos = claimedNanos;
	}

	/** Returns the task as it was claimed, with its data and headers. */
	public StoredTask task() {
		return this.task;
	}

	@Override
	public String id() {
		return this.task.getKey().getId();
	}

	@Override
	public Instant planned() {
		return Instant.ofEpochMilli(this.task.getRuns(0).getPlannedMillis());
	}

	@Override
	public int attempt() {
		return this.task.getRuns(0).getAttempt();
	}

	@Override
	public ClusterLock lock() {
		return this.lock;
	}

	@Override
	public @Nullable String workflowId() {
		return this.task.hasPart() ? this.task.getPart().getWorkflow().getId() : null;
	}

	@Override
	public void add(Task added) {
		if (!TaskKeys.isStep(this.task) || this.result.isDone()) {
			throw new IllegalStateException(("The %s cannot be added, because %s is not a running task of a workflow. "
					+ "Call ClusterTasks.enqueue instead.")
				.formatted(added, TaskKeys.describe(this.task.getKey())));
		}
		this.followUps.add(workflows().encode(this.task.getPart().getWorkflow(), added));
	}

	@Override
	public <T> Map<String, T> results(String type, Class<T> resultType) {
		if (!this.task.hasPart()) {
			throw new IllegalStateException("There are no results, because %s is not part of a workflow."
				.formatted(TaskKeys.describe(this.task.getKey())));
		}
		return workflows().results(this.task.getPart().getWorkflow(), type, resultType);
	}

	private Workflows workflows() {
		return Objects.requireNonNull(this.workflows);
	}

	void attach(Workflows access) {
		this.workflows = access;
	}

	boolean isJob() {
		return TaskKeys.isJob(this.task.getKey());
	}

	/**
	 * Returns whether all workers have handed the task back, so that a release has
	 * removed the fields that this instance does not know.
	 */
	public boolean ignoresUnknownFields() {
		return this.task.getHandedBack().getTolerantList().contains(this.lock.worker());
	}

	/**
	 * Executes the run on the calling thread, unless another thread has started it or the
	 * worker has given it up.
	 * @param work the handler's code. Any exception that it throws is rethrown
	 */
	public void execute(Runnable work) {
		if (!begin(Thread.currentThread())) {
			return;
		}
		CallingThread.withTask(this, this.lock).run(() -> {
			try {
				CallScope.run(work);
				end(null);
			}
			catch (Throwable ex) {
				end(ex);
				throw ex;
			}
		});
	}

	/**
	 * Waits for a thread to take the run, and returns whether no thread is needed now.
	 */
	public boolean awaitStart(Duration limit) throws InterruptedException {
		return this.taken.await(limit.toNanos(), TimeUnit.NANOSECONDS);
	}

	/**
	 * Reports a failure that has prevented the run from starting, so that the worker
	 * leaves the task to other instances.
	 * @return false if a thread has taken the run, so that the failure is not reported
	 */
	public boolean cannotStart(Throwable failure) {
		return this.taken.getCount() > 0 && this.startFailure.complete(failure);
	}

	/**
	 * Takes the run. If this method returns true, the caller must call {@link #end}.
	 * @param runner the thread to interrupt if the run is revoked
	 */
	public synchronized boolean begin(@Nullable Thread runner) {
		if (this.taken.getCount() == 0) {
			return false;
		}
		this.thread = runner;
		this.taken.countDown();
		return true;
	}

	/** Returns what the method's exception means, or null if the run was revoked. */
	TaskResult.@Nullable Builder classify(Throwable failure) {
		synchronized (this) {
			if (this.revocation != null) {
				return null;
			}
		}
		TaskResult.Builder own = isJob() ? Failures.result(failure) : Verdicts.of(failure, this.followUps.refusal());
		// The loss of the lock rolls back the run's transaction, so such a failure is an
		// interruption. A job that is not repeated keeps the more informative failure.
		if (this.lock.wasLost() && (!isJob() || this.task.getClaim().getPolicy().getMaxCrashes() > 0)) {
			own.setKind(TaskResult.Kind.CRASHED);
		}
		return own;
	}

	public void end(@Nullable Throwable failure) {
		TaskResult.Builder own = (failure != null) ? classify(failure) : this.followUps.success();
		synchronized (this) {
			if (this.revocation != null) {
				own = this.revocation;
				// The interrupt must not reach whatever the thread does next.
				if (this.thread != null) {
					Thread.interrupted();
				}
			}
			this.thread = null;
		}
		this.lock.end(false);
		this.result.complete(Objects.requireNonNull(own));
		this.left.complete(null);
	}

	/** Gives the claim back unless a thread has taken the run. */
	boolean giveBack() {
		return skip(TaskResult.newBuilder().setKind(TaskResult.Kind.RETURNED));
	}

	/** Ends the run with the given result unless a thread has taken it. */
	boolean skip(TaskResult.Builder instead) {
		if (!begin(null)) {
			return false;
		}
		this.lock.end(true);
		return this.result.complete(instead);
	}

	/**
	 * Revokes the lock and interrupts the thread. The method's own result is then
	 * ignored, because an interrupted method can return without having done its work.
	 * @return whether the run is still in progress and was not revoked before
	 */
	boolean revoke(TaskResult.Builder instead) {
		if (giveBack()) {
			return false;
		}
		synchronized (this) {
			if (this.revocation != null || this.result.isDone()) {
				return false;
			}
			this.revocation = instead;
			this.lock.end(true);
			if (this.thread != null && !this.thread.equals(Thread.currentThread())) {
				this.thread.interrupt();
			}
		}
		return true;
	}

	/** Stops waiting for the thread of a revoked run. */
	synchronized boolean abandon() {
		return this.revocation != null && this.result.complete(this.revocation);
	}

	/** Returns what the run's thread is doing. */
	synchronized StackTraceElement[] stackTrace() {
		return (this.thread != null) ? this.thread.getStackTrace() : new StackTraceElement[0];
	}

	/** Returns whether the run's thread is in a database call or in a transaction. */
	boolean usesConnection() {
		return Stream.of(stackTrace())
			.map(StackTraceElement::getClassName)
			.anyMatch((name) -> name.contains(".jdbc.") || name.startsWith("org.springframework.transaction."));
	}

	/**
	 * Returns whether this run is stopping the application.
	 * @param closing the thread that closes the application context
	 */
	synchronized boolean causesShutdown(Thread closing) {
		return this.thread != null && (this.thread.equals(closing) || Stream.of(stackTrace())
			.anyMatch((frame) -> frame.getClassName().equals(Runtime.class.getName())
					&& frame.getMethodName().equals("exit")));
	}

	/** The part of a {@link TaskContext} that needs the application's serializer. */
	interface Workflows {

		TaskEdit encode(TaskKey workflow, Task task);

		<T> Map<String, T> results(TaskKey workflow, String type, Class<T> resultType);

	}

}
