package io.submarine.cluster.internal.server.raft;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.submarine.cluster.internal.protocol.FollowerTerm;
import io.submarine.cluster.internal.protocol.LeaderClaim;
import io.submarine.cluster.internal.support.concurrent.CountingLoop;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The leader of term 7 has the followers {@code b} and {@code c}. Before each test,
 * {@code c} has responded faster than {@code b}.
 */
class FollowerPollTests {

	private static final Duration PATIENCE = Duration.ofNanos(FollowerPoll.PATIENCE_NANOS);

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final CountingLoop timer = new CountingLoop(this.time);

	private final List<Heartbeat> unanswered = new ArrayList<>();

	private final List<Boolean> results = new ArrayList<>();

	private final FollowerPoll poll = new FollowerPoll(
			(follower, onResponse) -> this.unanswered.add(new Heartbeat(follower, onResponse)), this.timer,
			Runnable::run);

	@BeforeEach
	void compareFollowers() {
		confirm("b", "c");
		respond("c", 7);
		respond("b", 7);
		assertThat(this.results).containsExactly(true);
		this.results.clear();
	}

	@Test
	void readsAskOnlyTheFasterFollowerAndShareATimer() {
		for (int read = 0; read < 100; read++) {
			confirm("b", "c");
			this.time.advance(PATIENCE.dividedBy(20));
			assertThat(asked()).containsExactly("c");
			respond("c", 7);
		}
		assertThat(this.results).hasSize(100).containsOnly(true);
		assertThat(this.timer.scheduled()).isLessThan(10);
		this.time.advance(PATIENCE);
		assertThat(this.timer.pending()).isZero();
	}

	@Test
	void frozenFollowerDelaysOnlyOneRead() {
		confirm("b", "c");
		this.time.advance(PATIENCE);
		assertThat(asked()).containsExactly("c", "b");
		respond("b", 7);
		confirm("b", "c");
		respond("b", 7);
		this.unanswered.clear();
		confirm("b", "c");
		assertThat(asked()).containsExactly("b");
		assertThat(this.results).containsExactly(true, true);
	}

	@Test
	void slowFollowerStillConfirmsIfTheOtherFollowerHasFailed() {
		confirm("b", "c");
		this.time.advance(PATIENCE);
		take("b").accept(null);
		assertThat(this.results).isEmpty();
		respond("c", 7);
		assertThat(this.results).containsExactly(true);
	}

	@Test
	void failureAsksTheOtherFollowerImmediatelyAndOnce() {
		confirm("b", "c");
		take("c").accept(null);
		assertThat(asked()).containsExactly("b");
		this.time.advance(PATIENCE);
		respond("b", 7);
		assertThat(asked()).isEmpty();
		assertThat(this.results).containsExactly(true);
	}

	/** A server that is elected again sends its heartbeats in the new term. */
	@Test
	void followersInALaterTermDoNotConfirm() {
		confirm("b", "c");
		respond("c", 9);
		respond("b", 9);
		assertThat(this.results).containsExactly(false);
	}

	@Test
	void rareReadAsksBothFollowersWithoutATimer() {
		this.time.advance(Duration.ofNanos(FollowerPoll.COMPARISON_NANOS));
		confirm("b", "c");
		assertThat(asked()).containsExactly("b", "c");
		assertThat(this.timer.scheduled()).isZero();
	}

	@Test
	void replacedFollowerIsNotAsked() {
		confirm("b", "d");
		assertThat(asked()).containsExactly("b", "d");
	}

	private void confirm(String... followers) {
		this.poll.confirm(LeaderClaim.newBuilder().setTerm(7).addAllFollowers(List.of(followers)).build(),
				this.results::add);
	}

	private List<String> asked() {
		return this.unanswered.stream().map(Heartbeat::follower).toList();
	}

	private void respond(String follower, long term) {
		take(follower).accept(FollowerTerm.newBuilder().setFollower(follower).setTerm(term).build());
	}

	private Consumer<@Nullable FollowerTerm> take(String follower) {
		return this.unanswered.remove(asked().indexOf(follower)).onResponse();
	}

	private record Heartbeat(String follower, Consumer<@Nullable FollowerTerm> onResponse) {
	}

}
