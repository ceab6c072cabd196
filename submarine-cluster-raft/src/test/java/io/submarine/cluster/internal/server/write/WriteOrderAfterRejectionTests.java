package io.submarine.cluster.internal.server.write;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.server.raft.Proposal;
import io.submarine.cluster.internal.server.replicated.TestClient;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that later commands of a flow never overtake a rejected command, even across
 * terms. A flow is an ordered sequence of commands in one session, and a client starts a
 * new flow to retry after a rejection.
 */
class WriteOrderAfterRejectionTests {

	private static final long TERM = 3;

	private static final long SESSION = 7;

	private static final Refusal SHORT_OF_DISK = RequestRefusals.unavailable("short of disk");

	private final List<Task> log = new ArrayList<>();

	private final List<String> outcomes = new ArrayList<>();

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final GroupCommit commits = new GroupCommit(new GroupCommit.Limits(100, 1 << 20, 1 << 16, 1),
			this.time.newLoop("timer"), new TestHost(this.log::add));

	WriteOrderAfterRejectionTests() {
		this.commits.startLeading(TERM);
	}

	@Test
	void rejectingAWriteAlsoRejectsTheClientsNextPipelinedWriteForTheSameReason() {
		this.commits.submit(command(SESSION, 1, "a"), SHORT_OF_DISK);
		submit(command(SESSION, 1, "b"));
		assertThat(this.outcomes).containsExactly("a UNAVAILABLE", "b UNAVAILABLE");
		assertThat(this.log).isEmpty();
	}

	@Test
	void writesAreAcceptedAgainWhenTheClientResendsThemAfterARejection() {
		this.commits.submit(command(SESSION, 1, "a"), SHORT_OF_DISK);
		submit(command(SESSION, 2, "a"));
		submit(command(SESSION, 2, "b"));
		apply();
		assertThat(this.outcomes).containsExactly("a UNAVAILABLE", "a applied");
		apply();
		assertThat(this.outcomes).endsWith("b applied");
	}

	@Test
	void rejectionDoesNotAffectOtherSessionsOrUnorderedCommands() {
		this.commits.submit(command(SESSION, 1, "a"), SHORT_OF_DISK);
		submit(command(SESSION + 1, 1, "b"));
		apply();
		submit(command(SESSION, 0, "c"));
		apply();
		assertThat(this.outcomes).containsExactly("a UNAVAILABLE", "b applied", "c applied");
	}

	@Test
	void commandsSubmittedBeforeARejectedCommandAreStillApplied() {
		submit(command(SESSION, 1, "a"));
		submit(command(SESSION, 1, "b"));
		this.commits.submit(command(SESSION, 1, "c"), SHORT_OF_DISK);
		apply();
		apply();
		assertThat(this.outcomes).containsExactly("c UNAVAILABLE", "a applied", "b applied");
	}

	// JRaft rejects log entries during a leadership transfer. If the transfer fails, the
	// leader continues in the same term.
	@Test
	void laterCommandsOfTheSessionAreRejectedInOrderWhenJRaftRejectsALogEntry() {
		submit(command(SESSION, 1, "a"));
		submit(command(SESSION, 1, "b"));
		submit(command(SESSION + 1, 1, "other"));
		this.log.remove(0).getDone().run(new Status(RaftError.EBUSY, "Is transferring leadership."));
		submit(command(SESSION, 1, "c"));
		apply();
		assertThat(this.outcomes).containsExactly("a NO_QUORUM", "b NO_QUORUM", "c NO_QUORUM", "other applied");
		assertThat(this.log).isEmpty();
		assertThat(this.commits.isIdle()).isTrue();
	}

	// A client may learn of a new leader before that leader accepts commands.
	@Test
	void writesOfAClientStayInOrderIfTheFirstArrivesBeforeTheLeaderIsReady() {
		this.commits.stopLeading();
		submit(command(TERM + 1, SESSION, 1, "a"));
		this.commits.startLeading(TERM + 1);
		submit(command(TERM + 1, SESSION, 1, "b"));
		submit(command(TERM + 1, SESSION, 2, "a"));
		apply();
		submit(command(TERM + 1, SESSION, 2, "b"));
		apply();
		assertThat(this.outcomes).containsExactly("a NO_QUORUM", "b NO_QUORUM", "a applied", "b applied");
	}

	@Test
	void writesPipelinedBehindARejectedWriteAreStillRejectedInTheNextTerm() {
		this.commits.submit(command(SESSION, 1, "a"), SHORT_OF_DISK);
		this.commits.stopLeading();
		this.commits.startLeading(TERM + 1);
		submit(command(SESSION, 1, "earlier term"));
		submit(command(TERM + 1, SESSION, 1, "b"));
		submit(command(TERM + 1, SESSION, 2, "a"));
		apply();
		assertThat(this.outcomes).containsExactly("a UNAVAILABLE", "earlier term NO_QUORUM", "b UNAVAILABLE",
				"a applied");
	}

