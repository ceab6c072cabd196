package io.submarine.cluster.internal.lock;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import io.submarine.cluster.LockTimeoutException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.StartupWait;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.lock.ClusterLock;
import org.assertj.core.api.ThrowableAssertAlternative;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.mockito.AdditionalAnswers;
import org.mockito.ArgumentCaptor;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.willReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;

/**
 * Tests the non-blocking {@code withLock} API and the warnings about incorrect use of
 * locks.
 */
@ExtendWith(OutputCaptureExtension.class)
class LockedWorkTests {

	private static final Duration LONG = Duration.ofSeconds(30);

	private final StateMachineClient client = new StateMachineClient();

	private final TicketLocks a = process("a", LONG);

	private final TicketLocks b = process("b", LONG);

	@AfterEach
	void stop() {
		this.client.stop();
	}

	private TicketLocks process(String id, Duration timeout) {
		return new TicketLocks(this.client, () -> id, Duration.ofHours(1), timeout, (event) -> {
		});
	}

	private static ThrowableAssertAlternative<?> assertThatFailureOf(CompletableFuture<?> result) {
		return assertThat(result).failsWithin(LONG).withThrowableOfType(ExecutionException.class).havingCause();
	}

	private int tickets() {
		return this.a.tickets("x", false).values().stream().mapToInt(List::size).sum();
	}

	@Test
	void applicationLocksWaitForTheClusterDuringStartupButJobLocksDoNot() {
		StartupWait startup = mock();
		given(startup.remaining()).willReturn(LONG);
		ClusterClient starting = mock(ClusterClient.class, delegatesTo(this.client));
		willReturn(startup).given(starting).startupWait();
		TicketLocks locks = new TicketLocks(starting, () -> "c", Duration.ofHours(1), LONG, (event) -> {
		});
		assertThat(locks.withLock("job", LONG, Runnable::run, (lock) -> CompletableFuture.completedFuture("done")))
			.succeedsWithin(LONG);
		verifyNoInteractions(startup);
		assertThat(locks.withLock("x", LONG, (lock) -> CompletableFuture.completedFuture("done"))).succeedsWithin(LONG);
		verify(startup).await(false);
	}

	@Test
	void lockIsHeldUntilTheStageCompletes() {
		CompletableFuture<String> work = new CompletableFuture<>();
		CompletableFuture<String> result = this.a.withLock("x", ChronoUnit.FOREVER.getDuration(), (lock) -> work);
		await().until(() -> work.getNumberOfDependents() > 0);
		assertThat(this.b.tryAcquire("x", Duration.ZERO)).isNull();
		work.complete("done");
		assertThat(result).succeedsWithin(LONG).isEqualTo("done");
		assertThat(tickets()).isZero();
	}

	@Test
	void lockIsReleasedOnceWhenTheCallbackClosesItAndThrowsOrReturnsNull() {
		IllegalStateException failure = new IllegalStateException();
		assertThatFailureOf(this.a.withLock("x", LONG, (lock) -> {
			lock.close();
			throw failure;
		})).isSameAs(failure);
		assertThatFailureOf(this.a.withLock("x", LONG, (lock) -> null)).withMessageContaining("returned null");
		assertThat(tickets()).isZero();
		assertThat(this.a.heldCount()).isZero();
	}

	@Test
	void lockTimeoutExceptionNamesTheCurrentHolder() {
		this.b.acquire("x");
		for (Duration wait : new Duration[] { Duration.ZERO, Duration.ofMillis(20) }) {
			assertThatFailureOf(this.a.withLock("x", wait, CompletableFuture::completedFuture))
				.isInstanceOfSatisfying(LockTimeoutException.class, (ex) -> {
					assertThat(ex.lockName()).isEqualTo("x");
					assertThat(ex.reason()).isEqualTo(Reason.LOCK_TAKEN);
				})
				.withMessageEndingWith("held by b");
		}
		await().until(() -> tickets() == 1);
	}

	@Test
	void invalidNameOrUnresponsiveClusterFailsTheFutureInsteadOfThrowing() {
		assertThatFailureOf(this.a.withLock("", LONG, CompletableFuture::completedFuture))
			.isInstanceOf(NotAppliedException.class);
		CompletableFuture<Void> answers = new CompletableFuture<>();
		this.client.beforeApply((command) -> answers.join());
		try {
			assertThatFailureOf(
					process("c", Duration.ofMillis(50)).withLock("x", LONG, CompletableFuture::completedFuture))
				.withMessageContainingAll("Lock 'x' was not acquired", "did not respond");
		}
		finally {
			answers.complete(null);
		}
	}

	@Test
	void cancellingTheFutureStopsWaitingForTheLockAndSkipsTheCallback() {
		ClusterLock other = this.b.acquire("x");
		AtomicBoolean called = new AtomicBoolean();
		CompletableFuture<Boolean> result = this.a.withLock("x", LONG,
				(lock) -> CompletableFuture.completedFuture(called.getAndSet(true)));
		await().until(() -> tickets() == 2);
		result.cancel(true);
		await().until(() -> tickets() == 1);
		other.close();
		this.a.acquire("x");
		assertThat(called).isFalse();
	}

