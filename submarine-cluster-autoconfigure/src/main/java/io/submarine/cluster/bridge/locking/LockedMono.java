package io.submarine.cluster.bridge.locking;

import io.submarine.cluster.lock.ClusterLocks;
import org.aopalliance.intercept.MethodInvocation;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.util.ClassUtils;

/**
 * Applies the lock to a method that returns a {@code Mono} or is a Kotlin suspending
 * function. Requires Reactor on the classpath.
 */
final class LockedMono {

	private static final boolean TRANSACTIONS = ClassUtils
		.isPresent("org.springframework.transaction.reactive.TransactionContext", LockedMono.class.getClassLoader());

	private LockedMono() {
	}

	/**
	 * Returns a {@code Mono} that acquires the lock and then invokes the method, once for
	 * each subscription. The invocation itself happens under the lock, because the method
	 * may perform work before it returns its {@code Mono}.
	 */
	static Object of(ClusterLocks locks, String name, LockedMethod method, MethodInvocation invocation) {
		return Mono.deferContextual((context) -> {
			if (TRANSACTIONS && Transactions.isOpen(context)) {
				method
					.warnOnce("The method was called inside a reactive transaction, so its lock is released before the "
							+ "transaction commits. Move the annotation to the method that starts the transaction.");
			}
			return Mono.fromFuture(locks.withLock(name, method.timeout,
					(lock) -> proceed((ProxyMethodInvocation) invocation).contextWrite(context).toFuture()));
		});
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

	/**
	 * Detects reactive transactions. This code is in a separate class because spring-tx
	 * is an optional dependency.
	 */
	private static final class Transactions {

		static boolean isOpen(ContextView context) {
			return context.hasKey(TransactionContext.class)
					&& context.get(TransactionContext.class).isActualTransactionActive();
		}

	}

}
