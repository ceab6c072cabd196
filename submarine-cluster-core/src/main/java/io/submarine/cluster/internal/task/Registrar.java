package io.submarine.cluster.internal.task;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Recurrence;
import io.submarine.cluster.internal.protocol.Register;
import io.submarine.cluster.internal.protocol.Registration;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskSelection;
import io.submarine.cluster.internal.protocol.TaskView;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.task.ClusterTasks;

/**
 * Keeps the cluster's registrations in line with the handlers of this instance, and sends
 * reschedulings and removals in order. Accessed only on the worker's loop.
 */
final class Registrar {

	private static final Logger logger = Loggers.get(ClusterTasks.class);

	private static final int BATCH = 200;

	private static final Duration WARNING_INTERVAL = Duration.ofMinutes(5);

	private final TaskCalls calls;

	private final Loop loop;

	private final WorkerLease lease;

	private final Runnable onChange;

	private final Map<TaskKey, Local> handlers = new TreeMap<>(TaskKeys.ORDER);

	/** A handler of each queue that this instance has ever had a handler for. */
	private final Map<String, Handler> queues = new TreeMap<>();

	/** The handlers whose registration must be sent or dropped. */
	private final Set<TaskKey> changed = new TreeSet<>(TaskKeys.ORDER);

	private final Map<TaskKey, Instruction> instructions = new TreeMap<>(TaskKeys.ORDER);

	private final List<CompletableFuture<Void>> flushes = new ArrayList<>();

	private final LogLimiter warning = new LogLimiter();

	private boolean active;

	private long activeSinceNanos;

	/** The lease under which the handlers are registered, or 0. */
	private long worker;

	private boolean migrationDue;

	private boolean busy;

	Registrar(TaskCalls calls, Loop loop, WorkerLease lease, Runnable onChange) {
		this.calls = calls;
		this.loop = loop;
		this.lease = lease;
		this.onChange = onChange;
	}

	/** Returns whether this instance is willing to run any task. */
	boolean isWorking() {
		return this.active && !this.handlers.isEmpty();
	}

	Collection<Handler> queues() {
		return this.queues.values();
	}

	/** Notes a claim, so that a job that runs once stays done under a new lease. */
	void claimed(StoredTask task) {
		Recurrence recurrence = task.getRecurrence();
		Local local = this.handlers.get(task.getKey());
		if (recurrence.getSchedule().hasOnce() && recurrence.getLastWorker() == task.getClaim().getWorker()
				&& local != null) {
			local.hasRunOnce = true;
		}
	}

	@Nullable Handler handler(TaskKey task) {
		Local local = this.active ? this.handlers.get(TaskKeys.handlerOf(task)) : null;
		return (local != null) ? local.handler : null;
	}

	/** Returns since when this instance has been able to run a task. */
	long ableSinceNanos(TaskKey task) {
		Local local = this.handlers.get(TaskKeys.handlerOf(task));
		long now = this.calls.nanoTime();
		return now - Math.min((local != null) ? now - local.addedNanos : 0,
				Math.min(now - this.activeSinceNanos, now - this.lease.trustedSinceNanos()));
	}

	void setActive(boolean wanted) {
		if (wanted != this.active) {
			this.active = wanted;
			this.activeSinceNanos = this.calls.nanoTime();
			this.changed.addAll(this.handlers.keySet());
		}
	}

	void add(Handler handler) {
		this.handlers.put(handler.key(), new Local(handler, this.calls.nanoTime()));
		this.queues.put(handler.queue(), handler);
		this.instructions.remove(handler.key());
		this.changed.add(handler.key());
	}

	void remove(TaskKey key) {
		this.handlers.remove(key);
		this.changed.add(key);
	}

	/** Gives a job another schedule, on this instance and in the whole cluster. */
	void reschedule(Handler handler, boolean withPolicy) {
		Local local = this.handlers.get(handler.key());
		boolean differs = local != null && !local.handler.registration().equals(handler.registration());
		if (local != null && differs) {
			Local next = new Local(handler, this.calls.nanoTime());
			next.stamp = local.stamp;
			this.handlers.put(handler.key(), next);
			this.changed.add(handler.key());
		}
		// An instruction that is still waiting may have changed the policy.
		Instruction earlier = this.instructions.get(handler.key());
		boolean keepsPolicy = !withPolicy && (earlier == null || !earlier.override.hasPolicy());
		instruct(keepsPolicy ? handler.registration().toBuilder().clearPolicy().build() : handler.registration(),
				differs);
	}

	/**
	 * Sends an override.
	 * @param always whether to send it even if the job already has that schedule
	 */
	void instruct(Registration override, boolean always) {
		Instruction earlier = this.instructions.get(override.getKey());
		this.instructions.put(override.getKey(),
				new Instruction(override, always || (earlier != null && earlier.always)));
	}

	/** Completes the future when all changes have been sent, or a request has failed. */
	void flush(CompletableFuture<Void> done) {
		this.flushes.add(done);
	}

