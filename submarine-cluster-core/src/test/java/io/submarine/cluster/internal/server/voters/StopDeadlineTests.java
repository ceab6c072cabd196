package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class StopDeadlineTests {

	private final StopDeadline deadline = new StopDeadline(0, Duration.ofSeconds(30));

	@Test
	void timeoutCountsFromTheEndOfACopy() {
		assertThat(hasPassed(29, false)).isFalse();
		assertThat(hasPassed(50, true)).isFalse();
		assertThat(hasPassed(79, false)).isFalse();
		assertThat(hasPassed(80, false)).isTrue();
	}

	@Test
	void copiesThatNeverSucceedAddFiveMinutesAtMost() {
		assertThat(hasPassed(329, true)).isFalse();
		assertThat(hasPassed(330, true)).isTrue();
	}

	private boolean hasPassed(long seconds, boolean copying) {
		return this.deadline.hasPassed(TimeUnit.SECONDS.toNanos(seconds), copying);
	}

}
