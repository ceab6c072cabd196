package io.submarine.cluster.internal.integration.locking;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import io.submarine.cluster.LockTimeoutException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.lock.ThreadLocks;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;

/**
 * Applies the lock to a method that returns a {@code Mono} or is a Kotlin suspending
 * function. Requires Reactor on the classpath.
 */
record LockedMono(ClusterLocks locks, String name, LockedMethod method, ProxyMethodInvocation invocation,
		Executor executor) {

	private static final boolean TRANSACTIONS = AcquiredLocks
		.isPresent("org.springframework.transaction.reactive.TransactionContext");

	/**
	 * Returns a {@code Mono} that acquires the lock and then invokes the method, once for
	 * each subscription. The invocation itself happens under the lock, because the method
	 * may perform work before it returns its {@code Mono}. A call that reenters the lock
	 * is invoked on the executor.
	 */
	Object toMono() {
		return Mono.deferContextual(this::withTransactionScope).flatMap((context) -> Mono.fromFuture(start(context)));
	}

	private Mono<ContextView> withTransactionScope(ContextView context) {
		if (!TRANSACTIONS || LockScope.of(context).stream().anyMatch((scope) -> scope.isFor(this.locks, this.name))) {
			return Mono.just(context);
		}
		return ReactiveTransactionLock.addTo(context, this.locks, this.name, this.method.timeout);
	}

	private CompletableFuture<?> start(ContextView context) {
		CompletableFuture<Boolean> finished = new CompletableFuture<>();
		for (LockScope scope : LockScope.of(context)) {
			CompletableFuture<?> turn = scope.reenter(this.locks, this.name, finished);
			if (turn != null) {
				return reenter(scope.lock, context, turn, finished);
			}
		}

		return this.locks.withLock(this.name, this.method.timeout,
				(lock) -> run(lock, context).thenCompose((value) -> ThreadLocks.whenSettled(lock).thenApply((held) -> {
					if (!held) {
						throw LockInterceptor.lost(lock);
					}
					return value;
				})));
	}

	private CompletableFuture<?> reenter(ClusterLock lock, ContextView context, CompletableFuture<?> turn,
			CompletableFuture<Boolean> finished) {
		Loop.Task timeout = Scheduler.SYSTEM
			.schedule(() -> turn.completeExceptionally(new LockTimeoutException(this.name, this.method.timeout,
					"a concurrent call within the same locked method")), this.method.timeout, this.executor);
		CompletableFuture<?> result = turn.thenComposeAsync((ready) -> runNested(lock, context), this.executor)
			.whenComplete((value, failure) -> {
				timeout.cancel();
				finished.complete(true);
			})
			.copy();
		// Canceling the copy stops the wait, but does not affect a call that has started.
		var _ = result.whenComplete((value, failure) -> turn.cancel(false));
		return result;
	}

	private CompletableFuture<?> runNested(ClusterLock lock, ContextView context) {
		if (!ThreadLocks.awaitHeld(lock)) {
			throw new NotAppliedException(Reason.LEASE_NOT_FOUND,
					"Cannot reenter lock '%.400s' because the calling method has lost it".formatted(this.name), null);
		}
		Runnable unbind = ThreadLocks.bind(lock);
		try {
			return run(lock, context);
		}
		finally {
			unbind.run();
		}
	}

	private CompletableFuture<?> run(ClusterLock lock, ContextView context) {
		LockScope scope = new LockScope(this.locks, this.name, lock);
		CompletableFuture<?> result = proceed(this.invocation).doOnNext(this.method::checkValue)
			.contextWrite(scope.addTo(context))
			.toFuture();
		return result.handle((value, failure) -> scope)
			.thenCompose((ended) -> ended.close())
			.thenCompose((closed) -> result);
	}

	private static Mono<Object> proceed(ProxyMethodInvocation invocation) {
		try {
			// Expose the invocation on this thread, because inner aspects look it up in
			// a thread-local.
			Object result = ExposeInvocationInterceptor.INSTANCE.invoke(invocation.invocableClone());
			return (result instanceof Mono<?> mono) ? mono.cast(Object.class) : Mono.justOrEmpty(result);
		}
		catch (Throwable ex) {
			return Mono.error(ex);
		}
	}

}
