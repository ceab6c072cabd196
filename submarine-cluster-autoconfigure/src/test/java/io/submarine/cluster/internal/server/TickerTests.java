package io.submarine.cluster.internal.server;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.LongSupplier;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class TickerTests {

	private static final long IDLE = Long.MAX_VALUE;

	private final PriorityQueue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::at));

	private final List<Long> ticks = new ArrayList<>();

	private long now;

	private final Ticker ticker = new Ticker((nanos, task) -> this.tasks.add(new Task(this.now + nanos, task)),
			() -> this.now, 50, 250);

	@Test
	void idleServerTicksWithTheMaximumDelay() {
		start(() -> IDLE);
		passUntil(800);
		assertThat(this.ticks).containsExactly(0L, 250L, 500L, 750L);
	}

	@Test
	void tickComesWhenACheckNeedsItButNotWithinTheMinimumDelay() {
		start(() -> (this.now < 200) ? 120 - this.now : IDLE);
		passUntil(500);
		assertThat(this.ticks).containsExactly(0L, 120L, 170L, 220L, 470L);
	}

	@Test
	void requestedTickComesAtOnceAndReplacesTheScheduledOne() {
		start(() -> IDLE);
		passUntil(100);
		this.ticker.tickSoon();
		passUntil(600);
		assertThat(this.ticks).containsExactly(0L, 100L, 350L, 600L);
	}

	@Test
	void manyRequestsShareTheirTicks() {
		start(() -> IDLE);
		for (long time = 0; time < 150; time++) {
			passUntil(time);
			this.ticker.tickSoon();
		}
		passUntil(400);
		assertThat(this.ticks).containsExactly(0L, 50L, 100L, 150L, 400L);
	}

	@Test
	void requestDuringATickIsNotLost() {
		start(() -> {
			if (this.now == 0) {
				this.ticker.tickSoon();
			}
			return IDLE;
		});
		passUntil(300);
		assertThat(this.ticks).containsExactly(0L, 50L, 300L);
	}

	@Test
	void requestBeforeTheStartDoesNotHideLaterOnes() {
		this.ticker.tickSoon();
		start(() -> IDLE);
		passUntil(100);
		this.ticker.tickSoon();
		passUntil(100);
		assertThat(this.ticks).containsExactly(0L, 100L);
	}

	@Test
	void checkThatFailsStopsNoOtherAndRunsAgainSoon() {
		start(() -> {
			throw new IllegalStateException("of the test");
		});
		passUntil(100);
		assertThat(this.ticks).containsExactly(0L, 50L, 100L);
	}

	private void start(LongSupplier check) {
		this.ticker.start(List.of(check, () -> {
			this.ticks.add(this.now);
			return IDLE;
		}));
	}

	private void passUntil(long end) {
		while (this.tasks.element().at() <= end) {
			Task due = this.tasks.remove();
			this.now = due.at();
			due.task().run();
		}
		this.now = end;
	}

	private record Task(long at, Runnable task) {
	}

}
