package io.submarine.cluster.internal.lock;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.lock.LeaderElection;
import io.submarine.cluster.lock.LeadershipEvent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@ExtendWith(OutputCaptureExtension.class)
class ElectionTests {

	private static final Duration LONG = Duration.ofSeconds(30);

	private final StateMachineClient client = new StateMachineClient();

	private final Candidate a = new Candidate("a");

	private final Candidate b = new Candidate("b");

	@AfterEach
	void stop() {
		this.a.locks.stop();
		this.b.locks.stop();
		this.client.stop();
	}

	@Test
	void firstCandidateBecomesLeaderAndAllCandidatesSeeTheSameLeader() {
		assertThat(this.a.election.leader()).isEmpty();
		this.a.join(true);
		this.b.join(false);
		assertThat(this.a.locks.election("x")).isSameAs(this.a.election);
		assertThat(this.a.events).containsExactly(new LeadershipEvent("x", true, this.a.election.token()));
		assertThat(this.b.election.token()).isZero();
		assertThat(this.a.election.leader()).contains("a");
		assertThat(this.b.election.leader()).contains("a");
		assertThat(this.a.election.key()).contains(this.a.locks.tickets("x", false).get("x").get(0).key());
		assertThat(this.b.election.key()).isEmpty();
	}

	@Test
	void queryingTheLeaderDoesNotJoinTheElection() {
		assertThat(this.b.locks.holder("x")).isEmpty();
		this.a.join(true);
		assertThat(this.b.locks.holder("x")).contains("a");
		this.a.locks.resign().join();
		assertThat(this.b.locks.holder("x")).isEmpty();
	}

	@Test
	void successorBecomesLeaderOnlyAfterTheResigningLeadersListenerReturns(CapturedOutput output) {
		this.a.join(true);
		this.b.join(false);
		CompletableFuture<Void> stopped = new CompletableFuture<>();
		this.a.listener = (event) -> stopped.join();
		CompletableFuture<Void> resigned = this.a.locks.resign();
		assertThat(this.a.election.isLeader()).isFalse();
		this.a.awaitEvents(true, false);
		await().until(() -> output.toString().contains("cannot leave election 'x' because a LeadershipEvent listener"));
		assertThat(resigned).isNotDone();
		assertThat(this.b.election.isLeader()).isFalse();
		stopped.complete(null);
		this.b.awaitEvents(false, true);
	}

	@Test
	void leaderThatLosesItsLeaseIsACandidateAgain() {
		this.a.join(true);
		this.b.join(false);
		this.client
			.expire(this.client.state().get(this.a.locks.tickets("x", false).get("x").get(0).key()).getLeaseId());
		this.a.awaitEvents(true, false);
		await().until(() -> this.a.election.leader().equals(Optional.of("b")));
		this.b.locks.resign().join();
		this.a.awaitEvents(true, false, true);
	}

	@Test
	void blockedListenerThatDelaysALeadershipLossEventIsLogged(CapturedOutput output) {
		CompletableFuture<Void> work = new CompletableFuture<>();
		this.a.listener = (event) -> work.join();
		try {
			this.a.join(true);
			this.client.expire(this.client.state().get(this.a.election.key().orElseThrow()).getLeaseId());
			await().atMost(LONG).until(() -> output.toString().contains("a LeadershipEvent listener has not returned"));
		}
		finally {
			work.complete(null);
		}
		this.a.awaitEvents(true, false, true);
	}

	@Test
	void leaderWhoseListenerThrowsResignsAndTriesAgain() {
		this.a.listener = (event) -> {
			if (this.a.events.size() < 3) {
				throw new IllegalStateException("can neither start nor stop");
			}
		};
		this.a.join(true, false, true);
		assertThat(this.a.election.token()).isGreaterThan(this.a.events.get(0).token());
	}

	@Test
	void candidateThatStartsWithoutAQuorumBecomesLeaderWhenTheQuorumReturns() {
		this.client.beforeApply((command) -> {
			throw new NotAppliedException(Reason.NO_QUORUM, "no leader", null);
		});
		this.a.join(false);
		this.client.beforeApply(null);
		this.a.awaitEvents(false, true);
	}

	private final class Candidate {

		private final List<LeadershipEvent> events = new CopyOnWriteArrayList<>();

		private final TicketLocks locks;

		private final LeaderElection election;

		private volatile Consumer<LeadershipEvent> listener = (event) -> {
		};

		Candidate(String id) {
			this.locks = new TicketLocks(ElectionTests.this.client, () -> id, Duration.ofSeconds(6), LONG, (event) -> {
				Consumer<LeadershipEvent> present = this.listener;
				this.events.add(event);
				present.accept(event);
			});
			this.election = this.locks.election("x");
		}

		void join(Boolean... leading) {
			this.locks.joinElections();
			awaitEvents(leading);
		}

		void awaitEvents(Boolean... leading) {
			await().atMost(LONG)
				.untilAsserted(
						() -> assertThat(this.events).extracting(LeadershipEvent::leader).containsExactly(leading));
		}

	}

}
