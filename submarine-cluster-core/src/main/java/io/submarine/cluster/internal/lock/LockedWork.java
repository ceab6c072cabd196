package io.submarine.cluster.internal.lock;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

import io.submarine.cluster.LockTimeoutException;
import io.submarine.cluster.internal.client.StartupWait;
import io.submarine.cluster.internal.lock.LockObserver.Outcome;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Carries out one call to {@link ClusterLocks#withLock}. The lock is passed only to the
 * work function and never to the caller, so canceling the returned future cannot leak the
 * lock.
 */
final class LockedWork<T extends @Nullable Object> {

	private static final Logger logger = Loggers.get(ClusterLocks.class);

	private final CompletableFuture<T> result = new CompletableFuture<>();

	private final LockQueues queues;

	private final LockCalls lockCalls;

	private final Executor callbacks;

	private final Waiter waiter;

	private final Duration wait;

	private final Function<ClusterLock, ? extends CompletionStage<T>> work;

	LockedWork(LockQueues queues, Executor callbacks, Waiter waiter, Duration wait,
			Function<ClusterLock, ? extends CompletionStage<T>> work) {
		this.queues = queues;
		this.lockCalls = queues.lockCalls;
		this.callbacks = callbacks;
		this.wait = wait;
		this.waiter = waiter;
		this.work = work;
	}

	CompletableFuture<T> start(StartupWait startup) {
		if (this.lockCalls.client.isRunning() && startup.remaining().isZero()) {
			await();
			return this.result;
		}
		this.callbacks.execute(() -> Callbacks.guard(() -> {
			this.lockCalls.client.startIfNew();
			startup.await(false);
			await();
		}, this.result::completeExceptionally));
		return this.result;
	}

	private void await() {
		long begun = this.lockCalls.nanoTime();
		this.queues.enqueue(this.waiter);
		Loop.Task unanswered = this.lockCalls.loop.schedule(() -> this.waiter.failed(this.lockCalls.noAnswer()),
				this.lockCalls.timeout);
		Loop.Task waitTimeout = this.lockCalls.loop.schedule(() -> {
			var _ = this.waiter.answered.thenRun(Callbacks.logged(this.waiter::giveUp));
		}, this.wait);
		var _ = this.result.whenComplete(Callbacks.logged((value, failure) -> this.waiter.giveUp()));
		var _ = this.waiter.result.whenCompleteAsync(Callbacks.logged((lock, failure) -> {
			unanswered.cancel();
			waitTimeout.cancel();
			this.queues.statistics.waited(
					(lock != null) ? Outcome.ACQUIRED : (failure != null) ? Outcome.FAILED : Outcome.TAKEN,
					this.lockCalls.nanoTime() - begun);
			if (lock != null) {
				run(lock);
			}
			else {
				this.queues.withdraw(this.waiter);
				this.result.completeExceptionally((failure != null) ? this.waiter.notAcquired(failure) : timedOut());
			}
		}), this.callbacks);
	}

	private LockTimeoutException timedOut() {
		return new LockTimeoutException(this.waiter.name, this.wait, this.waiter.holderName());
	}

	private void run(HeldLock lock) {
		if (this.result.isDone()) {
			var _ = lock.release();
			return;
		}
		try {
			var _ = Objects
				.requireNonNull(this.work.apply(lock),
						"The function passed to withLock returned null instead of a CompletionStage")
				.whenComplete(Callbacks.logged((value, failure) -> finish(lock, value, failure)));
		}
		catch (Throwable ex) {
			finish(lock, null, ex);
		}
	}

	@SuppressWarnings("NullAway") // On success, the value has the nullness of T.
	private void finish(HeldLock lock, @Nullable T value, @Nullable Throwable failure) {
		var _ = lock.closeAsync().thenRunAsync(() -> {
			if (failure == null) {
				this.result.complete(value);
			}
			else if (!this.result.completeExceptionally(Callbacks.unwrap(failure))) {
				logger.warn("The work that ran under {} failed after its caller had stopped waiting for the result",
						lock, Callbacks.unwrap(failure));
			}
		}, this.callbacks);
	}

}
