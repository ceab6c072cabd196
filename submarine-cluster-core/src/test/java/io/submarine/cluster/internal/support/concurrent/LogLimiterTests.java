package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class LogLimiterTests {

	private static final Duration INTERVAL = Duration.ofNanos(100);

	private static final int THREADS = 4;

	private static final int ROUNDS = 500;

	private final LogLimiter limiter = new LogLimiter();

	@Test
	void onceAllowsOnlyTheFirstMessage() {
		assertThat(this.limiter.once()).isTrue();
		assertThat(this.limiter.once()).isFalse();
	}

	@Test
	void onceForAllowsTheFirstMessageOfEachKey() {
		assertThat(this.limiter.onceFor("a")).isTrue();
		assertThat(this.limiter.onceFor("b")).isTrue();
		assertThat(this.limiter.onceFor("a")).isFalse();
	}

	@ParameterizedTest
	@ValueSource(longs = { 0, -1_000, Long.MAX_VALUE - 50 })
	void intervalStartsAtTheLastLoggedMessageForAnyOriginOfTheClock(long origin) {
		assertThat(this.limiter.atMostEvery(INTERVAL, origin)).isTrue();
		assertThat(this.limiter.atMostEvery(INTERVAL, origin + 1)).isFalse();
		assertThat(this.limiter.atMostEvery(INTERVAL, origin + 99)).isFalse();
		assertThat(this.limiter.atMostEvery(INTERVAL, origin + 100)).isTrue();
		assertThat(this.limiter.atMostEvery(INTERVAL, origin + 250)).isTrue();
		assertThat(this.limiter.atMostEvery(INTERVAL, origin + 349)).isFalse();
	}

	@Test
	void eachKeyHasASeparateInterval() {
		assertThat(this.limiter.atMostEvery(INTERVAL, 0, "a")).isTrue();
		assertThat(this.limiter.atMostEvery(INTERVAL, 50, "b")).isTrue();
		assertThat(this.limiter.atMostEvery(INTERVAL, 100, "a")).isTrue();
		assertThat(this.limiter.atMostEvery(INTERVAL, 100, "b")).isFalse();
	}

	@Test
	void fullLimiterSuppressesNewKeysButStillRepeatsKnownKeys() {
		LogLimiter small = new LogLimiter(2);
		assertThat(small.atMostEvery(INTERVAL, 0, "a")).isTrue();
		assertThat(small.isFull()).isFalse();
		assertThat(small.onceFor("b")).isTrue();
		assertThat(small.isFull()).isTrue();
		assertThat(small.onceFor("c")).isFalse();
		assertThat(small.atMostEvery(INTERVAL, 100, "c")).isFalse();
		assertThat(small.atMostEvery(INTERVAL, 100, "a")).isTrue();
	}

	@Test
	void resetAllowsTheNextMessageImmediately() {
		LogLimiter small = new LogLimiter(1);
		assertThat(small.once()).isTrue();
		small.reset();
		assertThat(small.once()).isTrue();
		small.reset();
		assertThat(small.atMostEvery(INTERVAL, 0, "a")).isTrue();
		small.reset();
		assertThat(small.atMostEvery(INTERVAL, 1, "a")).isTrue();
	}

	@Test
	void onlyOneOfSeveralThreadsLogsForAKey() throws Exception {
		assertThat(countAllowedInRace(this.limiter::onceFor)).isEqualTo(ROUNDS);
	}

	@Test
	void onlyOneOfSeveralThreadsLogsInAnInterval() throws Exception {
		assertThat(countAllowedInRace((round) -> this.limiter.atMostEvery(INTERVAL, round * INTERVAL.toNanos())))
			.isEqualTo(ROUNDS);
	}

	private static int countAllowedInRace(IntPredicate isAllowed) throws Exception {
		CyclicBarrier start = new CyclicBarrier(THREADS);
		Callable<Integer> racer = () -> {
			int allowed = 0;
			for (int round = 0; round < ROUNDS; round++) {
				start.await(1, TimeUnit.MINUTES);
				if (isAllowed.test(round)) {
					allowed++;
				}
			}
			return allowed;
		};
		ExecutorService threads = Executors.newFixedThreadPool(THREADS);
		try {
			int total = 0;
			for (Future<Integer> allowed : threads.invokeAll(Collections.nCopies(THREADS, racer))) {
				total += allowed.get();
			}
			return total;
		}
		finally {
			threads.shutdownNow();
		}
	}

}
