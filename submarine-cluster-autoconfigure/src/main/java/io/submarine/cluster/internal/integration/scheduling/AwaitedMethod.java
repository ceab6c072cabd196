package io.submarine.cluster.internal.integration.scheduling;

import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.ClusterStartException;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;
import reactor.core.publisher.Flux;

import org.springframework.aop.support.AopUtils;
import org.springframework.core.CoroutinesUtils;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Calls the method of a job or task handler, and waits for the future or publisher that
 * it returns. Otherwise, runs would overlap and their failures would be lost.
 *
 * @param bean the bean, including its proxies
 * @param method the method to call on that bean
 */
record AwaitedMethod(Object bean, Method method) {

	private static final boolean STREAMS = isPresent("org.reactivestreams.Publisher");

	private static final boolean REACTOR = isPresent("reactor.core.publisher.Flux");

	private static boolean isPresent(String type) {
		return ClassUtils.isPresent(type, AwaitedMethod.class.getClassLoader());
	}

	/** Rejects a method whose work cannot be awaited. */
	static void check(Method method, Class<?> type) {
		if (method.getReturnType() == void.class && (AnnotatedElementUtils.hasAnnotation(method, Async.class)
				|| AnnotatedElementUtils.hasAnnotation(type, Async.class))) {
			throw new ClusterStartException(
					("%s is annotated with @Async and returns void, so the library cannot wait for its work. Its "
							+ "runs would overlap, and its failures would be lost.")
						.formatted(ClassUtils.getQualifiedMethodName(method, type)),
					"Remove @Async, or return a Future.");
		}
	}

	/** Returns whether the method can return before its work has completed. */
	static boolean isDeferred(Method method) {
		Class<?> type = method.getReturnType();
		return Future.class.isAssignableFrom(type) || CompletionStage.class.isAssignableFrom(type)
				|| KotlinDetector.isSuspendingFunction(method)
				|| (STREAMS && ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null);
	}

	/** Blocks until the work has completed. An interrupt cancels the work. */
	void call(ObservationRegistry observations, Object... arguments) {
		Method invocable = AopUtils.selectInvocableMethod(this.method, this.bean.getClass());
		ReflectionUtils.makeAccessible(invocable);
		Object result = KotlinDetector.isSuspendingFunction(this.method) ? Completion.launch(this, arguments)
				: ReflectionUtils.invokeMethod(invocable, this.bean, arguments);
		Future<?> work = (result instanceof Future<?> future) ? future
				: (result instanceof CompletionStage<?> stage) ? stage.toCompletableFuture()
						: (result != null && STREAMS) ? Completion.of(result, observations) : null;
		if (work == null) {
			return;
		}
		try {
			work.get();
		}
		catch (ExecutionException ex) {
			ReflectionUtils.rethrowRuntimeException((ex.getCause() != null) ? ex.getCause() : ex);
		}
		catch (InterruptedException ex) {
			work.cancel(true);
			Thread.currentThread().interrupt();
			ReflectionUtils.rethrowRuntimeException(ex);
		}
	}

	/**
	 * The end of a publisher. This class is loaded only if Reactive Streams is present.
	 */
	private static final class Completion extends CompletableFuture<Boolean> implements Subscriber<Object> {

		static Object launch(AwaitedMethod target, Object[] arguments) {
			return CoroutinesUtils.invokeSuspendingFunction(target.method(), target.bean(), arguments);
		}

		static @Nullable Future<?> of(Object result, ObservationRegistry observations) {
			ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(result.getClass());
			if (adapter == null) {
				return null;
			}
			Publisher<Object> publisher = adapter.toPublisher(result);
			Observation parent = observations.getCurrentObservation();
			if (REACTOR && parent != null) {
				// The constant for this key needs an optional library.
				publisher = Flux.from(publisher)
					.contextWrite((context) -> context.put("micrometer.observation", parent));
			}
			Completion completion = new Completion();
			publisher.subscribe(completion);
			return completion;
		}

		@Override
		public void onSubscribe(Subscription subscription) {
			var _ = whenComplete((completed, failure) -> {
				if (isCancelled()) {
					subscription.cancel();
				}
			});
			subscription.request(Long.MAX_VALUE);
		}

		@Override
		public void onNext(Object item) {
		}

		@Override
		public void onError(Throwable failure) {
			completeExceptionally(failure);
		}

		@Override
		public void onComplete() {
			complete(true);
		}

	}

}
