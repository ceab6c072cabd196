package io.submarine.cluster.internal.integration.locking;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.submarine.cluster.LockTimeoutException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

class LockedFutureTests extends LockingTestSupport {

	private final CompletableFuture<String> work = new CompletableFuture<>();

	@ParameterizedTest
	@ValueSource(strings = { "transaction", "locked method" })
	void lockCannotBeReenteredUntilTheFutureOfAnEarlierCallCompletes(String caller) {
		Consumer<Runnable> scope = caller.equals("transaction") ? this::inTransaction : this.service::locked;
		AtomicInteger calls = new AtomicInteger();
		scope.accept(() -> {
			CompletableFuture<String> first = this.service.waiting(() -> this.work);
			assertThatExceptionOfType(LockTimeoutException.class)
				.isThrownBy(() -> this.service.locked(calls::incrementAndGet))
				.withMessageContaining("whose future has not completed");
			this.work.completeExceptionally(new IllegalStateException("of the test"));
			assertThat(first).failsWithin(LONG);
			this.service.locked(calls::incrementAndGet);
		});
		assertThat(calls).hasValue(1);
		assertThat(this.locks.holder("x")).isEmpty();
	}

	@Test
	void callWaitingForTheLockStartsWhenTheEarlierCallsFutureCompletes() {
		inTransaction(() -> {
			startWorkThatFinishesDuringTheNextWait(() -> {
			});
			assertThat(this.service.<Boolean>waiting(this.work::isDone)).isTrue();
		});
	}

	@Test
	void waitingCallDoesNotStartIfTheLockWasLostDuringTheWait() {
		assertThatExceptionOfType(OutcomeUnknownException.class).isThrownBy(() -> this.service.locked(() -> {
			startWorkThatFinishesDuringTheNextWait(this.cluster::loseLocks);
			assertThatNotApplied(Reason.LEASE_NOT_FOUND).isThrownBy(() -> this.service.waiting(() -> 1));
		}));
	}

	private void startWorkThatFinishesDuringTheNextWait(Runnable lastStep) {
		var _ = this.service.waiting(() -> this.work);
		Thread caller = Thread.currentThread();
		new Thread(() -> {
			await().until(() -> caller.getState() == Thread.State.TIMED_WAITING);
			lastStep.run();
			this.work.complete("done");
		}).start();
	}

}
