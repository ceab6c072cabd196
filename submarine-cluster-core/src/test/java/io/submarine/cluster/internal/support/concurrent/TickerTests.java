package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class TickerTests {

	private static final long IDLE = Long.MAX_VALUE;

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final List<Long> ticks = new ArrayList<>();

	private final Ticker ticker = new Ticker(this.time.newLoop("timer"), 50, 250);

	@Test
	void idleServerTicksWithTheMaximumDelay() {
		start(() -> IDLE);
		passUntil(800);
		assertThat(this.ticks).containsExactly(0L, 250L, 500L, 750L);
	}

	@Test
	void tickRunsWhenACheckIsDueButRespectsTheMinimumDelay() {
		start(() -> (now() < 200) ? 120 - now() : IDLE);
		passUntil(500);
		assertThat(this.ticks).containsExactly(0L, 120L, 170L, 220L, 470L);
	}

	@Test
	void requestedTickRunsImmediatelyAndReplacesTheScheduledTick() {
		start(() -> IDLE);
		passUntil(100);
		this.ticker.tickSoon();
		passUntil(600);
		assertThat(this.ticks).containsExactly(0L, 100L, 350L, 600L);
	}

	@Test
	void frequentTickRequestsAreCoalesced() {
		start(() -> IDLE);
		for (long nanos = 0; nanos < 150; nanos++) {
			passUntil(nanos);
			this.ticker.tickSoon();
		}
		passUntil(400);
		assertThat(this.ticks).containsExactly(0L, 50L, 100L, 150L, 400L);
	}

	@Test
	void requestDuringATickIsNotLost() {
		start(() -> {
			if (now() == 0) {
				this.ticker.tickSoon();
			}
			return IDLE;
		});
		passUntil(300);
		assertThat(this.ticks).containsExactly(0L, 50L, 300L);
	}

	@Test
	void tickRequestBeforeStartupDoesNotSuppressLaterRequests() {
		this.ticker.tickSoon();
		start(() -> IDLE);
		passUntil(100);
		this.ticker.tickSoon();
		passUntil(100);
		assertThat(this.ticks).containsExactly(0L, 100L);
	}

	@Test
	void failingCheckDoesNotSkipOtherChecksAndIsRetriedAfterTheMinimumDelay() {
		start(() -> {
			throw new IllegalStateException("of the test");
		});
		passUntil(100);
		assertThat(this.ticks).containsExactly(0L, 50L, 100L);
	}

	private void start(LongSupplier check) {
		this.ticker.start(List.of(check, () -> {
			this.ticks.add(now());
			return IDLE;
		}));
	}

	private void passUntil(long end) {
		this.time.advance(Duration.ofNanos(end - now()));
	}

	private long now() {
		return this.time.elapsed().toNanos();
	}

}
