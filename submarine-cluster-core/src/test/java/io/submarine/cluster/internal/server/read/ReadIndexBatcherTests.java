package io.submarine.cluster.internal.server.read;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ReadIndexBatcherTests {

	private static final long TIMEOUT = TimeUnit.SECONDS.toNanos(1);

	private final Queue<Runnable> retries = new ArrayDeque<>();

	private final List<LongConsumer> rounds = new ArrayList<>();

	private final List<String> outcomes = new ArrayList<>();

	private long applied = 100;

	private final ApplyWaiters waiters = new ApplyWaiters("log index", (index) -> this.applied >= index, Runnable::run);

	private final ReadIndexBatcher reads = new ReadIndexBatcher(this.rounds::add, this.waiters, this.retries::add,
			Runnable::run, TIMEOUT, Clock.SYSTEM);

	private void read(String name) {
		read(name, System.nanoTime() + TimeUnit.MINUTES.toNanos(1));
	}

	private void read(String name, long deadline) {
		this.reads.await(new PendingRead(deadline, () -> this.outcomes.add(name),
				(refusal) -> this.outcomes.add(name + " " + refusal.getCode())));
	}

	private void answer(int round, long index) {
		this.rounds.get(round).accept(index);
	}

	@Test
	void singleReadSendsAReadIndexRequestImmediately() {
		read("a");
		assertThat(this.rounds).hasSize(1);
		answer(0, 100);
		assertThat(this.outcomes).containsExactly("a");
	}

	@Test
	void readsThatArriveDuringAReadIndexRequestShareTheNextRequest() {
		read("a");
		List.of("b", "c", "d").forEach(this::read);
		assertThat(this.rounds).hasSize(1);
		answer(0, 100);
		assertThat(this.outcomes).containsExactly("a");
		assertThat(this.rounds).hasSize(2);
		answer(1, 100);
		assertThat(this.outcomes).containsExactly("a", "b", "c", "d");
		assertThat(this.rounds).hasSize(2);
	}

	@Test
	void largeBatchOfReadsIsCompletedOnAnotherThread() {
		List<Runnable> otherThread = new ArrayList<>();
		ReadIndexBatcher batcher = new ReadIndexBatcher(this.rounds::add, this.waiters, this.retries::add,
				otherThread::add, TIMEOUT, Clock.SYSTEM);
		for (int i = 0; i < 66; i++) {
			String name = "read " + i;
			batcher.await(new PendingRead(System.nanoTime() + TimeUnit.MINUTES.toNanos(1),
					() -> this.outcomes.add(name), (refusal) -> this.outcomes.add(name + " " + refusal.getCode())));
		}
		answer(0, 100);
		assertThat(this.outcomes).containsExactly("read 0");
		answer(1, 100);
		assertThat(this.outcomes).hasSize(1);
		otherThread.forEach(Runnable::run);
		assertThat(this.outcomes).hasSize(66).endsWith("read 65");
	}

	@Test
	void busyServerWaitsLongerBeforeItRepeatsAReadIndexRequest() {
		long before = System.nanoTime();
		read("a");
		this.reads.expire(before + 3 * TIMEOUT, 2 * TIMEOUT);
		assertThat(this.retries).isEmpty();
		this.reads.expire(System.nanoTime() + 4 * TIMEOUT, 2 * TIMEOUT);
		assertThat(this.retries).hasSize(1);
	}

	@Test
	void repeatedRoundReleasesTheReadsBehindAnUnansweredRequest() {
		read("a");
		read("b");
		this.reads.repeatRound();
		this.retries.remove().run();
		answer(1, 100);
		assertThat(this.outcomes).containsExactly("a", "b");
		answer(0, 100);
		assertThat(this.outcomes).containsExactly("a", "b");
	}

	@Test
	void readWaitsUntilTheIndexIsApplied() {
		read("a");
		answer(0, 101);
		assertThat(this.outcomes).isEmpty();
		this.applied = 101;
		this.waiters.advanced(101);
		assertThat(this.outcomes).containsExactly("a");
	}

	@Test
	void failedReadIndexRequestIsRetried() {
		read("a");
		this.rounds.get(0).accept(ReadIndexSource.FAILED);
		this.retries.remove().run();
		answer(1, 1);
		assertThat(this.outcomes).containsExactly("a");
	}

	@Test
	void readPastItsDeadlineIsRejectedAsTimedOut() {
		read("a", System.nanoTime() - 1);
		this.rounds.get(0).accept(ReadIndexSource.FAILED);
		this.reads.expire(System.nanoTime(), 0);
		assertThat(this.outcomes).containsExactly("a TIMED_OUT");
	}

	@Test
	void readTimesOutWhileItsReadIndexRequestIsInFlightAndIsNotRetried() {
		read("a", System.nanoTime() - 1);
		this.reads.expire(System.nanoTime(), 0);
		assertThat(this.outcomes).containsExactly("a TIMED_OUT");
		this.rounds.get(0).accept(ReadIndexSource.FAILED);
		assertThat(this.reads.isEmpty()).isTrue();
	}

	@Test
	void timedOutReadIndexRequestIsRetriedAndItsLateResponseCompletesOnlyItsOwnReads() {
		read("a");
		read("b");
		this.reads.expire(System.nanoTime() + 2 * TIMEOUT, 0);
		this.retries.remove().run();
		answer(0, 1);
		assertThat(this.outcomes).containsExactly("a");
		answer(1, 1);
		assertThat(this.outcomes).containsExactly("a", "b");
	}

	@Test
	void lateFailureOfATimedOutReadIndexRequestDoesNotAffectTheRetry() {
		read("a");
		this.reads.expire(System.nanoTime() + 2 * TIMEOUT, 0);
		this.retries.remove().run();
		this.rounds.get(0).accept(ReadIndexSource.FAILED);
		assertThat(this.retries).isEmpty();
		answer(1, 1);
		assertThat(this.outcomes).containsExactly("a");
	}

	@Test
	void pendingAndNewReadsAreRejectedAfterClose() {
		read("a");
		read("b");
		this.reads.close(RequestRefusals.unavailable("stopping"));
		read("c");
		assertThat(this.outcomes).containsExactlyInAnyOrder("a UNAVAILABLE", "b UNAVAILABLE", "c UNAVAILABLE");
	}

	@Test
	void readCallbacksDoNotNestWhenReadIndexRespondsSynchronously() {
		List<String> order = new ArrayList<>();
		ReadIndexBatcher single = new ReadIndexBatcher((done) -> {
			done.accept(1);
		}, this.waiters, this.retries::add, Runnable::run, TIMEOUT, Clock.SYSTEM);
		single.await(new PendingRead(Long.MAX_VALUE, () -> {
			single.await(new PendingRead(Long.MAX_VALUE, () -> order.add("inner"), (refusal) -> {
			}));
			order.add("outer");
		}, (refusal) -> {
		}));
		assertThat(order).containsExactly("outer", "inner");
	}

}
