package io.submarine.cluster.internal.integration.locking;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.http.HttpEntity;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/**
 * Recognizes results whose work runs after the method has returned.
 */
final class DeferredWork {

	private static final String HTTP_ENTITY = "org.springframework.http.HttpEntity";

	private static final boolean WEB = !load(HTTP_ENTITY).isEmpty();

	private static final boolean REACTIVE = !load("org.reactivestreams.Publisher").isEmpty();

	private static final List<Class<?>> WRAPPERS = load(Optional.class.getName(), HTTP_ENTITY);

	private static final List<Class<?>> TYPES = load(Callable.class.getName(), CompletionStage.class.getName(),
			"java.util.stream.BaseStream", "java.util.Iterator", "java.util.Spliterator",
			"java.util.concurrent.Flow$Publisher", "org.springframework.web.context.request.async.DeferredResult",
			"org.springframework.web.context.request.async.WebAsyncTask",
			"org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter",
			"org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody");

	private static final int MAX_ELEMENTS = 1_000_000;

	private DeferredWork() {
	}

	private static List<Class<?>> load(String... names) {
		ClassLoader loader = DeferredWork.class.getClassLoader();
		return Stream.of(names)
			.filter((name) -> ClassUtils.isPresent(name, loader))
			.<Class<?>>map((name) -> ClassUtils.resolveClassName(name, loader))
			.toList();
	}

	/**
	 * Returns the type of the deferred work in a declared result, or null if there is
	 * none.
	 */
	static @Nullable Class<?> inType(ResolvableType type) {
		for (Class<?> wrapper : WRAPPERS) {
			if (wrapper.isAssignableFrom(type.toClass())) {
				return inType(type.as(wrapper).getGeneric());
			}
		}
		return isDeferred(type.toClass()) ? type.toClass() : null;
	}

	/**
	 * Returns the type of the deferred work in an actual result, or null if there is
	 * none.
	 */
	static @Nullable Class<?> inValue(@Nullable Object value) {
		if (value instanceof Optional<?> optional) {
			return inValue(optional.orElse(null));
		}
		if (WEB && value instanceof HttpEntity<?> entity) {
			return inValue(entity.getBody());
		}
		if (value instanceof CompletableFuture<?> stage) {
			// A minimal stage does not support isDone.
			CompletableFuture<?> future = stage.toCompletableFuture();
			if (!future.isDone()) {
				return CompletableFuture.class;
			}
			return future.isCompletedExceptionally() ? null : inValue(future.getNow(null));
		}
		if (value instanceof Future<?> future) {
			return future.isDone() ? null : Future.class;
		}
		return (value != null && isDeferred(value.getClass())) ? value.getClass() : null;
	}

	/** Computes all elements of a stream now, and closes it. */
	static Stream<?> evaluate(Stream<?> lazy) {
		try (lazy) {
			List<?> all = lazy.limit(MAX_ELEMENTS + 1L).toList();
			Assert.state(all.size() <= MAX_ELEMENTS, "A @ClusterLocked method has run, but its stream exceeds the "
					+ "limit of " + MAX_ELEMENTS + " elements. Process the elements inside the method.");
			return all.stream();
		}
	}

	private static boolean isDeferred(Class<?> type) {
		return TYPES.stream().anyMatch((deferred) -> deferred.isAssignableFrom(type))
				|| (REACTIVE && ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null);
	}

}
