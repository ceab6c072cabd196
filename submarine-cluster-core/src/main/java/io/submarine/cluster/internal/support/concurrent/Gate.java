package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * Runs actions in the order of their submission, each after its condition has completed
 * or the timeout has expired. An action runs on the submitting thread if nothing makes it
 * wait, and otherwise on any thread, so it must not block. Thread-safe.
 */
public final class Gate {

	private final Scheduler scheduler;

	private final Executor executor;

	private final long timeoutNanos;

	/** An action stays in the queue while it runs, so that no later one overtakes it. */
	@GuardedBy("this")
	private final Queue<Waiting> queue = new ArrayDeque<>();

	@GuardedBy("this")
	private boolean draining;

	@GuardedBy("this")
	private boolean timed;

	/**
	 * Creates an open gate.
	 * @param executor runs the actions whose timeout has expired
	 */
	public Gate(Scheduler scheduler, Executor executor, Duration timeout) {
		this.scheduler = scheduler;
		this.executor = executor;
		this.timeoutNanos = timeout.toNanos();
	}

	/** Returns whether no action is waiting. */
	public synchronized boolean isOpen() {
		return this.queue.isEmpty();
	}

	/**
	 * Runs an action after all earlier ones.
	 * @param condition a future whose completion the action also waits for, whether it
	 * succeeds or fails
	 */
	public void run(@Nullable CompletableFuture<?> condition, Runnable action) {
		if (!enqueue(condition, action)) {
			action.run();
		}
		else if (condition != null) {
			var _ = condition.whenComplete((value, failure) -> drain());
		}
	}

	/** Runs the waiting actions regardless of their conditions. */
	public void flush() {
		synchronized (this) {
			for (int i = this.queue.size(); i > 0; i--) {
				Waiting each = this.queue.remove();
				this.queue.add(new Waiting(null, each.action(), each.deadline()));
			}
		}
		drain();
	}

	private synchronized boolean enqueue(@Nullable CompletableFuture<?> condition, Runnable action) {
		if (this.queue.isEmpty() && (condition == null || condition.isDone())) {
			return false;
		}
		this.queue.add(new Waiting(condition, Callbacks.logged(action), now() + this.timeoutNanos));
		startTimer(this.timeoutNanos);
		return true;
	}

	@GuardedBy("this")
	private void startTimer(long nanos) {
		if (!this.timed) {
			this.timed = true;
			this.scheduler.schedule(this::timeOut, Duration.ofNanos(nanos), this.executor);
		}
	}

	private void timeOut() {
		synchronized (this) {
			this.timed = false;
		}
		drain();
	}

	private void drain() {
		for (Runnable action = next(false); action != null; action = next(true)) {
			action.run();
		}
	}

	private synchronized @Nullable Runnable next(boolean ranPrevious) {
		if (ranPrevious) {
			this.queue.remove();
		}
		else if (this.draining) {
			return null;
		}
		Waiting first = this.queue.peek();
		if (first == null) {
			this.draining = false;
			return null;
		}
		long remaining = first.deadline() - now();
		this.draining = remaining <= 0 || first.condition() == null || first.condition().isDone();
		if (!this.draining) {
			startTimer(remaining);
		}
		return this.draining ? first.action() : null;
	}

	private long now() {
		return this.scheduler.clock().nanoTime();
	}

	private record Waiting(@Nullable CompletableFuture<?> condition, Runnable action, long deadline) {

	}

}
