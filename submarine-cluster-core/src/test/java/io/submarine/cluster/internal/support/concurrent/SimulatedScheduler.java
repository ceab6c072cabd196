package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * A scheduler without threads, whose clock the test advances. Tasks run on the test's
 * thread in the order in which they are due, and their exceptions propagate to the test.
 * This class is not thread-safe.
 */
public final class SimulatedScheduler implements Scheduler, Clock {

	/**
	 * Starts just before the overflow, to expose code that compares clock readings
	 * directly instead of subtracting them.
	 */
	private static final long ORIGIN = Long.MAX_VALUE - Duration.ofSeconds(20).toNanos();

	private static final long WALL_ORIGIN = 1_700_000_000_000L;

	private final Timeline timeline;

	private final Loop timer = newLoop("timer");

	/** The tasks that became due while the process was paused. */
	private final List<Event> postponed = new ArrayList<>();

	private long pausedUntil;

	/**
	 * How long the machine has been suspended. The monotonic clock does not include this
	 * time.
	 */
	private long slept;

	private long wallOffset;

	public SimulatedScheduler() {
		this(0);
	}

	public SimulatedScheduler(long seed) {
		this(new Timeline(seed));
	}

	private SimulatedScheduler(Timeline timeline) {
		this.timeline = timeline;
	}

	/**
	 * Creates a scheduler for another process, which shares the timeline but can be
	 * paused independently.
	 */
	public SimulatedScheduler newProcess() {
		return new SimulatedScheduler(this.timeline);
	}

	/**
	 * Suspends the tasks of this process for the given duration, while its clocks keep
	 * running.
	 */
	public void pause(Duration duration) {
		this.pausedUntil = Math.max(this.pausedUntil, this.timeline.now + duration.toNanos());
	}

	public boolean isPaused() {
		return this.timeline.now < this.pausedUntil;
	}

	/**
	 * Returns the simulated time since the start, regardless of the clocks of this
	 * process.
	 */
	public Duration elapsed() {
		return Duration.ofNanos(this.timeline.now);
	}

	/** Moves the clock, and runs the tasks of all processes that become due. */
	public void advance(Duration duration) {
		advance(duration, () -> false);
	}

	/**
	 * As {@link #advance(Duration)}, but ends as soon as a condition holds.
	 * @param done asked first, and after each task
	 * @return whether it holds
	 */
	public boolean advance(Duration limit, BooleanSupplier done) {
		long end = this.timeline.now + limit.toNanos();
		Queue<Event> events = this.timeline.events;
		while (!done.getAsBoolean()) {
			if (events.isEmpty() || events.peek().due > end) {
				// A task that blocks may have advanced the time beyond the end.
				this.timeline.now = Math.max(this.timeline.now, end);
				return done.getAsBoolean();
			}
			Event next = events.remove();
			this.timeline.now = next.due;
			next.run();
		}
		return true;
	}

	/** Runs the tasks that are due now. */
	public void runDueTasks() {
		advance(Duration.ZERO);
	}

	@Override
	public long nanoTime() {
		return ORIGIN + (isPaused() ? this.pausedUntil : this.timeline.now) - this.slept;
	}

	@Override
	public long wallMillis() {
		return WALL_ORIGIN + this.timeline.now / 1_000_000 + this.wallOffset;
	}

	/** Sets the system clock of this process forward, or back if the step is negative. */
	public void stepWallClock(Duration step) {
		this.wallOffset += step.toMillis();
	}

	/**
	 * Simulates a suspended machine, which is a pause during which the monotonic clock of
	 * this process also stops.
	 */
	public void sleep(Duration duration) {
		if (!isPaused()) {
			this.slept += duration.toNanos();
			pause(duration);
		}
	}

	@Override
	public Clock clock() {
		return this;
	}

	@Override
	public void park(Duration duration) {
		advance(duration);
	}

	@Override
	public RandomGenerator newRandom() {
		return this.timeline.random.split();
	}

