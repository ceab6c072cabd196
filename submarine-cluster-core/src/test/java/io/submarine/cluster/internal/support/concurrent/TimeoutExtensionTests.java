package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class TimeoutExtensionTests {

	private static final Duration PERIOD = Duration.ofMillis(250);

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final TimeoutExtension extension = new TimeoutExtension(this.time);

	@Test
	void smallTimerJitterDoesNotExtendTimeouts() {
		runTimer(100, Duration.ofMillis(15));
		assertThat(extension()).isZero();
	}

	@Test
	void recurringDelaysExtendTimeoutsMuchMoreThanASingleDelay() {
		runTimer(1, Duration.ofMillis(120));
		assertThat(extension()).isEqualTo(Duration.ofMillis(200));
		runTimer(50, Duration.ofMillis(120));
		assertThat(extension()).isEqualTo(Duration.ofSeconds(2));
	}

	@Test
	void overdueTimerExtendsTimeoutsEvenBeforeItFires() {
		this.extension.timerScheduled(PERIOD.toNanos());
		this.time.advance(PERIOD.plusSeconds(1));
		assertThat(extension()).isGreaterThan(Duration.ofSeconds(1));
	}

	@Test
	void overdueTimerStillExtendsTimeoutsAfterBeingRescheduled() {
		this.extension.timerScheduled(PERIOD.toNanos());
		this.time.advance(PERIOD.plusSeconds(1));
		this.extension.timerScheduled(0);
		assertThat(extension()).isGreaterThan(Duration.ofSeconds(1));
	}

	@Test
	void extensionIsLimitedAndDecaysGradually() {
		runTimer(3, Duration.ofHours(1));
		assertThat(extension()).isEqualTo(Duration.ofSeconds(4));
		runTimer(20, Duration.ZERO);
		assertThat(extension()).isEqualTo(Duration.ofSeconds(2));
		runTimer(240, Duration.ZERO);
		assertThat(extension()).isLessThan(Duration.ofMillis(1));
	}

	@Test
	void backOffDoublesTheExtendedTimeoutUpToTheLimit() {
		Duration timeout = Duration.ofMillis(700);
		this.extension.backOff(timeout.toNanos());
		assertThat(timeout.plus(extension())).isEqualTo(timeout.multipliedBy(2));
		this.extension.backOff(timeout.toNanos());
		assertThat(timeout.plus(extension())).isEqualTo(timeout.multipliedBy(4));
		this.extension.backOff(timeout.toNanos());
		assertThat(extension()).isEqualTo(Duration.ofSeconds(4));
	}

	@Test
	void ticksDelayedByAProcessPauseExtendTimeouts() {
		SimulatedScheduler process = this.time.newProcess();
		Ticker ticker = new Ticker(process.newLoop("timer"), PERIOD.toNanos(), PERIOD.toNanos());
		ticker.start(List.of());
		this.time.advance(Duration.ofSeconds(10));
		assertThat(ticker.timeoutExtension().nanos()).isZero();
		process.pause(Duration.ofSeconds(1));
		this.time.advance(Duration.ofSeconds(2));
		assertThat(ticker.timeoutExtension().nanos()).isGreaterThan(Duration.ofSeconds(1).toNanos());
	}

	private void runTimer(int times, Duration late) {
		for (int i = 0; i < times; i++) {
			this.extension.timerScheduled(PERIOD.toNanos());
			this.time.advance(PERIOD.plus(late));
			this.extension.timerRan();
		}
	}

	private Duration extension() {
		return Duration.ofNanos(this.extension.nanos());
	}

}
