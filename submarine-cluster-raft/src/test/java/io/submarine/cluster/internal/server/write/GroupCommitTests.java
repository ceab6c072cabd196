package io.submarine.cluster.internal.server.write;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.server.raft.Proposal;
import io.submarine.cluster.internal.server.replicated.TestClient;
import io.submarine.cluster.internal.support.concurrent.CountingLoop;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class GroupCommitTests {

	private final List<Task> log = new ArrayList<>();

	private final List<String> outcomes = new ArrayList<>();

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final CountingLoop loop = new CountingLoop(this.time);

	private int idle;

	/** Whether the Raft node accepts or rejects a log entry synchronously. */
	private boolean direct = true;

	private GroupCommit commits(GroupCommit.Limits limits) {
		GroupCommit commits = new GroupCommit(limits, this.loop,
				new TestHost((task) -> this.log.add(task) && this.direct, () -> this.idle++));
		commits.startLeading(3);
		return commits;
	}

	private void advance(long millis) {
		this.time.advance(Duration.ofMillis(millis));
	}

	private GroupCommit commits() {
		return commits(new GroupCommit.Limits(100, 1 << 20, 1 << 16, 1));
	}

	private void submit(GroupCommit commits, String key) {
		submit(commits, TestClient.put(key, "v"), this.time.nanoTime() + TimeUnit.MINUTES.toNanos(1));
	}

	private void submit(GroupCommit commits, Command command, long deadline) {
		submit(commits, command, 0, deadline);
	}

	private void submit(GroupCommit commits, Command command, long term, long deadline) {
		submit(commits, command, term, 0, deadline);
	}

	private void submitInFlow(GroupCommit commits, String key, long flow) {
		submit(commits, TestClient.put(key, "v").toBuilder().setSession(5).build(), 0, flow, Long.MAX_VALUE);
	}

	private void submit(GroupCommit commits, Command command, long term, long flow, long deadline) {
		commits.submit(new PendingCommand(command, term, flow, deadline,
				(reply) -> this.outcomes.add(command.getPut().getKey() + " applied"),
				(refusal) -> this.outcomes.add(command.getPut().getKey() + " " + refusal.getCode())), null);
	}

	private static CommandBatch batch(Task task) {
		return ((Proposal) task.getDone()).entry().content();
	}

	private static List<String> keys(Task task) {
		return batch(task).getCommandsList().stream().map((command) -> command.getPut().getKey()).toList();
	}

	private static void apply(Task task) {
		int count = batch(task).getCommandsCount();
		((Proposal) task.getDone()).entry()
			.applied(IntStream.range(0, count).mapToObj((i) -> Reply.getDefaultInstance()).toList());
	}

	@Test
	void exceptionDuringAProposalLeavesTheOutcomeUnknown() {
		GroupCommit.Limits limits = new GroupCommit.Limits(100, 1 << 20, 1 << 16, 1);
		GroupCommit commits = new GroupCommit(limits, this.loop, new TestHost((task) -> {
			throw new IllegalStateException("thrown after the append");
		}, () -> this.idle++));
		commits.startLeading(3);
		submit(commits, "a");
		assertThat(this.outcomes).containsExactly("a OUTCOME_UNKNOWN");
	}

	@Test
	void singleCommandIsProposedImmediately() {
		submit(commits(), "a");
		assertThat(this.log).hasSize(1);
		assertThat(batch(this.log.get(0)).getTimeMillis()).isEqualTo(77);
		assertThat(this.log.get(0).getExpectedTerm()).isEqualTo(3);
	}

	@Test
	void commandsAreBatchedIntoTheNextLogEntryWhileALogEntryIsInFlight() {
		GroupCommit commits = commits();
		List.of("a", "b", "c", "d").forEach((key) -> submit(commits, key));
		assertThat(this.log).hasSize(1);
		apply(this.log.get(0));
		assertThat(this.log).hasSize(2);
		assertThat(keys(this.log.get(1))).containsExactly("b", "c", "d");
		assertThat(this.idle).isZero();
		apply(this.log.get(1));
		assertThat(this.outcomes).containsExactly("a applied", "b applied", "c applied", "d applied");
		assertThat(this.idle).isOne();
	}

	// Such a command could overtake earlier commands of its caller that were rejected
	// when this server lost its leadership.
	@Test
	void commandForAnEarlierTermIsRejected() {
		GroupCommit commits = commits();
		submit(commits, TestClient.put("earlier", "v"), 2, Long.MAX_VALUE);
		submit(commits, TestClient.put("present", "v"), 3, Long.MAX_VALUE);
		assertThat(this.outcomes).containsExactly("earlier NO_QUORUM");
		assertThat(keys(this.log.get(0))).containsExactly("present");
	}

	@ParameterizedTest
	@CsvSource({ "0, 1", "999, 1", "1000, 2", "2500, 3", "80000, 4" })
	void numberOfPipelinedLogEntriesGrowsWithTheRoundTripTime(long micros, int entries) {
		GroupCommit commits = commits(GroupCommit.Limits.DEFAULT);
		commits.setRoundTrip(TimeUnit.MICROSECONDS.toNanos(micros));
		for (String key : List.of("a", "b", "c", "d", "e")) {
			submit(commits, key);
			advance(20);
		}
		assertThat(this.log).hasSize(entries);
	}

	@Test
	void entriesInFlightAreSpreadOverTheRoundTrip() {
		GroupCommit commits = commits(GroupCommit.Limits.DEFAULT);
		commits.setRoundTrip(TimeUnit.MILLISECONDS.toNanos(40));
		List.of("a", "b", "c").forEach((key) -> submit(commits, key));
		advance(9);
		assertThat(this.log).hasSize(1);
		advance(1);
		submit(commits, "d");
		advance(10);
		assertThat(this.log).map(GroupCommitTests::keys).containsExactly(List.of("a"), List.of("b", "c"), List.of("d"));
		assertThat(this.loop.pending()).isZero();
	}

	// JRaft could reject the queued log entry and accept the next one, which would
	// reorder the commands.
	@Test
	void pipeliningPausesUntilALogEntryThatJRaftQueuedAsynchronouslyIsApplied() {
		GroupCommit commits = commits(GroupCommit.Limits.DEFAULT);
		commits.setRoundTrip(TimeUnit.MILLISECONDS.toNanos(4));
		submit(commits, "a");
		advance(1);
		this.direct = false;
		submit(commits, "b");
		advance(1);
		this.direct = true;
		submit(commits, "c");
		apply(this.log.get(0));
		assertThat(this.log).hasSize(2);
		apply(this.log.get(1));
		advance(1);
		submit(commits, "d");
		assertThat(this.log).map(GroupCommitTests::keys)
			.containsExactly(List.of("a"), List.of("b"), List.of("c"), List.of("d"));
	}

	@Test
	void batchSizeIsLimitedAndAnOversizedCommandGetsItsOwnLogEntry() {
		int size = TestClient.put("a", "v").getSerializedSize();
		GroupCommit commits = commits(new GroupCommit.Limits(100, 1 << 20, 2L * size, 1));
		List.of("a", "b", "c", "d").forEach((key) -> submit(commits, key));
		submit(commits, TestClient.put("large", "v".repeat(1000)), Long.MAX_VALUE);
		apply(this.log.get(0));
		assertThat(keys(this.log.get(1))).containsExactly("b", "c");
		apply(this.log.get(1));
		assertThat(keys(this.log.get(2))).containsExactly("d");
		apply(this.log.get(2));
		assertThat(keys(this.log.get(3))).containsExactly("large");
	}

	@Test
	void commandIsRejectedWhenTooManyCommandsArePending() {
		GroupCommit commits = commits(new GroupCommit.Limits(2, 1 << 20, 1 << 16, 1));
		List.of("a", "b", "c").forEach((key) -> submit(commits, key));
		assertThat(this.outcomes).containsExactly("c QUEUE_FULL");
		apply(this.log.get(0));
		submit(commits, "d");
		assertThat(this.outcomes).containsExactly("c QUEUE_FULL", "a applied");
	}

	// If the rejection is lost, the client retries the rejected command, which must still
	// be applied before its later commands.
	@Test
	void queueFullRejectionAlsoRejectsTheClientsLaterWritesToPreserveTheirOrder() {
		GroupCommit commits = commits(new GroupCommit.Limits(1, 1 << 20, 1 << 16, 1));
		List.of("a", "b", "c").forEach((key) -> submitInFlow(commits, key, 1));
		apply(this.log.get(0));
		submitInFlow(commits, "d", 1);
		submitInFlow(commits, "d", 2);
		apply(this.log.get(1));
		assertThat(this.outcomes).containsExactly("b QUEUE_FULL", "c QUEUE_FULL", "a applied", "d NO_QUORUM",
				"d applied");
	}

	@Test
	void commandThatExceedsTheQueuesByteLimitIsAcceptedOnlyIfNothingIsPending() {
		GroupCommit commits = commits(new GroupCommit.Limits(100, 10, 1 << 16, 1));
		submit(commits, TestClient.put("large", "v".repeat(1000)), Long.MAX_VALUE);
		submit(commits, "b");
		assertThat(this.outcomes).containsExactly("b QUEUE_FULL");
		assertThat(this.log).hasSize(1);
	}

	@Test
	void orderedCommandPastItsDeadlineIsStillProposedBeforeLaterCommands() {
		GroupCommit commits = commits();
		submitInFlow(commits, "a", 1);
		submit(commits, TestClient.put("late", "v").toBuilder().setSession(5).build(), 0, 1, this.time.nanoTime() - 1);
		submitInFlow(commits, "c", 1);
		submitInFlow(commits, "late", 2);
		apply(this.log.get(0));
		// The state machine ignores the second attempt as a duplicate.
		assertThat(keys(this.log.get(1))).containsExactly("late", "c", "late");
	}

	@Test
	void unorderedCommandPastItsDeadlineIsRejectedInsteadOfProposed() {
		GroupCommit commits = commits();
		submit(commits, "a");
		submit(commits, TestClient.put("late", "v"), this.time.nanoTime() - 1);
		submit(commits, "c");
		apply(this.log.get(0));
		assertThat(keys(this.log.get(1))).containsExactly("c");
		assertThat(this.outcomes).contains("late QUEUE_FULL");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			EPERM         | Is not leader.                                | NO_QUORUM
			EPERM         | expected_term=3 doesn't match current_term=4  | NO_QUORUM
			EBUSY         | Is transferring leadership.                   | NO_QUORUM
			EBUSY         | Node is busy, has too many tasks.             | UNAVAILABLE
			ENODESHUTDOWN | Node is shutting down.                        | NO_QUORUM
			EPERM         | Leader stepped down                           | OUTCOME_UNKNOWN
			EPERM         | words of a later release                      | OUTCOME_UNKNOWN
			ESTATEMACHINE | it threw                                      | OUTCOME_UNKNOWN
			EIO           | disk                                          | OUTCOME_UNKNOWN
			""")
	void onlyAnEntryThatCertainlyNeverEnteredTheLogIsReportedAsNotApplied(RaftError error, String words, String code) {
		GroupCommit commits = commits();
		submit(commits, "a");
		this.log.get(0).getDone().run(new Status(error, "%s", words));
		assertThat(this.outcomes).containsExactly("a " + code);
		assertThat(commits.isIdle()).isTrue();
	}

	@Test
	void failureCallbackIsIgnoredAfterTheCommandWasApplied() {
		submit(commits(), "a");
		apply(this.log.get(0));
		this.log.get(0).getDone().run(new Status(RaftError.EPERM, "Leader stepped down"));
		assertThat(this.outcomes).containsExactly("a applied");
	}

	@Test
	void queuedCommandsAreRejectedWhenTheLeaderStepsDown() {
		GroupCommit commits = commits();
		submit(commits, "a");
		submit(commits, "b");
		commits.stopLeading();
		submit(commits, "c");
		assertThat(this.outcomes).containsExactly("b NO_QUORUM", "c NO_QUORUM");
		apply(this.log.get(0));
		assertThat(this.outcomes).endsWith("a applied");
	}

	@Test
	void writesOfAClientStayInOrderAfterAFailedLeadershipTransfer() {
		GroupCommit commits = commits();
		List.of("a", "b").forEach((key) -> submitInFlow(commits, key, 1));
		commits.stopLeading();
		apply(this.log.get(0));
		commits.startLeading(3);
		submitInFlow(commits, "c", 1);
		submitInFlow(commits, "b", 2);
		apply(this.log.get(1));
		assertThat(this.outcomes).containsExactly("b NO_QUORUM", "a applied", "c NO_QUORUM", "b applied");
	}

	@Test
	void queuedAndNewCommandsAreRejectedAfterClose() {
		GroupCommit commits = commits();
		submit(commits, "a");
		submit(commits, "b");
		commits.close(RequestRefusals.unavailable("stopping"));
		submit(commits, "c");
		assertThat(this.outcomes).containsExactly("b UNAVAILABLE", "c UNAVAILABLE");
	}

	@Test
	void exceptionInOneCallbackDoesNotAffectOtherCommandsInTheBatch() {
		GroupCommit commits = commits();
		submit(commits, "a");
		commits.submit(new PendingCommand(TestClient.put("bad", "v"), 0, 0, Long.MAX_VALUE, (reply) -> {
			throw new IllegalStateException("thrown by a test");
		}, (refusal) -> {
			throw new IllegalStateException("thrown by a test");
		}), null);
		submit(commits, "c");
		apply(this.log.get(0));
		apply(this.log.get(1));
		assertThat(this.outcomes).containsExactly("a applied", "c applied");
	}

}