	@Override
	public Loop newLoop(String name) {
		return new SimulatedLoop();
	}

	/** Creates a loop that propagates the exceptions of its tasks. */
	@Override
	public Loop newLoop(String name, Executor pool) {
		return new SimulatedLoop();
	}

	@Override
	public Pool newPool(String name, int maxThreads) {
		return new Pool() {

			@Override
			public void execute(Runnable task) {
				SimulatedScheduler.this.timer.execute(task);
			}

			@Override
			public void stop(Duration limit) {
				// There is no running task to wait for, and queued tasks still run later.
			}

		};
	}

	@Override
	public Loop.Task schedule(Runnable task, Duration delay, Executor executor) {
		return this.timer.schedule(() -> executor.execute(task), delay);
	}

	private void resume() {
		if (isPaused()) {
			this.timeline.add(this.pausedUntil, this::resume);
			return;
		}
		// Run the postponed tasks in their original order, before any other task that is
		// due now.
		for (int i = this.postponed.size() - 1; i >= 0; i--) {
			this.timeline.events.add(this.postponed.get(i).at(this.timeline.now, -++this.timeline.count));
		}
		this.postponed.clear();
	}

	private final class SimulatedLoop implements Loop {

		/** The tasks that became due while a task was blocking by advancing the time. */
		private final List<Event> blocked = new ArrayList<>();

		private boolean running;

		private boolean closed;

		@Override
		public Clock clock() {
			return SimulatedScheduler.this;
		}

		@Override
		public Task schedule(Runnable task, long delayNanos) {
			if (this.closed) {
				return Task.DROPPED;
			}
			Timeline time = SimulatedScheduler.this.timeline;
			long due = nanoTime() + Math.min(Math.max(0, delayNanos), Long.MAX_VALUE / 4);
			Event[] event = new Event[1];
			event[0] = time.add(time.now + (due - nanoTime()), () -> {
				List<Event> waiting = SimulatedScheduler.this.postponed;
				if (isPaused() || !waiting.isEmpty()) {
					if (waiting.isEmpty()) {
						time.add(SimulatedScheduler.this.pausedUntil, SimulatedScheduler.this::resume);
					}
					waiting.add(event[0]);
				}
				else if (due - nanoTime() > 0) {
					// The machine was suspended after the task was scheduled, so the task
					// is not due yet.
					time.events.add(event[0].at(time.now + (due - nanoTime()), ++time.count));
				}
				else if (this.running) {
					this.blocked.add(event[0]);
				}
				else if (!this.closed) {
					run(task);
				}
			});
			return () -> event[0].cancelled = true;
		}

		private void run(Runnable task) {
			this.running = true;
			try {
				task.run();
			}
			finally {
				this.running = false;
				Timeline time = SimulatedScheduler.this.timeline;
				this.blocked.forEach((event) -> time.events.add(event.at(time.now, ++time.count)));
				this.blocked.clear();
			}
		}

		@Override
		public void close(Duration limit) {
			this.closed = true;
		}

	}

	private static final class Timeline {

		private final Queue<Event> events = new PriorityQueue<>();

		private long now;

		private long count;

		private final SplittableRandom random;

		Timeline(long seed) {
			this.random = new SplittableRandom(seed);
		}

		Event add(long due, Runnable task) {
			Event event = new Event(task).at(due, ++this.count);
			this.events.add(event);
			return event;
		}

	}

	private static final class Event implements Comparable<Event> {

		private final Runnable task;

		private long due;

		private long number;

		private boolean cancelled;

		Event(Runnable task) {
			this.task = task;
		}

		Event at(long time, long order) {
			this.due = time;
			this.number = order;
			return this;
		}

		@Override
		public int compareTo(Event other) {
			return (this.due != other.due) ? Long.compare(this.due, other.due)
					: Long.compare(this.number, other.number);
		}

		void run() {
			if (!this.cancelled) {
				this.task.run();
			}
		}

	}

}