	@Test
	void cancellingTheFutureKeepsTheLockUntilTheRunningWorkFinishes(CapturedOutput output) {
		CompletableFuture<String> work = new CompletableFuture<>();
		CompletableFuture<String> result = this.a.withLock("x", LONG, (lock) -> work);
		await().until(() -> work.getNumberOfDependents() > 0);
		result.cancel(true);
		assertThat(this.a.tryAcquire("x", Duration.ZERO)).isNull();
		work.completeExceptionally(new IllegalStateException("too late"));
		await().until(() -> tickets() == 0 && output.getAll().contains("too late"));
	}

	@Test
	void cancellingAtAnyMomentLeaksNoLock() {
		for (int i = 0; i < 300; i++) {
			CompletableFuture<?> result = this.a.withLock("x" + i, LONG, CompletableFuture::completedFuture);
			for (int spin = 0; spin < i * 20; spin++) {
				Thread.onSpinWait();
			}
			result.cancel(true);
		}
		for (int i = 0; i < 300; i++) {
			this.a.acquire("x" + i).close();
		}
		assertThat(tickets()).isZero();
	}

	@Test
	void blockingLockCallsAreRejectedOnAReactorThreadAndCloseDoesNotBlock() {
		assertThatIllegalStateException().isThrownBy(() -> onEventLoop(() -> this.a.acquire("x")))
			.withMessageContainingAll("lock 'x'", "withLock");
		assertThatIllegalStateException().isThrownBy(() -> onEventLoop(() -> this.a.holder("x")));
		ClusterLock lock = this.a.acquire("x");
		CompletableFuture<Void> answers = new CompletableFuture<>();
		this.client.beforeApply((command) -> answers.join());
		try {
			onEventLoop(lock::close);
		}
		finally {
			answers.complete(null);
		}
		await().until(() -> tickets() == 0);
	}

	@Test
	void callsBeyondTheLimitAreRejectedUntilEarlierCallsFinish() {
		this.b.acquire("x");
		List<CompletableFuture<ClusterLock>> calls = Stream
			.generate(() -> this.a.withLock("x", LONG, CompletableFuture::completedFuture))
			.limit(TicketLocks.MAX_PENDING_CALLS)
			.toList();
		assertThat(calls).noneMatch(CompletableFuture::isDone);
		assertThatFailureOf(this.a.withLock("y", LONG, CompletableFuture::completedFuture))
			.withMessageContaining("limit of 10000");
		calls.forEach((call) -> call.cancel(false));
		assertThat(this.a.withLock("y", LONG, CompletableFuture::completedFuture)).succeedsWithin(LONG);
	}

	@Test
	void hugeNameIsRejectedWithAShortMessage() {
		String name = "x".repeat(1 << 20);
		String message = "The name of the lock or election that starts with '" + "x".repeat(80)
				+ "' has 1048576 characters, but the limit is 65536";
		assertThatNotApplied(Reason.LIMIT_EXCEEDED).isThrownBy(() -> this.a.acquire(name)).withMessage(message);
		assertThatNotApplied(Reason.LIMIT_EXCEEDED).isThrownBy(() -> this.a.election(name)).withMessage(message);
		assertThatFailureOf(this.a.withLock(name, LONG, CompletableFuture::completedFuture)).withMessage(message);
	}

	private static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofSeconds(30)).pollInterval(Duration.ofMillis(20));
	}

	private static void onEventLoop(Runnable call) {
		Mono.fromRunnable(call).subscribeOn(Schedulers.single()).block(LONG.dividedBy(2));
	}

	@Test
	void warningIsLoggedOnceWhenAThreadWaitsForALockItAlreadyHolds(CapturedOutput output) {
		this.a.acquire("x");
		assertThat(this.a.tryAcquire("x", Duration.ZERO)).isNull();
		assertThat(CompletableFuture
			.supplyAsync(() -> this.a.tryAcquire("x", Duration.ofMillis(1)), Thread.ofPlatform()::start)
			.join()).isNull();
		assertThat(output).doesNotContain("Lock 'x' was requested");
		assertThat(this.a.tryAcquire("x", Duration.ofMillis(1))).isNull();
		assertThat(this.a.tryAcquire("x", Duration.ofMillis(1))).isNull();
		assertThat(output.getAll()).containsOnlyOnce("Lock 'x' was requested by a thread that already holds it")
			.contains("warningIsLoggedOnceWhenAThreadWaitsForALockItAlreadyHolds");
	}

	@Test
	void acquiringALockWithTheNameOfAnElectionLogsAWarning(CapturedOutput output) {
		this.a.election("x");
		this.a.acquire("x");
		assertThat(output).contains("Lock 'x' has the same name as an election");
	}

	@Test
	void candidateWatchesOnlyTheKeysOfItsOwnElection() {
		this.b.acquire("leader");
		ClusterClient observed = mock(ClusterClient.class, AdditionalAnswers.delegatesTo(this.client));
		TicketLocks candidate = new TicketLocks(observed, () -> "c", Duration.ofHours(1), LONG, (event) -> {
		});
		candidate.election("leader");
		candidate.joinElections();
		ArgumentCaptor<FeedRequest> request = ArgumentCaptor.forClass(FeedRequest.class);
		verify(observed, timeout(LONG.toMillis())).feed(request.capture(), any());
		assertThat(request.getValue().getPrefixesList()).containsExactly("_cluster/locks/leader/!");
	}

}
