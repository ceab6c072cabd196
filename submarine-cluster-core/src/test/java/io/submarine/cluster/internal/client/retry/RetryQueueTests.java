package io.submarine.cluster.internal.client.retry;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Increment;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static io.submarine.cluster.NotApplied.notApplied;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies that queued writes (submissions) are retried until they are applied, in the
 * order in which they were submitted.
 */
// Each test checks only the futures that are relevant to it.
@SuppressWarnings("FutureReturnValueIgnored")
class RetryQueueTests {

	private final NotAppliedException noQuorum = new NotAppliedException(Reason.NO_QUORUM, "no leader", null);

	private final ScriptedSubmitter cluster = new ScriptedSubmitter();

	private final ExecutorService commitThread = Executors.newSingleThreadExecutor();

	private final Loop timer = Scheduler.SYSTEM.newLoop("timer");

	private RetryQueue queue = queue(new RetryQueueSettings(100, 100_000, Duration.ZERO));

	@AfterEach
	void stop() {
		this.commitThread.shutdownNow();
		this.timer.close(Duration.ZERO);
	}

	private RetryQueue queue(RetryQueueSettings settings) {
		return new RetryQueue(settings, this.cluster, this.timer, this.commitThread);
	}

	private CompletableFuture<Long> put(String key, String value) {
		return this.queue.enqueue("put '%s'".formatted(key), ScriptedSubmitter.put(key, value), true);
	}

	private CompletableFuture<Reply> direct(String key, String value, Duration limit) {
		Command put = Command.newBuilder().setPut(ScriptedSubmitter.put(key, value).getPut()).build();
		return this.queue.direct("put '%s'".formatted(key), put, limit);
	}

	private static Throwable failure(CompletableFuture<?> future) {
		Awaitility.await().until(future::isDone);
		try {
			throw new AssertionError("succeeded with " + future.join());
		}
		catch (CompletionException ex) {
			return ex.getCause();
		}
	}

	/**
	 * Blocks the commit thread with a write to the key {@code first}, so that later
	 * submissions stay in the queue.
	 */
	private CompletableFuture<Long> occupy() {
		CompletableFuture<Long> first = put("first", "1");
		this.cluster.awaitHeld();
		return first;
	}

	@Test
	void queuedWritesAreCommittedInOrderAndReturnTheirRevisions() {
		CompletableFuture<Long> first = occupy();
		CompletableFuture<Long> second = put("b", "1");
		CompletableFuture<Long> third = this.queue.enqueue("delete 'first'", ScriptedSubmitter.delete("first"), true);
		this.cluster.apply();
		this.cluster.apply();
		assertThat(List.of(first.join(), second.join(), third.join())).containsExactly(1L, 2L, 3L);
		assertThat(this.cluster.seen).containsExactly(List.of("first=1"), List.of("b=1", "-first"));
		assertThat(this.queue.view().depth()).isZero();
	}

	@Test
	void queueContinuesAfterAnErrorWhileCommitting() {
		this.queue = new RetryQueue(new RetryQueueSettings(100, 100_000, Duration.ZERO), (what, command, limit) -> {
			if (what.contains("first")) {
				throw new OutOfMemoryError("of the test");
			}
			return this.cluster.submit(what, command, limit);
		}, this.timer, this.commitThread);
		assertThat(failure(put("first", "1"))).isInstanceOf(OutcomeUnknownException.class);
		CompletableFuture<Long> next = put("next", "1");
		this.cluster.apply();
		assertThat(next.join()).isOne();
	}

	@Test
	void queuedWritesAreCommittedInBatches() {
		occupy();
		List<CompletableFuture<Long>> results = new ArrayList<>();
		IntStream.range(0, 64).forEach((number) -> results.add(put("k" + number, "x")));
		IntStream.range(0, 3).forEach((round) -> this.cluster.apply());
		results.forEach(CompletableFuture::join);
		assertThat(this.cluster.seen).hasSize(3);
	}

