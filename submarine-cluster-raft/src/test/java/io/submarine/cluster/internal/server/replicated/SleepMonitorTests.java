package io.submarine.cluster.internal.server.replicated;

import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

import io.submarine.cluster.internal.support.concurrent.Moment;

import static org.assertj.core.api.Assertions.assertThat;

class SleepMonitorTests {

	private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

	private Moment now = new Moment(0, 0);

	private final SleepMonitor monitor = new SleepMonitor(() -> this.now);

	@Test
	void systemSleepIsDetectedImmediatelyAndReportedOnlyIfItFallsInTheQueriedPeriod() {
		this.now = new Moment(SECOND, 61_000);
		assertThat(this.monitor.sleptWithin(SECOND)).isEqualTo(60 * SECOND);
		this.monitor.check();
		this.now = new Moment(3 * SECOND, 63_000);
		this.monitor.check();
		assertThat(this.monitor.sleptWithin(3 * SECOND)).isEqualTo(60 * SECOND);
		assertThat(this.monitor.sleptWithin(SECOND)).isZero();
	}

	@Test
	void processPauseAndBackwardClockJumpAreNotTreatedAsSystemSleep() {
		this.now = new Moment(60 * SECOND, 60_001);
		assertThat(this.monitor.sleptWithin(100 * SECOND)).isZero();
		this.now = new Moment(61 * SECOND, 0);
		assertThat(this.monitor.sleptWithin(100 * SECOND)).isZero();
	}

}