	@Test
	void delayedWriteFromARejectedAttemptIsStillRejectedAfterTheClientRetried() {
		this.commits.submit(command(SESSION, 1, "a"), SHORT_OF_DISK);
		submit(command(SESSION, 2, "a"));
		apply();
		submit(command(SESSION, 1, "c"));
		assertThat(this.outcomes).containsExactly("a UNAVAILABLE", "a applied", "c UNAVAILABLE");
	}

	@Test
	void writeFromAnOldConnectionIsRejectedOnceTheClientWritesOnANewConnection() {
		submit(command(SESSION, 2, "new"));
		submit(command(SESSION, 1, "old"));
		apply();
		assertThat(this.outcomes).containsExactly("old NO_QUORUM", "new applied");
	}

	// The leader steps down and is reelected before the outcome of the first command is
	// known.
	@Test
	void clientsNextWriteIsRejectedIfItsPreviousWriteHasAnUnknownOutcome() {
		submit(command(SESSION, 1, "a"));
		this.commits.stopLeading();
		this.log.remove(0).getDone().run(new Status(RaftError.EPERM, "Leader stepped down."));
		this.commits.startLeading(TERM + 2);
		submit(command(TERM + 2, SESSION, 1, "b"));
		assertThat(this.outcomes).containsExactly("a OUTCOME_UNKNOWN", "b NO_QUORUM");
	}

	@Test
	void queuedWriteIsRejectedIfSeveralEarlierWritesHaveAnUnknownOutcome() {

		GroupCommit distant = new GroupCommit(new GroupCommit.Limits(100, 1 << 20, 1 << 16, 2),
				this.time.newLoop("timer"), new TestHost(this.log::add));
		distant.startLeading(TERM);
		distant.setRoundTrip(1_000_000);
		List.of("a", "b", "c").forEach((key) -> {
			this.time.advance(Duration.ofMillis(1));
			distant.submit(command(SESSION, 1, key), null);
		});
		assertThat(this.log).hasSize(2);
		List.copyOf(this.log)
			.forEach((entry) -> entry.getDone().run(new Status(RaftError.EPERM, "Leader stepped down.")));
		assertThat(this.outcomes).containsExactlyInAnyOrder("a OUTCOME_UNKNOWN", "b OUTCOME_UNKNOWN", "c NO_QUORUM");
		assertThat(this.log).hasSize(2);
	}

	@Test
	void recordedRejectionsAreDiscardedAfterTheirSessionsEnd() {
		Set<Long> ended = new HashSet<>();
		RejectedFlows flows = new RejectedFlows(ended::contains);
		for (long session = 1; session <= 10_000; session++) {
			flows.add(command(session, 1, "a"), SHORT_OF_DISK);
			if (session > 10) {
				ended.add(session);
			}
		}
		assertThat(flows.size()).isLessThan(100);
		assertThat(flows.contains(command(10, 1, "b"))).isTrue();
	}

	@Test
	void numberOfRecordedRejectionsIsLimitedEvenForSessionsThatNeverExisted() {
		RejectedFlows flows = new RejectedFlows((session) -> false, 100);
		for (long session = 1; session <= 10_000; session++) {
			flows.add(command(session, 1, "a"), SHORT_OF_DISK);
		}
		assertThat(flows.size()).isEqualTo(100);
		assertThat(flows.contains(command(10_000, 1, "b"))).isTrue();
	}

	@Test
	void rejectedCommandFromAnotherCallerDoesNotBlockTheSessionOwnersCommands() {
		RejectedFlows flows = new RejectedFlows((session) -> false);
		PendingCommand own = command(1, 1, "a");
		flows.add(new PendingCommand(own.command().toBuilder().setOwner(9).build(), 0, Long.MAX_VALUE, 0, (reply) -> {
		}, (refusal) -> {
		}), SHORT_OF_DISK);
		assertThat(flows.contains(own)).isFalse();
	}

	private void submit(PendingCommand command) {
		this.commits.submit(command, null);
	}

	private void apply() {
		GroupCommit.LogEntry entry = ((Proposal) this.log.remove(0).getDone()).entry();
		entry.applied(entry.content().getCommandsList().stream().map((command) -> Reply.getDefaultInstance()).toList());
	}

	private PendingCommand command(long session, long flow, String key) {
		return command(TERM, session, flow, key);
	}

	private PendingCommand command(long term, long session, long flow, String key) {
		Command put = TestClient.put(key, "v").toBuilder().setSession(session).build();
		return new PendingCommand(put, term, flow, Long.MAX_VALUE, (reply) -> this.outcomes.add(key + " applied"),
				(refusal) -> this.outcomes.add(key + " " + refusal.getCode()));
	}

}
