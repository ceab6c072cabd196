package io.submarine.cluster.internal.server.raft;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import com.alipay.sofa.jraft.util.JRaftServiceLoader;
import com.alipay.sofa.jraft.util.timer.RaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;
import org.junit.jupiter.api.Test;

import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import io.submarine.cluster.internal.support.concurrent.TimeoutExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

class ElectionTimerTests {

	private final ManualTimer timer = new ManualTimer();

	private long now = TimeUnit.SECONDS.toNanos(50);

	private long lastMessage = this.now;

	private long extension;

	private int elections;

	private final ElectionTimer election = new ElectionTimer(this.timer, () -> this.lastMessage, () -> this.extension,
			() -> this.now);

	@Test
	void electionStartsOneTimeoutAfterTheLeadersLastMessage() throws Exception {
		Timeout timeout = begin();
		pass(100);
		this.lastMessage = this.now;
		pass(600);
		this.timer.expire();
		assertThat(this.elections).isZero();
		assertThat(this.timer.lastMillis()).isEqualTo(102);
		pass(102);
		this.timer.expire();
		assertThat(this.elections).isOne();
		assertThat(timeout.isExpired()).isTrue();
	}

	@Test
	void noElectionStartsWhileTheLeaderKeepsSendingMessages() throws Exception {
		begin();
		for (int i = 0; i < 50; i++) {
			pass(690);
			this.lastMessage = this.now;
			pass(10);
			this.timer.expire();
		}
		assertThat(this.elections).isZero();
		assertThat(this.timer.waiting()).isOne();
	}

	@Test
	void pendingElectionTimeoutAdaptsWhenTheTimeoutExtensionGrowsOrShrinks() throws Exception {
		begin();
		this.extension = TimeUnit.SECONDS.toNanos(4);
		pass(710);
		this.timer.expire();
		assertThat(this.elections).isZero();
		assertThat(this.timer.lastMillis()).isEqualTo(702);
		this.extension = TimeUnit.MILLISECONDS.toNanos(500);
		pass(702);
		this.timer.expire();
		assertThat(this.elections).isOne();
	}

	@Test
	void candidateWaitsLongerAfterEachFailedElection() throws Exception {
		SimulatedScheduler time = new SimulatedScheduler();
		VoteTimer votes = new VoteTimer(this.timer, new TimeoutExtension(time), time);
		List<Long> waited = new ArrayList<>();
		for (int candidacy = 0; candidacy < 6; candidacy++) {
			time.advance((candidacy == 5) ? Duration.ofMinutes(2) : Duration.ZERO);
			Duration start = time.elapsed();
			Timeout timeout = votes.newTimeout((expired) -> waited.add(time.elapsed().minus(start).toMillis()), 700,
					TimeUnit.MILLISECONDS);
			while (!timeout.isExpired()) {
				time.advance(Duration.ofMillis(this.timer.lastMillis() + 1));
				this.timer.expire();
			}
		}
		assertThat(waited.get(0)).isBetween(700L, 710L);
		assertThat(waited.get(1)).isBetween(2100L, 2110L);
		assertThat(waited.get(2)).isBetween(6300L, 6310L);
		assertThat(waited.get(4)).as("the limit").isBetween(20_700L, 20_710L);
		assertThat(waited.get(5)).as("a later election").isBetween(700L, 710L);
	}

	@Test
	void rescheduledTimeoutCanStillBeCancelled() throws Exception {
		Timeout timeout = begin();
		pass(700);
		this.lastMessage = this.now;
		this.timer.expire();
		assertThat(timeout.cancel()).isTrue();
		assertThat(timeout.isCancelled()).isTrue();
		assertThat(this.timer.waiting()).isZero();
		assertThat(timeout.cancel()).isFalse();
	}

	@Test
	void noElectionStartsIfTheTimeoutIsCancelledJustAsItExpires() throws Exception {
		Timeout timeout = begin();
		pass(800);
		Waiting expiring = this.timer.take();
		timeout.cancel();
		expiring.task().run(expiring);
		assertThat(this.elections).isZero();
		assertThat(this.timer.waiting()).isZero();
	}

	@Test
	void expiringTheTimeoutEarlyStartsExactlyOneElection() throws Exception {
		Timeout timeout = begin();
		this.election.expireAfter(TimeUnit.MILLISECONDS.toNanos(50));
		Waiting scheduled = this.timer.take();
		this.timer.expire();
		assertThat(this.elections).isOne();
		assertThat(timeout.isExpired()).isTrue();
		pass(800);
		scheduled.task().run(scheduled);
		assertThat(this.elections).isOne();
	}

