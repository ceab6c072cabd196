package io.submarine.cluster.internal.event;

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.AsyncAnnotationBeanPostProcessor;
import org.springframework.util.ClassUtils;

/**
 * Processes the return value of a listener method. Waits for an asynchronous result to
 * complete, and publishes the resulting values as Spring application events, as
 * {@code @EventListener} does.
 */
record ListenerResults(Method method, ApplicationEventPublisher events) {

	private static final boolean REACTOR = isPresent("reactor.core.publisher.Flux");

	private static boolean isPresent(String name) {
		return ClassUtils.isPresent(name, ListenerResults.class.getClassLoader());
	}

	/**
	 * Validates the method's return type. Throws an exception if a library that is needed
	 * to run an asynchronous result is missing, or if the method is {@code @Async} but
	 * returns nothing to wait for.
	 */
	void check(ListableBeanFactory beans, Class<?> bean) {
		Class<?> returned = this.method.getReturnType();
		if ((KotlinDetector.isSuspendingFunction(this.method) || returned.getName().startsWith("kotlinx.coroutines."))
				&& !isPresent("kotlinx.coroutines.reactor.MonoKt")) {
			throw missing("org.jetbrains.kotlinx:kotlinx-coroutines-reactor");
		}
		if (!REACTOR && (Flow.Publisher.class.isAssignableFrom(returned)
				|| ReactiveAdapterRegistry.getSharedInstance().getAdapter(returned) != null
				|| returned.getName().startsWith("org.reactivestreams."))) {
			throw missing("io.projectreactor:reactor-core");
		}
		if (returned == void.class
				&& Stream.of(this.method, bean)
					.anyMatch((element) -> AnnotatedElementUtils.hasAnnotation(element, Async.class))
				&& beans.getBeanNamesForType(AsyncAnnotationBeanPostProcessor.class, false, false).length > 0) {
			throw new IllegalStateException(
					("Listener method %s is @Async and returns void, so events would be handled out of order "
							+ "and failed calls would not be retried. Remove @Async, because the listener already runs on a "
							+ "dedicated thread, or return a CompletableFuture.")
						.formatted(this.method));
		}
	}

	private IllegalStateException missing(String library) {
		return new IllegalStateException(
				("The asynchronous work of listener method %s would never run because a required library "
						+ "is missing. Add the dependency %s.")
					.formatted(this.method, library));
	}

	void await(@Nullable Object result) throws InterruptedException, ExecutionException {
		if (result instanceof CompletionStage<?> stage) {
			publish(stage.toCompletableFuture().get());
		}
		else if (result instanceof Future<?> future) {
			publish(future.get());
		}
		else if (result != null && !(REACTOR && new Reactive().await(result))) {
			publish(result);
		}
	}

	private void publish(@Nullable Object value) {
		if (value instanceof Object[] array) {
			Stream.of(array).forEach(this::publish);
		}
		else if (value instanceof Collection<?> collection) {
			collection.forEach(this::publish);
		}
		else if (value != null) {
			this.events.publishEvent(value);
		}
	}

	/**
	 * Handles reactive return values. This code is in a separate class because Reactor is
	 * an optional dependency.
	 */
	private final class Reactive {

		/**
		 * Subscribes to a reactive result and waits for it to complete. Interrupting the
		 * thread cancels the subscription. Returns false if the result is not of a
		 * reactive type.
		 */
		boolean await(Object result) throws ExecutionException {
			ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(result.getClass());
			if (adapter == null) {
				return false;
			}
			// Consume the values on the listener's thread, because the application
			// listeners that receive them may block.
			try (Stream<Object> values = Flux.from(adapter.toPublisher(result)).toStream()) {
				values.forEach(ListenerResults.this::publish);
				return true;
			}
			catch (RuntimeException ex) {
				throw new ExecutionException(Exceptions.unwrap(ex));
			}
		}

	}

}
