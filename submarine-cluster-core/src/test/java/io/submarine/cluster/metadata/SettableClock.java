package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loop;

/**
 * An event loop with a clock that the test advances manually. Other threads may use the
 * loop concurrently.
 */
final class SettableClock implements Loop, Clock {

	private final List<Due> due = new ArrayList<>();

	private long wallMillis;

	private long now = Long.MAX_VALUE - 5;

	@Override
	public Clock clock() {
		return this;
	}

	@Override
	public synchronized long nanoTime() {
		return this.now;
	}

	@Override
	public synchronized long wallMillis() {
		return this.wallMillis;
	}

	/** Simulates a suspended machine by advancing only the wall clock. */
	synchronized void sleep(Duration time) {
		this.wallMillis += time.toMillis();
	}

	@Override
	public synchronized Task schedule(Runnable task, long delayNanos) {
		Due next = new Due(this.now + Math.max(0, delayNanos), task);
		this.due.add(next);
		return () -> forget(next);
	}

	@Override
	public synchronized void close(Duration limit) {
		this.due.clear();
	}

	private synchronized void forget(Due task) {
		this.due.remove(task);
	}

	synchronized int scheduled() {
		return this.due.size();
	}

	/**
	 * Simulates a process pause by advancing the monotonic clock without running any
	 * tasks.
	 */
	synchronized void jump(Duration time) {
		this.now += time.toNanos();
	}

	void pass(Duration time) {
		long end;
		synchronized (this) {
			end = this.now + time.toNanos();
		}
		for (Due next = next(end); next != null; next = next(end)) {
			next.task().run();
		}
		synchronized (this) {
			this.now = end;
		}
	}

	private synchronized Due next(long end) {
		Due next = this.due.stream()
			.filter((task) -> task.at() - end <= 0)
			.min(Comparator.comparingLong((task) -> task.at() - this.now))
			.orElse(null);
		if (next != null) {
			this.due.remove(next);
			this.now = next.at();
		}
		return next;
	}

	private record Due(long at, Runnable task) {

	}

}
