package io.submarine.cluster.internal.client.retry;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.internal.concurrent.SimulatedScheduler;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Submissions that outlive their process. A process that is killed is one whose journal
 * another one opens as it was at that moment.
 */
@SuppressWarnings("FutureReturnValueIgnored")
class JournalledQueueTests {

	@TempDir
	private Path folder;

	private final ScriptedSubmitter cluster = new ScriptedSubmitter();

	private final List<ExecutorService> threads = new ArrayList<>();

	private final List<RetryQueue> queues = new ArrayList<>();

	@AfterEach
	void stop() {
		this.threads.forEach(ExecutorService::shutdownNow);
		this.queues.forEach(RetryQueue::closeJournal);
	}

	private RetryQueue process(Path journal) {
		ExecutorService thread = Executors.newSingleThreadExecutor();
		this.threads.add(thread);
		RetryQueue queue = new RetryQueue(new RetryQueueSettings(100, 1_000_000, Duration.ZERO, journal), this.cluster,
				new SimulatedScheduler().newLoop("stands still"), thread);
		this.queues.add(queue);
		queue.start();
		return queue;
	}

	private Path first() {
		return this.folder.resolve("first");
	}

	/** The journal as it is now. */
	private Path killed(String name) throws IOException {
		return Files.copy(first(), this.folder.resolve(name));
	}

	private static CompletableFuture<Long> put(RetryQueue queue, String key, String value) {
		return queue.enqueue("put '%s'".formatted(key), ScriptedSubmitter.put(key, value), true);
	}

	private String value(String key) {
		return this.cluster.value(key);
	}

	@Test
	void acknowledgedSubmissionIsCommittedByTheNextProcess() throws IOException {
		RetryQueue queue = process(first());
		put(queue, "a", "1");
		put(queue, "b", "1");
		put(queue, "b", "2");
		this.cluster.dropHeld();
		RetryQueue next = process(killed("second"));
		this.cluster.applyUntil(() -> next.view().depth() == 0);
		assertThat(value("a")).isEqualTo("1");
		assertThat(value("b")).isEqualTo("2");
	}

	@Test
	void interruptEndsTheAttemptsAndTheJournalKeepsTheSubmission() throws Exception {
		CompletableFuture<Long> submitted = put(process(first()), "a", "1");
		this.cluster.dropHeld();
		this.threads.get(0).shutdownNow();
		assertThat(this.threads.get(0).awaitTermination(30, TimeUnit.SECONDS)).isTrue();
		assertThat(this.cluster.seen).hasSize(1);
		assertThat(submitted).failsWithin(Duration.ZERO)
			.withThrowableThat()
			.withCauseInstanceOf(OutcomeUnknownException.class);
		RetryQueue next = process(killed("second"));
		this.cluster.applyUntil(() -> next.view().depth() == 0);
		assertThat(value("a")).isEqualTo("1");
	}

	@Test
	void replacedSubmissionCompletesWithTheRevisionOfTheNewerOne() {
		RetryQueue queue = process(first());
		put(queue, "first", "1");
		this.cluster.awaitHeld();
		CompletableFuture<Long> old = put(queue, "a", "1");
		CompletableFuture<Long> newest = put(queue, "a", "2");
		assertThat(old).isNotDone();
		this.cluster.apply();
		this.cluster.apply();
		assertThat(old.join()).isEqualTo(newest.join()).isPositive();
		assertThat(value("a")).isEqualTo("2");
		assertThat(this.cluster.version("a")).isEqualTo(1);
	}

	@Test
	void submissionCommittedBeforeTheKillIsNotAppliedAgain() throws IOException {
		RetryQueue queue = process(first());
		CompletableFuture<Long> submitted = put(queue, "a", "1");
		Path atKill = killed("second");
		this.cluster.apply();
		submitted.join();
		this.cluster.putDirectly("a", "newer");
		RetryQueue next = process(atKill);
		this.cluster.applyUntil(() -> next.view().depth() == 0);
		assertThat(value("a")).isEqualTo("newer");
	}

	@Test
	void lateMessageOfTheKilledProcessIsNotAppliedAgain() throws IOException {
		put(process(first()), "a", "1");
		this.cluster.awaitHeld();
		Path atKill = killed("second");
		this.cluster.delayHeld();
		RetryQueue next = process(atKill);
		this.cluster.applyUntil(() -> next.view().depth() == 0);
		this.cluster.putDirectly("a", "newer");
		this.cluster.applyDelayed();
		assertThat(value("a")).isEqualTo("newer");
	}

	@Test
	void unknownOutcomeIsFoundOutAndNothingAppliedTwice() {
		RetryQueue queue = process(first());
		CompletableFuture<Long> submitted = put(queue, "a", "1");
		this.cluster.applyButFail(new OutcomeUnknownException("its session ended", null, null));
		this.cluster.apply();
		assertThat(submitted.join()).isPositive();
		assertThat(this.cluster.version("a")).isEqualTo(1);
		CompletableFuture<Long> later = put(queue, "a", "2");
		this.cluster.apply();
		later.join();
		assertThat(this.cluster.version("a")).isEqualTo(2);
	}

	@Test
	void rejectedSubmissionIsNotRetriedByTheNextProcess() throws IOException {
		RetryQueue queue = process(first());
		CompletableFuture<Long> refused = put(queue, "a", "1");
		this.cluster.fail(new NotAppliedException(Reason.STORE_FULL, "full", null));
		Awaitility.await().until(refused::isCompletedExceptionally);
		RetryQueue next = process(killed("second"));
		assertThat(next.view().depth()).isZero();
	}

	@Test
	void submissionsLeftByAStopAreKeptAndTheirFuturesSaySo() {
		RetryQueue queue = process(first());
		CompletableFuture<Long> underWay = put(queue, "a", "1");
		this.cluster.awaitHeld();
		CompletableFuture<Long> waiting = put(queue, "b", "1");
		queue.drain();
		queue.close();
		this.cluster.fail(new NotAppliedException(Reason.SERVER_UNAVAILABLE, "stopped", null));
		for (CompletableFuture<Long> left : List.of(underWay, waiting)) {
			Awaitility.await().until(left::isDone);
			assertThatExceptionOfType(Exception.class).isThrownBy(left::join)
				.withCauseInstanceOf(OutcomeUnknownException.class)
				.withMessageContaining(first().toString());
		}
		queue.closeJournal();
		RetryQueue next = process(first());
		assertThat(next.view().depth()).isEqualTo(2);
	}

	@Test
	void drainedJournalIsEmptyForTheNextProcess() {
		RetryQueue queue = process(first());
		CompletableFuture<Long> submitted = put(queue, "a", "1");
		this.cluster.apply();
		submitted.join();
		Awaitility.await().until(() -> queue.view().depth() == 0);
		queue.drain();
		queue.close();
		this.threads.forEach(ExecutorService::shutdown);
		Awaitility.await().until(() -> this.threads.stream().allMatch(ExecutorService::isTerminated));
		queue.closeJournal();
		assertThat(process(first()).view().depth()).isZero();
	}

}
