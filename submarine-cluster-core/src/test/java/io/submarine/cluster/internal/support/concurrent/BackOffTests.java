package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.SplittableRandom;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class BackOffTests {

	private static final long MILLI = 1_000_000;

	private final BackOff backOff = new BackOff(Duration.ofSeconds(1), new SplittableRandom(7));

	@Test
	void firstPausesAreFiveToTwentyMilliseconds() {
		for (int i = 0; i < 1_000; i++) {
			assertThat(this.backOff.pause(0)).isBetween(5 * MILLI, 20 * MILLI);
		}
	}

	@Test
	void consecutiveDelaysDifferBecauseOfJitter() {
		assertThat(this.backOff.pause(0)).isNotEqualTo(this.backOff.pause(0));
	}

	@Test
	void pausesGrowWithTheOutageUpToTheMaximum() {
		this.backOff.pause(0);
		assertThat(this.backOff.pause(2_000 * MILLI)).isBetween(55 * MILLI, 83 * MILLI);
		for (long second = 10; second < 3_600; second += 10) {
			this.backOff.pause(second * 1_000 * MILLI);
		}
		assertThat(this.backOff.pause(3_600_000 * MILLI)).isEqualTo(1_000 * MILLI);
	}

	@Test
	void delayResetsAfterALongPeriodWithoutFailures() {
		this.backOff.pause(0);
		assertThat(this.backOff.pause(30_000 * MILLI)).isBetween(5 * MILLI, 20 * MILLI);
	}

	@Test
	void oneMinuteOutageCausesBetween60And300Attempts() {
		long now = 0;
		int attempts = 0;
		while (now < 60_000 * MILLI) {
			now += this.backOff.pause(now);
			attempts++;
		}
		assertThat(attempts).isBetween(60, 300);
	}

	@Test
	void delayResetsAfterASuccess() {
		this.backOff.pause(0);
		this.backOff.succeeded();
		assertThat(this.backOff.pause(5_000 * MILLI)).isBetween(5 * MILLI, 20 * MILLI);
	}

}