	@Test
	void triggeringTheElectionTimeoutEarlyTwiceStartsASecondElectionIfTheFirstFails() throws Exception {
		begin();
		this.timer.take();
		this.election.expireAfter(TimeUnit.MILLISECONDS.toNanos(50));
		this.election.expireAfter(TimeUnit.MILLISECONDS.toNanos(400));
		this.timer.expire();
		Timeout next = begin();
		this.timer.expire();
		assertThat(this.elections).isEqualTo(2);
		assertThat(next.isExpired()).isTrue();
	}

	@Test
	void earlyElectionIsSkippedIfAMessageFromALeaderArrivesFirst() throws Exception {
		begin();
		this.election.expireAfter(TimeUnit.MILLISECONDS.toNanos(50));
		this.lastMessage = this.now + 1;
		this.timer.take();
		this.timer.expire();
		assertThat(this.elections).isZero();
	}

	@Test
	void earlyElectionIsNotScheduledAfterTheNodeHasStoppedItsTimer() {
		begin().cancel();
		this.election.stop();
		this.election.expireAfter(TimeUnit.MILLISECONDS.toNanos(50));
		assertThat(this.timer.waiting()).isZero();
	}

	@Test
	void factoryCreatesTheCustomElectionTimerOnlyWhileANodeOfThisLibraryStarts() {
		ElectionTimer.Factory timers = new ElectionTimer.Factory();
		List<Timer> made = new ArrayList<>();
		JRaftNode node = mock(JRaftNode.class);
		given(node.electionTimer(any()))
			.willAnswer((call) -> new ElectionTimer(call.getArgument(0), () -> 0, () -> 0, () -> 0));
		boolean started = ElectionTimer.Factory.start(node,
				() -> made.add(timers.getElectionTimer(false, "a name of JRaft's")));
		made.add(timers.getElectionTimer(false, "of a node that is not ours"));
		made.forEach(Timer::stop);
		assertThat(started).isTrue();
		assertThat(made.get(0)).isInstanceOf(ElectionTimer.class);
		assertThat(made.get(1)).isNotInstanceOf(ElectionTimer.class);
	}

	@Test
	void jraftServiceLoaderFindsTheCustomElectionTimerFactory() {
		assertThat(JRaftServiceLoader.load(RaftTimerFactory.class).first()).isInstanceOf(ElectionTimer.Factory.class);
	}

	@Test
	void stepDownTimerOfTheOnlyVoterIsSuspendedUntilAMembershipChangeStarts() throws Exception {
		AtomicInteger checks = new AtomicInteger();
		StepDownTimer stepDown = new StepDownTimer(this.timer, () -> true);
		stepDown.newTimeout((timeout) -> checks.incrementAndGet(), 350, TimeUnit.MILLISECONDS);
		this.timer.expire();
		assertThat(checks).hasValue(0);
		assertThat(this.timer.waiting()).isZero();
		stepDown.resume();
		this.timer.expire();
		assertThat(checks).hasValue(1);
	}

	private Timeout begin() {
		return this.election.newTimeout((timeout) -> this.elections++, 700, TimeUnit.MILLISECONDS);
	}

	private void pass(long millis) {
		this.now += TimeUnit.MILLISECONDS.toNanos(millis);
	}

	private static final class ManualTimer implements Timer {

		private final Deque<Waiting> waiting = new ArrayDeque<>();

		private long lastNanos;

		@Override
		public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
			this.lastNanos = unit.toNanos(delay);
			Waiting timeout = new Waiting(this, task);
			this.waiting.add(timeout);
			return timeout;
		}

		@Override
		public Set<Timeout> stop() {
			return Set.of();
		}

		Waiting take() {
			return this.waiting.remove();
		}

		void expire() throws Exception {
			Waiting next = take();
			next.task().run(next);
		}

		int waiting() {
			return this.waiting.size();
		}

		long lastMillis() {
			return TimeUnit.NANOSECONDS.toMillis(this.lastNanos);
		}

	}

	private record Waiting(ManualTimer owner, TimerTask task) implements Timeout {

		@Override
		public Timer timer() {
			return this.owner;
		}

		@Override
		public boolean isExpired() {
			return false;
		}

		@Override
		public boolean isCancelled() {
			return !this.owner.waiting.contains(this);
		}

		@Override
		public boolean cancel() {
			return this.owner.waiting.remove(this);
		}

	}

}
