package io.submarine.cluster.internal.integration.locking;

import java.lang.reflect.Method;
import java.util.List;

import io.submarine.cluster.internal.lock.ThreadLocks;
import io.submarine.cluster.lock.ClusterLock;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.ContextView;

import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.core.KotlinDetector;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;

/**
 * The equivalent of {@link CommitCheck} for reactive transactions. The listeners of a
 * transaction manager cannot access the Reactor context that contains the locks, so this
 * interceptor runs inside each reactive {@code @Transactional} method instead. Requires
 * Reactor and spring-tx on the classpath.
 */
final class ReactiveCommitCheck extends StaticMethodMatcherPointcut implements MethodInterceptor {

	private final TransactionAttributeSource attributes = new AnnotationTransactionAttributeSource(false);

	@Override
	public boolean matches(Method method, Class<?> type) {
		return (method.getReturnType() == Mono.class || method.getReturnType() == Flux.class
				|| KotlinDetector.isSuspendingFunction(method))
				&& this.attributes.hasTransactionAttribute(method, type);
	}

	@Override
	public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
		Object result = invocation.proceed();
		if (result instanceof Mono<?> mono) {
			return Mono.deferContextual(ReactiveCommitCheck::register).then(mono);
		}
		if (result instanceof Flux<?> flux) {
			return Mono.deferContextual(ReactiveCommitCheck::register).thenMany(flux);
		}
		return result;
	}

	private static Mono<Void> register(ContextView context) {
		List<LockScope> scopes = LockScope.of(context);
		if (!scopes.isEmpty() && context.hasKey(TransactionContext.class)) {
			var transaction = new TransactionSynchronizationManager(context.get(TransactionContext.class));
			if (transaction.isSynchronizationActive() && transaction.isActualTransactionActive()) {
				transaction.registerSynchronization(new TransactionSynchronization() {

					@Override
					public Mono<Void> beforeCommit(boolean readOnly) {
						return Flux.fromIterable(scopes).concatMap((scope) -> check(scope.lock)).then();
					}

				});
			}
		}
		return Mono.empty();
	}

	static Mono<Boolean> check(ClusterLock lock) {
		if (lock.isHeld()) {
			return Mono.empty();
		}
		// The commit must not continue on the thread that renews the lease.
		return Mono.fromFuture(ThreadLocks.whenSettled(lock), true)
			.publishOn(Schedulers.boundedElastic())
			.flatMap((held) -> held ? Mono.just(true) : Mono.error(CommitCheck.notCommitted(lock)));
	}

}
