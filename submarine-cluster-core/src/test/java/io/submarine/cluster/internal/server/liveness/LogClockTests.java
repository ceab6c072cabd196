package io.submarine.cluster.internal.server.liveness;

import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class LogClockTests {

	private static final long HOUR = 3_600_000;

	private final AtomicLong wall = new AtomicLong(10 * HOUR);

	private final AtomicLong running = new AtomicLong(5);

	private final LogClock clock = new LogClock(this.wall::get, this.running::get);

	private void pass(long millis) {
		this.running.addAndGet(millis);
		this.wall.addAndGet(millis);
	}

	/**
	 * Applies a log entry that this server has just created as the leader, and returns
	 * its timestamp.
	 */
	private long write() {
		this.clock.caughtUp();
		long time = this.clock.getAsLong();
		this.clock.applied(time, this.wall.get() - time);
		return time;
	}

	@Test
	void newLeaderContinuesFromTheLastLogTimestampEvenIfItsSystemClockDiffers() {
		this.clock.caughtUp();
		this.clock.applied(7 * HOUR, 0);
		pass(1_000);
		assertThat(this.clock.getAsLong()).isEqualTo(7 * HOUR + 1_000);
	}

	@ParameterizedTest
	@ValueSource(longs = { -HOUR, HOUR })
	void systemClockJumpDoesNotAffectTheLogClock(long change) {
		long before = write();
		this.wall.addAndGet(change);
		pass(1_000);
		assertThat(this.clock.getAsLong()).isEqualTo(before + 1_000);
	}

	@ParameterizedTest
	@ValueSource(longs = { 0, -HOUR, HOUR })
	void logClockAdvancesByTheClusterDowntimeRegardlessOfItsOffsetFromTheSystemClock(long wallOffset) {
		long last = 8 * HOUR - wallOffset;
		this.clock.applied(last, wallOffset);
		pass(60_000);
		assertThat(write()).isEqualTo(last + 2 * HOUR + 60_000);
		pass(1_000);
		assertThat(this.clock.getAsLong()).isEqualTo(last + 2 * HOUR + 61_000);
	}

	@Test
	void logClockKeepsAdvancingFromASnapshotWithAFutureTimestamp() {
		this.clock.loaded(11 * HOUR, 0);
		pass(1_000);
		assertThat(write()).isEqualTo(11 * HOUR + 1_000);
		pass(40_000);
		assertThat(this.clock.getAsLong()).isEqualTo(11 * HOUR + 41_000);
	}

	@Test
	void logEntryThatIsAppliedLateDoesNotSetTheLogClockBack() {
		this.clock.caughtUp();
		this.clock.applied(7 * HOUR, 0);
		pass(1_000);
		this.clock.applied(7 * HOUR + 100, 0);
		assertThat(this.clock.getAsLong()).isEqualTo(7 * HOUR + 1_000);
	}

}
