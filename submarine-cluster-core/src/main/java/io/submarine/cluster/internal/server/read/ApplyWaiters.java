package io.submarine.cluster.internal.server.read;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import org.jspecify.annotations.Nullable;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Holds reads until this server has applied a given log index or revision. As long as no
 * waiting read can proceed, the only overhead for the thread that applies the log is one
 * comparison of two numbers.
 */
final class ApplyWaiters {

	private final String unit;

	private final LongPredicate applied;

	private final Executor executor;

	@GuardedBy("this")
	private final PriorityQueue<Waiter> waiters = new PriorityQueue<>(Comparator.comparingLong(Waiter::target));

	private volatile long lowestTarget = Long.MAX_VALUE;

	private volatile @Nullable Refusal closed;

	/**
	 * Creates a wait queue for one kind of target, either log indexes or revisions.
	 * @param unit the name of the kind of target, for use in error messages
	 * @param applied tests whether a target has been applied
	 * @param executor the executor that runs the reads that had to wait
	 */
	ApplyWaiters(String unit, LongPredicate applied, Executor executor) {
		this.unit = unit;
		this.applied = applied;
		this.executor = executor;
	}

	/**
	 * Lets the read proceed once the target has been applied. The read runs immediately
	 * on the calling thread if the target is already applied, and later on the executor
	 * otherwise.
	 */
	void await(long target, PendingRead read) {
		if (this.applied.test(target)) {
			read.proceed();
			return;
		}
		synchronized (this) {
			this.waiters.add(new Waiter(target, read));
			updateLowest();
		}
		// Check again, because the target may have been applied or this queue may have
		// been closed before the new waiter became visible to other threads.
		Refusal refusal = this.closed;
		if (refusal != null) {
			refuseAll(refusal);
		}
		else if (this.applied.test(target)) {
			advanced(target);
		}
	}

	synchronized boolean isEmpty() {
		return this.waiters.isEmpty();
	}

	/**
	 * Releases the reads that are waiting for a target up to and including the given
	 * number, which has now been applied.
	 */
	void advanced(long number) {
		if (number < this.lowestTarget) {
			return;
		}
		List<PendingRead> ready = new ArrayList<>();
		synchronized (this) {
			for (Waiter next = this.waiters.peek(); next != null
					&& next.target() <= number; next = this.waiters.peek()) {
				ready.add(next.read());
				this.waiters.remove();
			}
			updateLowest();
		}
		if (!ready.isEmpty()) {
			this.executor.execute(() -> ready.forEach(PendingRead::proceed));
		}
	}

	/**
	 * Rejects the waiting reads whose deadline has passed.
	 */
	void expire(long nowNanos) {
		remove((waiter) -> waiter.read().isLate(nowNanos)).forEach((waiter) -> waiter.read()
			.refuse(RequestRefusals.timedOut(
					"the read timed out waiting for the server to apply %s %s".formatted(this.unit, waiter.target()))));
	}

	/**
	 * Rejects all waiting reads, as well as any future read that would have to wait.
	 */
	void close(Refusal refusal) {
		this.closed = refusal;
		refuseAll(refusal);
	}

	void refuseAll(Refusal refusal) {
		remove((waiter) -> true).forEach((waiter) -> waiter.read().refuse(refusal));
	}

	private synchronized List<Waiter> remove(Predicate<Waiter> which) {
		List<Waiter> removed = this.waiters.stream().filter(which).toList();
		this.waiters.removeIf(which);
		updateLowest();
		return removed;
	}

	@GuardedBy("this")
	private void updateLowest() {
		Waiter first = this.waiters.peek();
		this.lowestTarget = (first != null) ? first.target() : Long.MAX_VALUE;
	}

	private record Waiter(long target, PendingRead read) {

	}

}
