package io.submarine.cluster.internal.support.classpath;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.security.CodeSource;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.regex.Pattern;

import org.springframework.context.annotation.Configuration;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.stereotype.Component;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils.MethodFilter;

/**
 * Finds the annotated methods of bean classes for jobs, locks and event listeners. Each
 * class is scanned only once. This class is thread-safe.
 */
public final class BeanMethods {

	/**
	 * Matches the packages of frameworks that cannot use this library. Spring's modules
	 * are listed individually, because applications such as Spring's samples also use
	 * packages below {@code org.springframework}.
	 */
	private static final Pattern FRAMEWORK = Pattern.compile("(tools\\.jackson|io\\.micrometer|org\\.springframework"
			+ "\\.(aop|beans|boot|cache|context|core|format|http|jdbc|messaging|orm|scheduling|security|session"
			+ "|transaction|util|validation|web))\\.");

	/** Matches the location of a framework's jar, which can be nested in another jar. */
	private static final Pattern FRAMEWORK_JAR = Pattern.compile("/(spring|jackson|micrometer)-[^/]+\\.jar(!/)?$");

	private static final ClassValue<Set<Method>> ANNOTATED = new ClassValue<>() {

		@Override
		protected Set<Method> computeValue(Class<?> type) {
			MethodFilter annotated = (
					method) -> MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).iterator().hasNext();
			return isFrameworkClass(type) ? Set.of() : MethodIntrospector.selectMethods(type, annotated);
		}

	};

	private BeanMethods() {
	}

	/**
	 * Returns a new set of the methods that declare or inherit an annotation, directly or
	 * as a meta-annotation. The result is empty for the framework's own classes.
	 * @throws IllegalStateException if a method signature refers to a missing class
	 */
	public static Set<Method> annotatedWith(Class<?> type, Class<? extends Annotation> annotation) {
		Set<Method> found = new LinkedHashSet<>();
		for (Method method : ANNOTATED.get(type)) {
			if (MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).isPresent(annotation)) {
				found.add(method);
			}
		}
		return found;
	}

	/**
	 * Returns whether a class belongs to a framework. Generated classes do not, because
	 * they can implement the application's interfaces. The package alone is not
	 * sufficient, because an application can add classes to a framework's package, and
	 * can give its jar a name such as {@code spring-security-demo}.
	 */
	public static boolean isFrameworkClass(Class<?> type) {
		if (type.getName().startsWith("java.")) {
			return true;
		}
		return FRAMEWORK.matcher(type.getName()).lookingAt() && !Proxy.isProxyClass(type)
				&& !type.getName().contains(ClassUtils.CGLIB_CLASS_SEPARATOR) && isInFrameworkJar(type)
				&& !isApplicationComponent(type);
	}

	/**
	 * Returns whether the class looks like a component of an application. Spring's own
	 * components are almost all configuration classes without proxied bean methods.
	 */
	private static boolean isApplicationComponent(Class<?> type) {
		MergedAnnotations annotations = MergedAnnotations.from(type);
		return annotations.isPresent(Component.class)
				&& annotations.get(Configuration.class).getValue("proxyBeanMethods", Boolean.class).orElse(true);
	}

	private static boolean isInFrameworkJar(Class<?> type) {
		CodeSource source = type.getProtectionDomain().getCodeSource();
		return source != null && FRAMEWORK_JAR.matcher(String.valueOf(source.getLocation())).find();
	}

}
