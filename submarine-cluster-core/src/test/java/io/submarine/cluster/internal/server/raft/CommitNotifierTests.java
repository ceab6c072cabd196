package io.submarine.cluster.internal.server.raft;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.internal.support.concurrent.CountingLoop;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class CommitNotifierTests implements CommitNotifier.Followers {

	private static final PeerId FAST = new PeerId("fast", 1);

	private static final PeerId SLOW = new PeerId("slow", 1);

	private final Map<PeerId, Long> confirmed = new HashMap<>();

	private final List<PeerId> heartbeats = new ArrayList<>();

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final CountingLoop loop = new CountingLoop(this.time);

	private final CommitNotifier notifier = new CommitNotifier(this.loop, this);

	private long index;

	@Test
	void commitOfAnIsolatedWriteSendsHeartbeatsImmediatelyWithoutATimer() {
		for (int i = 0; i < 100; i++) {
			write(700, FAST, SLOW);
			assertThat(this.heartbeats).containsExactlyInAnyOrder(FAST, SLOW);
			this.heartbeats.clear();
			pass(50_000);
		}
		assertThat(this.loop.scheduled()).isZero();
	}

	@Test
	void slowFollowerGetsOneHeartbeatAfterItHasConfirmedTheEntry() {
		write(700, FAST);
		assertThat(this.heartbeats).containsExactly(FAST);
		confirm(SLOW);
		confirm(SLOW);
		assertThat(this.heartbeats).containsExactly(FAST, SLOW);
	}

	@Test
	void heartbeatToASlowFollowerIsSkippedIfAnotherLogEntryWasProposed() {
		write(700, FAST);
		this.notifier.proposed();
		confirm(SLOW);
		assertThat(this.heartbeats).containsExactly(FAST);
	}

	@Test
	void backToBackWritesScheduleFewTimersAndCauseHeartbeatsOnlyAfterTheLastWrite() {
		writeInALoop(1000, 500);
		assertThat(this.heartbeats).isEmpty();
		assertThat(this.loop.scheduled()).isLessThan(100);
		pass(9000);
		assertThat(this.heartbeats).containsExactlyInAnyOrder(FAST, SLOW);
		assertThat(this.loop.pending()).isZero();
	}

	@Test
	void backToBackWritesCauseNoHeartbeatsEvenIfCommitsAreSlow() {
		writeInALoop(100, 20_000);
		assertThat(this.heartbeats).isEmpty();
	}

	@Test
	void busyLeaderSendsNoHeartbeatsWhenItIsIdleForAMoment() {
		for (int i = 0; i < 100; i++) {
			this.notifier.proposed();
			pass(5000);
			write(700, FAST, SLOW);
			pass(200);
		}
		assertThat(this.heartbeats).isEmpty();
	}

	@Test
	void heartbeatsFollowAShortWriteBurstWithinAMillisecondEvenAfterALongBurst() {
		writeInALoop(100, 500);
		pass(50_000);
		writeInALoop(1, 500);
		pass(1000);
		assertThat(this.heartbeats).containsExactlyInAnyOrder(FAST, SLOW);
	}

	@Test
	void timerLeftFromAWriteBurstDoesNotDuplicateTheHeartbeatsOfALaterWrite() {
		writeInALoop(100, 500);
		pass(1000);
		this.heartbeats.clear();
		write(100, FAST, SLOW);
		pass(50_000);
		assertThat(this.heartbeats).containsExactlyInAnyOrder(FAST, SLOW);
	}

	/**
	 * Performs back-to-back writes. The first write of a burst looks like an isolated
	 * write, so its heartbeats are not counted.
	 */
	private void writeInALoop(int entries, long commitMicros) {
		write(commitMicros, FAST, SLOW);
		this.heartbeats.clear();
		for (int i = 0; i < entries; i++) {
			pass(200);
			write(commitMicros, FAST, SLOW);
		}
	}

	private void write(long commitMicros, PeerId... confirming) {
		this.notifier.proposed();
		this.index++;
		pass(commitMicros);
		List.of(confirming).forEach(this::confirm);
		this.notifier.committed(this.index);
	}

	private void confirm(PeerId follower) {
		this.confirmed.put(follower, this.index);
		this.notifier.sendHeartbeats();
	}

	private void pass(long micros) {
		this.time.advance(Duration.ofNanos(micros * 1000), () -> {
			assertThat(this.loop.pending()).isLessThanOrEqualTo(1);
			return false;
		});
	}

	@Override
	public List<PeerId> all() {
		return List.of(FAST, SLOW);
	}

	@Override
	public long confirmedIndex(PeerId follower) {
		return this.confirmed.getOrDefault(follower, -1L);
	}

	@Override
	public void sendHeartbeat(PeerId follower) {
		this.heartbeats.add(follower);
	}

}
