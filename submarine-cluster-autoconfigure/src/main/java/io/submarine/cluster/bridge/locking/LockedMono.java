package io.submarine.cluster.bridge.locking;

import io.submarine.cluster.lock.ClusterLocks;
import org.aopalliance.intercept.MethodInvocation;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.util.ClassUtils;

/** Locks a method that returns a {@code Mono} or suspends. Needs Reactor. */
final class LockedMono {

	private static final boolean TRANSACTIONS = ClassUtils
		.isPresent("org.springframework.transaction.reactive.TransactionContext", LockedMono.class.getClassLoader());

	private LockedMono() {
	}

	/** Calls the method under the lock, since it may work before it returns. */
	static Object of(ClusterLocks locks, String name, LockedMethod method, MethodInvocation invocation) {
		return Mono.deferContextual((context) -> {
			if (TRANSACTIONS && Transactions.isOpen(context)) {
				method.warnOnce("it is called inside a reactive transaction, and its lock is released before the"
						+ " commit. Move the annotation to the method that begins the transaction");
			}
			return Mono.fromFuture(locks.withLock(name, method.timeout,
					(lock) -> proceed((ProxyMethodInvocation) invocation).contextWrite(context).toFuture()));
		});
	}

	private static Mono<Object> proceed(ProxyMethodInvocation invocation) {
		try {
			// Aspects further inside look for the invocation on this thread.
			Object result = ExposeInvocationInterceptor.INSTANCE.invoke(invocation.invocableClone());
			return (result instanceof Mono<?> mono) ? mono.cast(Object.class) : Mono.justOrEmpty(result);
		}
		catch (Throwable ex) {
			return Mono.error(ex);
		}
	}

	/** Needs Spring's transactions. */
	private static final class Transactions {

		static boolean isOpen(ContextView context) {
			return context.hasKey(TransactionContext.class)
					&& context.get(TransactionContext.class).isActualTransactionActive();
		}

	}

}
