package io.submarine.cluster.internal.integration.locking;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.lock.ClusterLocked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotationPredicates;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.format.annotation.DurationFormat;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/**
 * The parsed and validated {@link ClusterLocked} settings of one method. Thread-safe.
 */
final class LockedMethod {

	private static final Logger logger = Loggers.get(ClusterLocked.class);

	private static final String MONO = "reactor.core.publisher.Mono";

	final Duration timeout;

	/**
	 * Whether an interceptor receives the method's result as a {@code Mono}. This is also
	 * the case for Kotlin suspending functions.
	 */
	final boolean reactive;

	final boolean returnsStream;

	private final LogLimiter usageWarning = new LogLimiter();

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
		this.returnsStream = method.getReturnType() == Stream.class;
		this.reactive = KotlinDetector.isSuspendingFunction(method) || method.getReturnType().getName().equals(MONO);
	}

	/**
	 * Parses and validates the {@link ClusterLocked} annotation of a method.
	 * @throws IllegalStateException if the annotation is invalid or the method cannot be
	 * locked
	 */
	static LockedMethod of(Method method, Class<?> type, ConfigurableBeanFactory beans) {
		try {
			checkModifiers(method, type);
			checkResult(method);
			checkSingleLock(method);
			return new LockedMethod(method, beans);
		}
		catch (RuntimeException ex) {
			throw new IllegalStateException(problem(method, ex.getMessage()), ex);
		}
	}

	/**
	 * Returns the method that handles a call on a bean of the given type. If the bean
	 * itself is a JDK proxy, such as a MyBatis mapper, that is the method of the first
	 * interface that has it, and not the final method of the generated class.
	 */
	static Method targetMethod(Method called, Class<?> type) {
		if (!Proxy.isProxyClass(type)) {
			return AopUtils.getMostSpecificMethod(called, type);
		}
		return Stream.of(type.getInterfaces())
			.map((declared) -> ClassUtils.getMethodIfAvailable(declared, called.getName(), called.getParameterTypes()))
			.filter(Objects::nonNull)
			.findFirst()
			.orElse(called);
	}

	static String problem(Method method, @Nullable String problem) {
		return "@ClusterLocked method %s: %s".formatted(ClassUtils.getQualifiedMethodName(method), problem);
	}

	private static void checkModifiers(Method method, Class<?> type) {
		int forbidden = method.getModifiers() & (Modifier.PRIVATE | Modifier.FINAL | Modifier.STATIC);
		String kotlin = KotlinDetector.isKotlinType(type) ? ", or use the kotlin-spring compiler plugin" : "";
		Assert.isTrue(forbidden == 0,
				() -> "The method is %s, so a proxy cannot intercept it to acquire the lock. Change the method's modifiers%s."
					.formatted(Modifier.toString(forbidden), kotlin));
		if ((method.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) == 0
				&& !method.getDeclaringClass().getPackageName().equals(type.getPackageName())) {
			throw new IllegalArgumentException(
					("The method is package-private and %s inherits it from another package, so a proxy "
							+ "cannot intercept it to acquire the lock. Make the method protected or public.")
						.formatted(type.getName()));
		}
		Assert.isTrue(!Modifier.isFinal(type.getModifiers()) || Proxy.isProxyClass(type),
				"The bean's class is final or a record, so a proxy cannot intercept the method to "
						+ "acquire the lock. Use a non-final class" + kotlin + ".");
	}

	private static void checkSingleLock(Method method) {
		long locks = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY)
			.stream(ClusterLocked.class)
			.filter(MergedAnnotationPredicates.firstRunOf(MergedAnnotation::getAggregateIndex))
			.map(MergedAnnotation::synthesize)
			.distinct()
			.count();
		Assert.isTrue(locks <= 1, () -> ("The method's annotations declare %s locks, but a method can acquire "
				+ "only one. Move each additional lock to a method of a different bean.")
			.formatted(locks));
	}

	private static void checkResult(Method method) {
		boolean suspends = KotlinDetector.isSuspendingFunction(method);
		Assert.isTrue(!suspends || AcquiredLocks.isPresent("kotlinx.coroutines.reactor.MonoKt"),
				"The method is a suspending function, which requires kotlinx-coroutines-reactor. Add that dependency.");
		MethodParameter returned = new MethodParameter(method, -1);
		Class<?> result = returned.getParameterType();
		boolean stage = CompletionStage.class.isAssignableFrom(result);
		boolean supported = !suspends
				&& (stage ? result.isAssignableFrom(CompletableFuture.class) : result.getName().equals(MONO));
		ResolvableType declared = ResolvableType.forMethodParameter(returned);
		Class<?> deferred = DeferredWork.inType(supported ? declared.getGeneric() : declared);
		if (deferred != null && method.getReturnType() != Stream.class) {
			throw new IllegalArgumentException(deferredWorkProblem(deferred));
		}
	}

	/**
	 * Warns about deferred work that the declared return type did not reveal at startup.
	 */
	void checkValue(@Nullable Object value) {
		Class<?> deferred = DeferredWork.inValue(value);
		if (deferred != null && !this.returnsStream) {
			warnOnce(() -> deferredWorkProblem(deferred));
		}
	}

	private static String deferredWorkProblem(Class<?> type) {
		return ("The method returns a %s, whose work can continue after the lock has been released. Declare a plain "
				+ "value, or a CompletableFuture or Mono of a plain value, as the return type. Alternatively, call a "
				+ "locked method of a different bean from that work.")
			.formatted(ClassUtils.getShortName(type));
	}

	private static String resolve(String attribute, String text, ConfigurableBeanFactory beans) {
		String resolved = beans.resolveEmbeddedValue(text);
		if (resolved == null || resolved.isBlank() || resolved.contains("${")) {
			throw new IllegalArgumentException(
					"The %s attribute '%s' is blank or contains an unresolved placeholder.".formatted(attribute, text));
		}
		Assert.isTrue(!resolved.startsWith("#") && !resolved.contains("#{"),
				() -> "The %s attribute '%s' looks like a SpEL expression, but only the key attribute supports expressions."
					.formatted(attribute, text));
		return resolved;
	}

	/**
	 * Parses the {@code acquireTimeout} attribute. A nonzero number without a unit is
	 * rejected because it is ambiguous: some users would mean seconds, and others
	 * milliseconds.
	 */
	private static Duration parseTimeout(String text) {
		String problem = "The acquireTimeout '%s' must be 0 or a positive duration with a unit, such as 500ms or 10s."
			.formatted(text);
		Duration parsed;
		try {
			parsed = DurationFormatterUtils.detectAndParse(text, DurationFormat.Unit.MILLIS);
		}
		catch (RuntimeException ex) {
			throw new IllegalArgumentException(problem, ex);
		}
		boolean hasUnit = !Character.isDigit(text.charAt(text.length() - 1));
		Assert.isTrue(parsed.isZero() || (hasUnit && !parsed.isNegative()), problem);
		return parsed;
	}

	/**
	 * Logs a warning about a usage error that can be detected only when the method is
	 * called. At most one warning is logged for each method.
	 */
	void warnOnce(Supplier<String> problem) {
		if (this.usageWarning.once()) {
			logger.warn("{} This warning is logged only once.", problem(this.method, problem.get()));
		}
	}

	/**
	 * Returns the name of the lock for a call with the given arguments.
	 * @throws IllegalArgumentException if the key expression fails or does not evaluate
	 * to a supported value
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
