package io.submarine.cluster.internal.support.concurrent;

import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;

import org.jspecify.annotations.Nullable;

/**
 * The delayed tasks for which the thread of an {@link ElasticPool} acts as the timer.
 * This class is thread-safe.
 */
final class DelayedTasks {

	private final Loop timer;

	private final long originNanos;

	private final NavigableSet<Entry> entries = new TreeSet<>();

	private long added;

	/**
	 * Creates an empty set of tasks.
	 * @param timer takes over the tasks when the thread stops
	 */
	DelayedTasks(Loop timer) {
		this.timer = timer;
		this.originNanos = Clock.SYSTEM.nanoTime();
	}

	synchronized Loop.Task add(Runnable task, long delayNanos) {
		// Limit the delay to prevent an overflow.
		Entry entry = new Entry(task, now() + Math.clamp(delayNanos, 0, Long.MAX_VALUE / 2), this.added++);
		this.entries.add(entry);
		return entry;
	}

	/**
	 * Returns the time until the first task is due, or {@link Long#MAX_VALUE} if there is
	 * no task.
	 */
	synchronized long nanosUntilDue() {
		return this.entries.isEmpty() ? Long.MAX_VALUE : this.entries.first().due - now();
	}

	synchronized @Nullable Runnable pollDue() {
		return (nanosUntilDue() <= 0) ? Objects.requireNonNull(this.entries.pollFirst()).task : null;
	}

	synchronized void moveToTimer() {
		this.entries.forEach((entry) -> entry.moved = this.timer.schedule(entry.task, entry.due - now()));
		this.entries.clear();
	}

	private long now() {
		return Clock.SYSTEM.nanoTime() - this.originNanos;
	}

	private final class Entry implements Loop.Task, Comparable<Entry> {

		private final Runnable task;

		private final long due;

		private final long number;

		private Loop.Task moved = DROPPED;

		Entry(Runnable task, long due, long number) {
			this.task = task;
			this.due = due;
			this.number = number;
		}

		@Override
		public int compareTo(Entry other) {
			return (this.due != other.due) ? Long.compare(this.due, other.due)
					: Long.compare(this.number, other.number);
		}

		@Override
		public void cancel() {
			synchronized (DelayedTasks.this) {
				DelayedTasks.this.entries.remove(this);
				this.moved.cancel();
			}
		}

	}

}
