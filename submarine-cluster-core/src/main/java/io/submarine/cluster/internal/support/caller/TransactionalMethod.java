package io.submarine.cluster.internal.support.caller;

import org.jspecify.annotations.Nullable;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.transaction.interceptor.TransactionAspectSupport;

/**
 * Tells which {@code @Transactional} method the thread is in, which Spring reveals only
 * to subclasses. No listener learns of a method that joins a transaction.
 */
final class TransactionalMethod extends TransactionAspectSupport {

	private TransactionalMethod() {
	}

	/** Returns an object that identifies the innermost call, if there is one. */
	static @Nullable Object current() {
		return currentTransactionInfo();
	}

	/** Returns the unproxied transaction manager of the innermost call. */
	static @Nullable Object currentManager() {
		TransactionInfo call = currentTransactionInfo();
		Object manager = (call != null && call.hasTransaction()) ? call.getTransactionManager() : null;
		return (manager != null) ? unproxied(manager) : null;
	}

	private static Object unproxied(Object manager) {
		Object target = AopProxyUtils.getSingletonTarget(manager);
		return (target != null) ? unproxied(target) : manager;
	}

}
