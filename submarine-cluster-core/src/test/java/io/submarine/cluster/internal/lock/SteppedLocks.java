package io.submarine.cluster.internal.lock;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.lock.LeadershipEvent;

import static org.awaitility.Awaitility.await;

/**
 * Provides real locks without a server. Their timers run only when the test advances the
 * time.
 */
public final class SteppedLocks implements AutoCloseable {

	private static final Duration TTL = Duration.ofHours(1);

	final StateMachineClient client = new StateMachineClient();

	private final AtomicLong nanos = new AtomicLong();

	private final List<Timer> timers = new CopyOnWriteArrayList<>();

	private final Loop loop = new SteppedLoop();

	public TicketLocks newInstance(String id) {
		return newInstance(id, (event) -> {
		});
	}

	TicketLocks newInstance(String id, Consumer<LeadershipEvent> events) {
		return new TicketLocks(new LockCalls(this.client, Duration.ofSeconds(20), this.loop), () -> id, TTL, events);
	}

	public Loop loop() {
		return this.loop;
	}

	/**
	 * Puts all locks in doubt without running a timer, as a pause of the process does.
	 */
	public void pause() {
		this.nanos.addAndGet(TTL.toNanos());
	}

	/** Ends all leases. The holders are notified later, on another thread. */
	public void loseLocks() {
		pause();
		this.client.heldLeases().dataReplaced();
	}

	/** Waits until a caller is waiting for the confirmation of a lock. */
	public void awaitDoubt() {
		await().until(() -> this.timers.stream()
			.anyMatch((timer) -> timer.due() - this.nanos.get() == SettlingLock.MAX_DOUBT.toNanos()));
	}

	/**
	 * Runs a task while the thread that notifies the holders of lost locks is blocked.
	 */
	public void withoutNotifications(Runnable task) {
		CompletableFuture<Void> resumed = new CompletableFuture<>();
		this.loop.execute(resumed::join);
		try {
			task.run();
		}
		finally {
			resumed.complete(null);
		}
	}

	/** Waits until the given number of threads are waiting for a lock. */
	public void awaitWaiters(int count) {
		long due = this.nanos.get() + LongWaits.THRESHOLD.toNanos();
		await().until(() -> this.timers.stream().filter((timer) -> timer.due() == due).count() == count);
	}

	/** Advances the time, and returns after the timers that are due have run. */
	public void advance(Duration duration) {
		long now = this.nanos.addAndGet(duration.toNanos());
		for (Timer timer : List.copyOf(this.timers)) {
			if (timer.due() <= now && this.timers.remove(timer)) {
				CompletableFuture.runAsync(timer.task(), this.loop).join();
			}
		}
	}

	@Override
	public void close() {
		this.client.stop();
	}

	private record Timer(long due, Runnable task) {
	}

	private final class SteppedLoop implements Loop, Clock {

		private final Loop steps = Scheduler.SYSTEM.newLoop("locks", SteppedLocks.this.client.ownTasks());

		@Override
		public Clock clock() {
			return this;
		}

		@Override
		public long nanoTime() {
			return SteppedLocks.this.nanos.get();
		}

		@Override
		public long wallMillis() {
			return 0;
		}

		@Override
		public Task schedule(Runnable task, long delayNanos) {
			Timer timer = new Timer(nanoTime() + delayNanos, task);
			if (delayNanos > 0) {
				SteppedLocks.this.timers.add(timer);
			}
			else {
				this.steps.execute(task);
			}
			return () -> SteppedLocks.this.timers.remove(timer);
		}

		@Override
		public void close(Duration limit) {
			this.steps.close(limit);
		}

	}

}