	@Test
	void newerWriteReplacesAQueuedWriteToTheSameKeyAndBothReturnTheSameRevision() {
		occupy();
		CompletableFuture<Long> old = put("a", "1");
		CompletableFuture<Long> between = put("b", "1");
		CompletableFuture<Long> newest = put("a", "2");
		assertThat(old).isNotDone();
		this.cluster.apply();
		this.cluster.apply();
		assertThat(between.join()).isEqualTo(2);
		assertThat(newest.join()).isEqualTo(3);
		assertThat(old.join()).isEqualTo(3);
		assertThat(this.cluster.seen.get(1)).containsExactly("b=1", "a=2");
	}

	@Test
	void supersededWritesFailWhenTheWriteThatReplacedThemFails() {
		occupy();
		List<CompletableFuture<Long>> results = List.of(put("a", "1"), put("a", "2"), put("a", "3"));
		this.cluster.apply();
		this.cluster.fail(new NotAppliedException(Reason.STORE_FULL, "full", null));
		results.forEach((result) -> assertThat(failure(result)).satisfies(notApplied(Reason.STORE_FULL)));
	}

	/**
	 * This limit bounds the memory usage when a caller keeps submitting during an outage.
	 */
	@Test
	void oldestWritesFailWithQueueFullWhenTooManyAreQueuedForTheSameKey() {
		this.queue = queue(new RetryQueueSettings(3, 100_000, Duration.ZERO));
		CompletableFuture<Long> first = occupy();
		List<CompletableFuture<Long>> results = IntStream.range(0, 10).mapToObj((i) -> put("a", "" + i)).toList();
		results.subList(0, 6)
			.forEach((dropped) -> assertThat(failure(dropped)).satisfies(notApplied(Reason.QUEUE_FULL))
				.hasMessageContaining("put 'a' was not applied: newer submissions for the same key have replaced it")
				.hasMessageContaining("limit of 3"));
		this.cluster.apply();
		this.cluster.apply();
		assertThat(results.subList(6, 10)).extracting(CompletableFuture::join).containsOnly(2L);
		assertThat(first.join()).isOne();
		CompletableFuture<Long> next = put("b", "1");
		CompletableFuture<Long> replaced = put("b", "2");
		this.cluster.apply();
		this.cluster.applyUntil(() -> next.isDone() && replaced.isDone());
		assertThat(next).isNotCompletedExceptionally();
	}

	@Test
	void newerWriteToTheSameKeyDoesNotReplaceAWriteThatIsAlreadyInFlight() {
		CompletableFuture<Long> first = occupy();
		CompletableFuture<Long> second = put("first", "2");
		assertThat(first).isNotDone();
		this.cluster.apply();
		this.cluster.apply();
		assertThat(first.join()).isEqualTo(1);
		assertThat(second.join()).isEqualTo(2);
	}

	@Test
	void queuedWritesToOneKeyAreAllCommittedWhenCoalescingIsDisabled() {
		occupy();
		List<CompletableFuture<Long>> each = IntStream.range(0, 3)
			.mapToObj((i) -> this.queue.enqueue("put 'a'", ScriptedSubmitter.put("a", "" + i), false))
			.toList();
		IntStream.range(0, 4).forEach((round) -> this.cluster.apply());
		assertThat(each).extracting(CompletableFuture::join).containsExactly(2L, 3L, 4L);
	}

	@Test
	void synchronousWriteWaitsForQueuedWritesToTheSameKey() {
		occupy();
		put("a", "old");
		CompletableFuture<Reply> direct = direct("a", "new", Duration.ofMinutes(1));
		assertThat(this.cluster.seen).containsExactly(List.of("first=1"));
		IntStream.range(0, 3).forEach((round) -> this.cluster.apply());
		assertThat(direct.join().getPut().getVersion()).isEqualTo(2);
		assertThat(this.cluster.seen).containsExactly(List.of("first=1"), List.of("a=old"), List.of("a=new"));
	}

