package io.submarine.cluster.internal.server.storage;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests of {@link SnapshotPolicy}. */
class SnapshotPolicyTests {

	private final AtomicInteger taken = new AtomicInteger();

	private final SimulatedScheduler clock = new SimulatedScheduler();

	private Duration snapshotTime = Duration.ZERO;

	private long lastBytes;

	private long logBytes;

	private long appliedDuringSnapshot;

	private Status outcome = Status.OK();

	private final SnapshotPolicy policy = new SnapshotPolicy(new SnapshotPolicy.Triggers(Duration.ofHours(1), 1000, 50),
			() -> this.lastBytes, () -> this.logBytes, this::take, Runnable::run, this.clock);

	@Test
	void snapshotOfASmallStateIsTakenWhenTheLogGrowsByTheConfiguredSize() {
		this.lastBytes = 250;
		this.policy.applied(0, 1, 999);
		assertThat(this.taken).hasValue(0);
		this.policy.applied(0, 1, 1);
		this.policy.applied(0, 1, 1000);
		assertThat(this.taken).hasValue(2);
	}

	@Test
	void snapshotOfALargeStateIsTakenWhenTheLogGrowsByFourTimesTheStateSize() {
		this.lastBytes = 1000;
		this.policy.applied(0, 1, 3999);
		assertThat(this.taken).hasValue(0);
		this.policy.applied(0, 1, 1);
		assertThat(this.taken).hasValue(1);
	}

	@Test
	void replayCostCountsCommandsAsWellAsLogEntries() {
		this.policy.applied(1, 47, 1);
		assertThat(this.taken).hasValue(0);
		this.policy.applied(1, 1, 1);
		assertThat(this.taken).hasValue(1);
	}

	@Test
	void snapshotOfALargeStateWaitsUntilLogReplayCostsAsMuchAsLoadingTheSnapshot() {
		this.lastBytes = 512_000_000;
		this.policy.applied(1, 999_998, 1);
		assertThat(this.taken).hasValue(0);
		this.policy.applied(0, 1, 1);
		assertThat(this.taken).hasValue(1);
	}

	@ParameterizedTest
	@CsvSource({ "1, 10", "1000, 50", "60000, 120" })
	void snapshotsTriggeredByALongLogAreSeparatedByAMinimumInterval(long snapshotMillis, long pauseSeconds) {
		this.snapshotTime = Duration.ofMillis(snapshotMillis);
		this.policy.applied(1, 50, 1);
		this.clock.advance(Duration.ofSeconds(pauseSeconds).minusMillis(1));
		this.policy.applied(1, 50, 1);
		assertThat(this.taken).hasValue(1);
		this.clock.advance(Duration.ofMillis(1));
		this.policy.tick();
		assertThat(this.taken).hasValue(2);
	}

	@Test
	void snapshotIsTakenAtShutdownOnlyIfTheStateIsSmallAndTheLogIsLong() {
		this.policy.applied(1, 3, 1);
		assertThat(this.policy.isWorthTakingAtShutdown(1000)).isFalse();
		this.policy.applied(0, 1, 1);
		assertThat(this.policy.isWorthTakingAtShutdown(1000)).isTrue();
		assertThat(this.policy.isWorthTakingAtShutdown(30 << 20)).isFalse();
		this.lastBytes = 1 << 30;
		this.policy.applied(1, 100_000, 1);
		assertThat(this.policy.isWorthTakingAtShutdown(30 << 20)).isTrue();
		assertThat(this.policy.isWorthTakingAtShutdown(40 << 20)).isFalse();
	}

	@Test
	void nextSnapshotWaitsAfterAFailure() {
		this.outcome = new Status(RaftError.EBUSY, "busy");
		this.policy.applied(0, 50, 1);
		this.policy.applied(0, 50, 1);
		assertThat(this.taken).hasValue(1);
		this.clock.advance(Duration.ofSeconds(10));
		this.policy.tick();
		assertThat(this.taken).hasValue(2);
	}

	@Test
	void bytesAppliedDuringASnapshotCountTowardTheNextSnapshot() {
		this.appliedDuringSnapshot = 999;
		this.policy.applied(0, 1, 1000);
		assertThat(this.taken).hasValue(1);
		this.policy.applied(0, 1, 1);
		assertThat(this.taken).hasValue(2);
	}

	@Test
	void fullLogTriggersSnapshotsEvenIfNothingIsApplied() {
		this.logBytes = 2 * RaftLog.FILE_BYTES + 3999;
		this.policy.tick();
		assertThat(this.policy.isLogFull()).isFalse();
		assertThat(this.taken).hasValue(0);
		this.logBytes++;
		this.policy.tick();
		this.policy.tick();
		assertThat(this.policy.isLogFull()).isTrue();
		assertThat(this.taken).hasValue(2);
	}

	@Test
	void logSizeLimitGrowsWithTheStateButDoesNotDropWhenTheStateShrinks() {
		this.lastBytes = 1000;
		this.logBytes = 2 * RaftLog.FILE_BYTES + 15_999;
		assertThat(this.policy.isLogFull()).isFalse();
		this.policy.applied(0, 50, 1);
		this.lastBytes = 1;
		assertThat(this.policy.isLogFull()).isFalse();
	}

	private void take(Closure done) {
		this.taken.incrementAndGet();
		this.policy.applied(0, 0, this.appliedDuringSnapshot);
		this.clock.advance(this.snapshotTime);
		done.run(this.outcome);
	}

}