	void advance() {
		if (this.busy) {
			return;
		}
		CompletableFuture<?> request = this.calls.client().isRunning() ? nextRequest() : null;
		if (request == null) {
			if (!isWorking() || this.worker != 0) {
				completeFlushes();
			}
			return;
		}
		this.busy = true;
		var _ = request.whenCompleteAsync((reply, failure) -> {
			if (failure != null) {
				completeFlushes();
				report(Callbacks.unwrap(failure));
			}
			this.loop.schedule(() -> {
				this.busy = false;
				this.onChange.run();
			}, (failure != null) ? TaskCalls.RETRY : Duration.ZERO);
		}, this.loop);
	}

	private void completeFlushes() {
		this.flushes.forEach((flush) -> flush.complete(null));
		this.flushes.clear();
	}

	private void report(Throwable failure) {
		if (isWorking() && this.warning.atMostEvery(WARNING_INTERVAL, this.calls.nanoTime())) {
			logger.warn("This instance cannot register its jobs and task handlers, and will keep retrying. Cause: {}",
					failure.getMessage());
		}
	}

	private @Nullable CompletableFuture<?> nextRequest() {
		long current = this.lease.id();
		if (current != this.worker) {
			this.worker = current;
			this.changed.addAll(this.handlers.keySet());
			// A new lease can mean restored data, which can contain old records.
			this.migrationDue = true;
		}
		if (current == 0 && isWorking()) {
			this.lease.request();
			return null;
		}
		if (this.migrationDue && isWorking()) {
			return Migration.run(this.calls, this.handlers.keySet(), this.loop)
				.thenRunAsync(() -> this.migrationDue = false, this.loop);
		}
		List<TaskKey> batch = this.changed.stream().limit(BATCH).toList();
		if (current != 0 && !batch.isEmpty()) {
			return register(batch);
		}
		List<Instruction> waiting = this.instructions.values().stream().limit(BATCH).toList();
		return waiting.isEmpty() ? null : override(waiting);
	}

	private CompletableFuture<?> register(List<TaskKey> batch) {
		Register.Builder register = Register.newBuilder().setWorker(this.worker).setClear(!this.active);
		List<TaskKey> sent = this.active ? batch : List.copyOf(this.changed);
		List<Local> added = new ArrayList<>();
		for (TaskKey key : this.active ? batch : List.<TaskKey>of()) {
			Local local = this.handlers.get(key);
			if (local != null) {
				added.add(local);
				register.addAdded(local.registration(this.calls.nanoTime()));
			}
			else {
				register.addDropped(key);
			}
		}
		sent.forEach(this.changed::remove);
		return this.calls.write("register handlers", Command.newBuilder().setRegister(register))
			.whenCompleteAsync((reply, failure) -> {
				if (failure != null) {
					this.changed.addAll(sent);
				}
				else {
					added.stream()
						.filter((local) -> local.stamp == 0)
						.forEach((local) -> local.stamp = reply.getRegister().getStamp());
				}
			}, this.loop);
	}

	/** Reads first, so that a program that polls a table of schedules does not write. */
	private CompletableFuture<?> override(List<Instruction> batch) {
		TaskSelection.Builder selection = TaskSelection.newBuilder();
		batch.forEach((each) -> selection.addKeys(each.override.getKey()));
		return this.calls.select(selection.build(), Query.Consistency.LINEARIZABLE).thenCompose((views) -> {
			Map<TaskKey, TaskView> found = new TreeMap<>(TaskKeys.ORDER);
			views.forEach((view) -> found.put(view.getTask().getKey(), view));
			Register.Builder register = Register.newBuilder();
			batch.stream()
				.map((each) -> each.completedBy(found.get(each.override.getKey())))
				.filter((each) -> each.changes(found.get(each.override.getKey())))
				.forEach((each) -> register.addOverrides(each.override));
			return (register.getOverridesCount() == 0) ? CompletableFuture.completedFuture(Reply.getDefaultInstance())
					: this.calls.write("reschedule jobs", Command.newBuilder().setRegister(register));
		})
			.thenRunAsync(() -> batch.forEach((each) -> this.instructions.remove(each.override.getKey(), each)),
					this.loop);
	}

	private static final class Local {

		private final Handler handler;

		private final long addedNanos;

		/**
		 * Stays the same under a new lease, so that the registration is not new again.
		 */
		private long stamp;

		private boolean hasRunOnce;

		Local(Handler handler, long addedNanos) {
			this.handler = handler;
			this.addedNanos = addedNanos;
		}

		Registration.Builder registration(long nowNanos) {
			Registration own = this.handler.registration();
			long elapsed = TimeUnit.NANOSECONDS.toMillis(nowNanos - this.addedNanos);
			return own.toBuilder()
				.setStamp(this.stamp)
				.setNotBeforeMillis(
						this.hasRunOnce ? TaskKeys.MAX_MILLIS : Math.max(0, own.getNotBeforeMillis() - elapsed));
		}

	}

	private record Instruction(Registration override, boolean always) {

		/** An override without a policy keeps the policy that the job has. */
		Instruction completedBy(@Nullable TaskView job) {
			return (job == null || this.override.hasPolicy()) ? this
					: new Instruction(this.override.toBuilder().setPolicy(job.getPolicy()).build(), this.always);
		}

		boolean changes(@Nullable TaskView job) {
			return job != null
					&& (this.always || !job.getTask().getRecurrence().getSchedule().equals(this.override.getSchedule())
							|| !job.getPolicy().equals(this.override.getPolicy()));
		}

	}

}