	@Test
	void incrementWaitsForQueuedWritesToTheSameKey() {
		occupy();
		put("a", "10");
		Command increment = Command.newBuilder().setIncrement(Increment.newBuilder().setKey("a").setDelta(1)).build();
		CompletableFuture<Reply> direct = this.queue.direct("increment 'a'", increment, Duration.ofMinutes(1));
		IntStream.range(0, 3).forEach((round) -> this.cluster.apply());
		assertThat(direct.join().getIncrement().getValue()).isEqualTo(11);
	}

	@Test
	void queuedWritesToAKeyAreNotCoalescedIfASynchronousWriteLiesBetweenThem() {
		occupy();
		CompletableFuture<Long> before = put("a", "1");
		direct("a", "2", Duration.ofMinutes(1));
		put("a", "3");
		IntStream.range(0, 4).forEach((round) -> this.cluster.apply());
		assertThat(before.join()).isEqualTo(2);
		assertThat(this.cluster.seen).containsExactly(List.of("first=1"), List.of("a=1"), List.of("a=2"),
				List.of("a=3"));
	}

	@Test
	void synchronousWriteDoesNotWaitForQueuedWritesToOtherKeys() {
		occupy();
		direct("b", "1", Duration.ofMinutes(1));
		assertThat(this.cluster.seen).containsExactly(List.of("first=1"), List.of("b=1"));
	}

	@Test
	void synchronousWriteDoesNotOvertakeAnEarlierWaitingSynchronousWrite() {
		occupy();
		direct("first", "2", Duration.ofMinutes(1));
		direct("b", "1", Duration.ofMinutes(1));
		IntStream.range(0, 3).forEach((round) -> this.cluster.apply());
		assertThat(this.cluster.seen).containsExactly(List.of("first=1"), List.of("first=2"), List.of("b=1"));
	}

	@Test
	void synchronousWriteIsNeverSentIfItTimesOutBehindAQueuedWrite() {
		occupy();
		assertThat(failure(direct("first", "2", Duration.ofMillis(20)))).satisfies(notApplied(Reason.NO_QUORUM))
			.hasMessageContaining("put 'first' timed out after 20 ms and was not applied");
		this.cluster.apply();
		put("b", "1");
		this.cluster.apply();
		assertThat(this.cluster.seen).doesNotContain(List.of("first=2"));
	}

	@Test
	void queuedWriteIsRetriedUntilALeaderAcceptsIt() {
		CompletableFuture<Long> result = occupy();
		this.cluster.fail(this.noQuorum);
		this.cluster.fail(new NotAppliedException(Reason.QUEUE_FULL, "full", null));
		this.cluster.fail(new NotAppliedException(Reason.SERVER_UNAVAILABLE, "short of disk", null));
		this.cluster.apply();
		assertThat(result.join()).isEqualTo(1);
		assertThat(this.queue.view().retried()).isEqualTo(3);
	}

	@Test
	void rejectionOfOneQueuedWriteDoesNotFailTheRestOfItsBatch() {
		occupy();
		CompletableFuture<Long> good = put("a", "1");
		CompletableFuture<Long> bad = put("b", "1");
		CompletableFuture<Long> last = put("c", "1");
		this.cluster.apply();
		this.cluster.fail(new NotAppliedException(Reason.STORE_FULL, "full", null));
		this.cluster.apply();
		this.cluster.fail(new NotAppliedException(Reason.STORE_FULL, "full", null));
		this.cluster.apply();
		assertThat(good.join()).isEqualTo(2);
		assertThat(failure(bad)).satisfies(notApplied(Reason.STORE_FULL));
		assertThat(last.join()).isEqualTo(3);
	}

	@Test
	void writeThatFailsInTheStateMachineDoesNotBlockLaterWrites() {
		CompletableFuture<Long> bad = occupy();
		CompletableFuture<Long> next = put("b", "1");
		this.cluster
			.fail(new NotAppliedException(Reason.APPLY_FAILED, "the command failed in an unforeseen way", null));
		this.cluster.apply();
		assertThat(failure(bad)).satisfies(notApplied(Reason.APPLY_FAILED));
		assertThat(next.join()).isEqualTo(1);
	}

