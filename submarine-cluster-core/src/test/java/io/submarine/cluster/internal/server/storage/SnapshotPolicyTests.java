package io.submarine.cluster.internal.server.storage;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests of {@link SnapshotPolicy}. */
class SnapshotPolicyTests {

	private final AtomicInteger taken = new AtomicInteger();

	private long lastBytes;

	private long logBytes;

	private long appliedDuringSnapshot;

	private Status outcome = Status.OK();

	private final SnapshotPolicy policy = new SnapshotPolicy(new SnapshotPolicy.Triggers(Duration.ofHours(1), 1000, 50),
			() -> this.lastBytes, () -> this.logBytes, this::take, Runnable::run);

	@Test
	void smallStateIsWrittenAfterTheConfiguredLogSize() {
		this.lastBytes = 250;
		this.policy.applied(1, 999);
		assertThat(this.taken).hasValue(0);
		this.policy.applied(1, 1);
		this.policy.applied(1, 1000);
		assertThat(this.taken).hasValue(2);
	}

	@Test
	void largeStateIsWrittenAfterFourTimesItsSize() {
		this.lastBytes = 1000;
		this.policy.applied(1, 3999);
		assertThat(this.taken).hasValue(0);
		this.policy.applied(1, 1);
		assertThat(this.taken).hasValue(1);
	}

	@Test
	void largeStateIsWrittenAfterTheConfiguredNumberOfEntries() {
		this.lastBytes = 1000;
		this.policy.applied(49, 1);
		assertThat(this.taken).hasValue(0);
		this.policy.applied(1, 1);
		assertThat(this.taken).hasValue(1);
	}

	@Test
	void nextSnapshotWaitsAfterAFailure() {
		this.outcome = new Status(RaftError.EBUSY, "busy");
		this.policy.applied(50, 1);
		this.policy.applied(50, 1);
		assertThat(this.taken).hasValue(1);
	}

	@Test
	void whatIsAppliedDuringASnapshotCountsTowardsTheNext() {
		this.appliedDuringSnapshot = 999;
		this.policy.applied(1, 1000);
		assertThat(this.taken).hasValue(1);
		this.policy.applied(1, 1);
		assertThat(this.taken).hasValue(2);
	}

	@Test
	void fullLogGetsSnapshotsAlthoughNothingIsApplied() {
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
	void limitOfTheLogGrowsWithTheStateAndDoesNotFallWithIt() {
		this.lastBytes = 1000;
		this.logBytes = 2 * RaftLog.FILE_BYTES + 15_999;
		assertThat(this.policy.isLogFull()).isFalse();
		this.policy.applied(50, 1);
		this.lastBytes = 1;
		assertThat(this.policy.isLogFull()).isFalse();
	}

	private void take(Closure done) {
		this.taken.incrementAndGet();
		this.policy.applied(0, this.appliedDuringSnapshot);
		done.run(this.outcome);
	}

}
