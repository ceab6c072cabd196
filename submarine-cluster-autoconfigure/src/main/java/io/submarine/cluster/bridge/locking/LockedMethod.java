package io.submarine.cluster.bridge.locking;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

import io.submarine.cluster.lock.ClusterLocked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.format.annotation.DurationFormat;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.util.ClassUtils;

/** A method with a valid {@link ClusterLocked}. Thread-safe. */
final class LockedMethod {

	private static final Logger logger = LoggerFactory.getLogger(ClusterLocked.class);

	private static final String MONO = "reactor.core.publisher.Mono";

	final Duration timeout;

	/** Whether a proxy sees its result as a {@code Mono}. */
	final boolean reactive;

	private final AtomicBoolean warned = new AtomicBoolean();

	private final Method method;

	private final String name;

	private final @Nullable LockKey key;

	private LockedMethod(Method method, ConfigurableBeanFactory beans) {
		ClusterLocked annotation = Objects
			.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, ClusterLocked.class));
		this.method = method;
		this.name = resolve("name", annotation.name(), beans);
		this.timeout = parseTimeout(resolve("acquireTimeout", annotation.acquireTimeout(), beans));
		this.key = annotation.key().isBlank() ? null : new LockKey(annotation.key(), method, beans);
		this.reactive = KotlinDetector.isSuspendingFunction(method) || method.getReturnType().getName().equals(MONO);
	}

	/**
	 * Reads the annotation of a method.
	 * @throws IllegalStateException if the method cannot be locked as it says
	 */
	static LockedMethod of(Method method, Class<?> type, ConfigurableBeanFactory beans) {
		try {
			checkModifiers(method, type);
			checkResult(method);
			return new LockedMethod(method, beans);
		}
		catch (RuntimeException ex) {
			throw new IllegalStateException(problem(method, ex.getMessage()), ex);
		}
	}

	static String problem(Method method, @Nullable String problem) {
		return "@ClusterLocked method %s: %s".formatted(ClassUtils.getQualifiedMethodName(method), problem);
	}

	private static void checkModifiers(Method method, Class<?> type) {
		int forbidden = method.getModifiers() & (Modifier.PRIVATE | Modifier.FINAL | Modifier.STATIC);
		String kotlin = KotlinDetector.isKotlinType(type) ? ", or use Kotlin's compiler plugin for Spring" : "";
		if (forbidden != 0) {
			throw new IllegalArgumentException(
					"it is %s, so no proxy can lock it. Change that%s".formatted(Modifier.toString(forbidden), kotlin));
		}
		if ((method.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) == 0
				&& !method.getDeclaringClass().getPackageName().equals(type.getPackageName())) {
			throw new IllegalArgumentException(
					"it is package-private, and %s inherits it from another package, so no proxy can lock it. Make it protected or public"
						.formatted(type.getName()));
		}
		if (Modifier.isFinal(type.getModifiers()) && !Proxy.isProxyClass(type)) {
			throw new IllegalArgumentException(
					"its class is final or a record, so no proxy can lock it. Change that" + kotlin);
		}
	}

	private static void checkResult(Method method) {
		boolean suspends = KotlinDetector.isSuspendingFunction(method);
		if (suspends && !isPresent("kotlinx.coroutines.reactor.MonoKt")) {
			throw new IllegalArgumentException("it suspends, which needs the library kotlinx-coroutines-reactor");
		}
		Class<?> result = new MethodParameter(method, -1).getParameterType();
		boolean stage = CompletionStage.class.isAssignableFrom(result);
		boolean supported = !suspends
				&& (stage ? result.isAssignableFrom(CompletableFuture.class) : result.getName().equals(MONO));
		if (!supported && (stage || (isPresent("org.reactivestreams.Publisher")
				&& ReactiveAdapterRegistry.getSharedInstance().getAdapter(result) != null))) {
			throw new IllegalArgumentException(("it returns a %s, whose work would outlast the lock."
					+ " Return a value, a CompletableFuture or a Mono, as by collectList()")
				.formatted(result.getSimpleName()));
		}
	}

	private static boolean isPresent(String type) {
		return ClassUtils.isPresent(type, LockedMethod.class.getClassLoader());
	}

	private static String resolve(String attribute, String text, ConfigurableBeanFactory beans) {
		String resolved = beans.resolveEmbeddedValue(text);
		if (resolved == null || resolved.isBlank() || resolved.contains("${")) {
			throw new IllegalArgumentException("%s '%s' has no value".formatted(attribute, text));
		}
		if (resolved.startsWith("#") || resolved.contains("#{")) {
			throw new IllegalArgumentException(
					"%s '%s' looks like an expression, but only key is one".formatted(attribute, text));
		}
		return resolved;
	}

	/** A number without a unit is refused: some mean seconds, others milliseconds. */
	private static Duration parseTimeout(String text) {
		String problem = "acquireTimeout '%s' must be 0, or a positive duration with a unit, such as 500ms or 10s"
			.formatted(text);
		Duration parsed;
		try {
			parsed = DurationFormatterUtils.detectAndParse(text, DurationFormat.Unit.MILLIS);
		}
		catch (RuntimeException ex) {
			throw new IllegalArgumentException(problem, ex);
		}
		if (parsed.isNegative() || (!parsed.isZero() && Character.isDigit(text.charAt(text.length() - 1)))) {
			throw new IllegalArgumentException(problem);
		}
		return parsed;
	}

	/** Logs a mistake that only a call shows. */
	void warnOnce(String problem) {
		if (this.warned.compareAndSet(false, true)) {
			logger.warn("{}. This is logged once", problem(this.method, problem));
		}
	}

	/**
	 * The name of the lock for a call.
	 * @throws IllegalArgumentException if the key is not allowed
	 */
	String lockName(@Nullable Object target, @Nullable Object[] arguments) {
		if (this.key == null) {
			return this.name;
		}
		try {
			return this.name + "/" + this.key.evaluate(target, arguments);
		}
		catch (RuntimeException ex) {
			throw new IllegalArgumentException(problem(this.method, ex.getMessage()), ex);
		}
	}

}