	@Test
	void writeWithAnUnknownOutcomeFailsAndIsNotRetried() {
		CompletableFuture<Long> result = occupy();
		this.cluster.fail(new OutcomeUnknownException("its session ended", null, null));
		assertThat(failure(result)).isInstanceOf(OutcomeUnknownException.class);
		put("b", "1");
		this.cluster.apply();
		assertThat(this.cluster.seen).containsExactly(List.of("first=1"), List.of("b=1"));
	}

	@Test
	void fullQueueRejectsAndNamesTheLimit() {
		this.queue = queue(new RetryQueueSettings(2, 100_000, Duration.ZERO));
		occupy();
		put("a", "1");
		assertThatNotApplied(Reason.QUEUE_FULL).isThrownBy(() -> put("b", "1"))
			.withMessageContaining("put 'b' was not applied")
			.withMessageContaining("limit is 2");
		put("a", "2");
		assertThat(this.queue.view().depth()).isEqualTo(2);
		assertThat(this.queue.view().rejected()).isEqualTo(1);
	}

	@Test
	void writeThatWouldExceedTheQueuesByteLimitIsRejected() {
		this.queue = queue(new RetryQueueSettings(100, 5_000, Duration.ZERO));
		occupy();
		put("a", "x".repeat(2_000));
		assertThatNotApplied(Reason.QUEUE_FULL).isThrownBy(() -> put("b", "x".repeat(3_000)))
			.withMessageContaining("submarine.cluster.retry-queue.max-size");
		put("a", "x".repeat(3_000));
	}

	@Test
	void queueReportsItsDepthSizeAndTheAgeOfTheOldestWrite() {
		assertThat(this.queue.view().oldestAge()).isZero();
		occupy();
		put("a", "1");
		Awaitility.await().until(() -> this.queue.view().oldestAge().toMillis() > 20);
		assertThat(this.queue.view().depth()).isEqualTo(2);
		assertThat(this.queue.view().bytes()).isPositive();
	}

	@Test
	void gracefulShutdownWaitsUntilQueuedWritesAreCommitted() {
		this.queue = queue(new RetryQueueSettings(100, 100_000, Duration.ofMinutes(1)));
		CompletableFuture<Long> first = occupy();
		CompletableFuture<Long> second = put("a", "1");
		CompletableFuture<Void> draining = CompletableFuture.runAsync(this.queue::drain, Thread.ofPlatform()::start);
		this.cluster.apply();
		this.cluster.apply();
		draining.join();
		this.queue.close();
		assertThat(first.join()).isEqualTo(1);
		assertThat(second.join()).isEqualTo(2);
	}

	@Test
	void writesStillQueuedWhenTheDrainTimeoutExpiresFailAsNotApplied() {
		CompletableFuture<Long> underWay = occupy();
		CompletableFuture<Long> waiting = put("a", "1");
		CompletableFuture<Reply> direct = direct("a", "2", Duration.ofMinutes(1));
		this.queue.drain();
		assertThatNotApplied(Reason.SERVER_UNAVAILABLE).isThrownBy(() -> put("b", "1"));
		this.cluster.fail(this.noQuorum);
		assertThat(failure(underWay)).isSameAs(this.noQuorum);
		this.queue.close();
		Awaitility.await().until(() -> waiting.isDone() || this.cluster.isHolding());
		while (this.cluster.isHolding()) {
			this.cluster.fail(new NotAppliedException(Reason.SERVER_UNAVAILABLE, "stopped", null));
		}
		assertThat(failure(waiting)).satisfies(notApplied(Reason.SERVER_UNAVAILABLE));
		assertThat(failure(direct)).satisfies(notApplied(Reason.SERVER_UNAVAILABLE));
	}

}
