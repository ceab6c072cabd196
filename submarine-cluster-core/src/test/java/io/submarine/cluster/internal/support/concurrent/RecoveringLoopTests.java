package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class RecoveringLoopTests {

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final List<Long> recoveries = new ArrayList<>();

	private int failingRecoveries;

	private final Loop loop = new RecoveringLoop(this.time.newLoop("test"), () -> {
		this.recoveries.add(this.time.elapsed().toMillis());
		if (this.recoveries.size() <= this.failingRecoveries) {
			fail();
		}
	});

	private static void fail() {
		throw new OutOfMemoryError("of the test");
	}

	private void advanceToFailure() {
		assertThatExceptionOfType(OutOfMemoryError.class).isThrownBy(() -> this.time.advance(Duration.ofMinutes(1)));
	}

	@Test
	void failuresInQuickSuccessionAreReportedAndCauseOneRecovery() {
		this.loop.execute(RecoveringLoopTests::fail);
		this.loop.schedule(RecoveringLoopTests::fail, Duration.ofMillis(1));
		advanceToFailure();
		advanceToFailure();
		this.time.advance(Duration.ofMinutes(1));
		assertThat(this.recoveries).containsExactly(100L);
	}

	@Test
	void failedRecoveryIsRetriedWithAGrowingDelay() {
		this.failingRecoveries = 2;
		this.loop.execute(RecoveringLoopTests::fail);
		for (int i = 0; i < 3; i++) {
			advanceToFailure();
		}
		this.time.advance(Duration.ofMinutes(1));
		assertThat(this.recoveries).containsExactly(100L, 300L, 700L);
	}

}
