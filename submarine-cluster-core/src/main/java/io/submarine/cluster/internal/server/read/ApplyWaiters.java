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

/**
 * Reads that wait until this server has applied a log index or a revision. While none of
 * them can proceed, the thread that applies the log only compares two numbers.
 */
final class ApplyWaiters {

	private final String unit;

	private final LongPredicate applied;

	private final Executor executor;

	private final PriorityQueue<Waiter> waiters = new PriorityQueue<>(Comparator.comparingLong(Waiter::target));

	private volatile long lowestTarget = Long.MAX_VALUE;

	private volatile @Nullable Refusal closed;

	/**
	 * Creates the waiters for one kind of target: log indexes or revisions.
	 * @param unit what is counted, for messages
	 * @param applied whether a target has been applied
	 * @param executor runs reads that had to wait
	 */
	ApplyWaiters(String unit, LongPredicate applied, Executor executor) {
		this.unit = unit;
		this.applied = applied;
		this.executor = executor;
	}

	/**
	 * Lets a read proceed when the target has been applied: now, on this thread, or
	 * later.
	 */
	void await(long target, PendingRead read) {
		if (this.applied.test(target)) {
			read.proceed();
			return;
		}
		synchronized (this.waiters) {
			this.waiters.add(new Waiter(target, read));
			updateLowest();
		}
		// It may have been applied, or this may have been closed, before the waiter was
		// visible.
		Refusal refusal = this.closed;
		if (refusal != null) {
			refuseAll(refusal);
		}
		else if (this.applied.test(target)) {
			advanced(target);
		}
	}

	boolean isEmpty() {
		synchronized (this.waiters) {
			return this.waiters.isEmpty();
		}
	}

	/** Everything up to this number has been applied. */
	void advanced(long number) {
		if (number < this.lowestTarget) {
			return;
		}
		List<PendingRead> ready = new ArrayList<>();
		synchronized (this.waiters) {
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

	/** Refuses reads whose callers do not wait any longer. */
	void expire(long nowNanos) {
		remove((waiter) -> waiter.read().isLate(nowNanos)).forEach((waiter) -> waiter.read()
			.refuse(RequestRefusals.timedOut("%s %s was not applied in time".formatted(this.unit, waiter.target()))));
	}

	/** Refuses the reads that wait, and all later ones that would have to. */
	void close(Refusal refusal) {
		this.closed = refusal;
		refuseAll(refusal);
	}

	void refuseAll(Refusal refusal) {
		remove((waiter) -> true).forEach((waiter) -> waiter.read().refuse(refusal));
	}

	private List<Waiter> remove(Predicate<Waiter> which) {
		synchronized (this.waiters) {
			List<Waiter> removed = this.waiters.stream().filter(which).toList();
			this.waiters.removeIf(which);
			updateLowest();
			return removed;
		}
	}

	private void updateLowest() {
		Waiter first = this.waiters.peek();
		this.lowestTarget = (first != null) ? first.target() : Long.MAX_VALUE;
	}

	private record Waiter(long target, PendingRead read) {

	}

}
