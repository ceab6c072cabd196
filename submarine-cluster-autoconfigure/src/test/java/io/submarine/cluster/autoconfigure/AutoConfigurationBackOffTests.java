package io.submarine.cluster.autoconfigure;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.submarine.cluster.internal.actuator.metrics.DeploymentTag;
import io.submarine.cluster.internal.event.ClusterEventListeners;
import io.submarine.cluster.internal.integration.localstate.LocalStateReport;
import io.submarine.cluster.internal.integration.session.StoredAttributes;
import io.submarine.cluster.internal.integration.transaction.TransactionManagers;
import io.submarine.cluster.internal.properties.ClusterProperties;
import io.submarine.cluster.internal.properties.WorkbenchClusterProperties;
import io.submarine.cluster.internal.setup.ClusterCloser;
import io.submarine.cluster.internal.setup.DetectedInitializers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.aot.hint.RuntimeHints;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.type.MethodMetadata;
import org.springframework.session.config.SessionRepositoryCustomizer;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

/**
 * Verifies that each replaceable auto-configured bean backs off when the application
 * defines its own. The tests only register bean definitions and do not instantiate the
 * beans.
 */
class AutoConfigurationBackOffTests {

	private static final String LIST = "META-INF/spring/org.springframework.boot.autoconfigure.AutoConfiguration.imports";

	/** Bean types of which a context can contain any number. */
	private static final Set<Class<?>> ONE_OF_MANY = Set.of(ApplicationListener.class,
			LazyInitializationExcludeFilter.class, SessionRepositoryCustomizer.class);

	/** Internal bean types that are public only because several packages use them. */
	private static final Set<Class<?>> WIRING = Set.of(ClusterCloser.class, ClusterProperties.class,
			WorkbenchClusterProperties.class, ClusterEventListeners.class, LocalStateReport.class,
			StoredAttributes.class, DeploymentTag.class, DetectedInitializers.class, TransactionManagers.class);

	@ParameterizedTest
	@MethodSource("replaceable")
	void autoConfiguredBeanBacksOffWhenTheApplicationDefinesAReplacement(Method bean) {
		ConditionalOnMissingBean condition = condition(bean);
		assertThat(defined(bean, null, null)).as("is there without the user's").isTrue();
		if (condition.name().length > 0) {
			for (String name : condition.name()) {
				assertThat(defined(bean, name, bean.getReturnType())).as("is there beside '%s'", name).isFalse();
			}
			return;
		}
		Class<?>[] types = (condition.value().length > 0) ? condition.value() : new Class<?>[] { bean.getReturnType() };
		for (Class<?> type : types) {
			assertThat(defined(bean, "own", type)).as("is there beside a %s", type).isFalse();
		}
		assertThat(defined(bean, bean.getName(), Object.class)).as("is there beside another '%s'", bean.getName())
			.isTrue();
	}

	@Test
	void publicBeansAreReplaceableExceptInternalAndMultiInstanceTypes() throws IOException {
		assertThat(beans().filter((bean) -> condition(bean) == null)
			.filter((bean) -> java.lang.reflect.Modifier.isPublic(bean.getReturnType().getModifiers()))
			.filter((bean) -> !ONE_OF_MANY.contains(bean.getReturnType()))
			.filter((bean) -> !WIRING.contains(bean.getReturnType()))).isEmpty();
	}

	/**
	 * Default bean names, which are derived from a method or class name, contain no dot.
	 * An application can therefore define an unrelated {@code clusterProperties} bean
	 * without a conflict.
	 */
	@Test
	void fixedBeanNamesContainADotToAvoidConflictsWithApplicationBeans() throws IOException {
		assertThat(beans().flatMap(AutoConfigurationBackOffTests::fixedNames)).hasSizeGreaterThan(15)
			.allMatch((name) -> name.contains("."));
	}

	private static Stream<String> fixedNames(Method bean) {
		ConditionalOnMissingBean condition = bean.getAnnotation(ConditionalOnMissingBean.class);
		List<String> replaceable = (condition != null) ? List.of(condition.name()) : List.of();
		String[] names = MergedAnnotations.from(bean).get(Bean.class).getStringArray("name");
		return Stream.of((names.length > 0) ? names : new String[] { bean.getName() })
			.filter((name) -> !replaceable.contains(name));
	}

	static Stream<Method> replaceable() throws IOException {
		return beans().filter((bean) -> condition(bean) != null);
	}

	/** Returns the condition of the method or of its configuration class, if any. */
	private static ConditionalOnMissingBean condition(Method bean) {
		return (bean.isAnnotationPresent(ConditionalOnMissingBean.class) ? bean : bean.getDeclaringClass())
			.getAnnotation(ConditionalOnMissingBean.class);
	}

	private static Stream<Method> beans() throws IOException {
		List<Class<?>> configurations = new ArrayList<>();
		for (Class<?> listed : listed()) {
			configurations.add(listed);
			MergedAnnotations.from(listed)
				.stream(Import.class)
				.flatMap((imports) -> Arrays.stream(imports.getClassArray("value")))
				.filter((imported) -> imported.getName().startsWith("io.submarine."))
				.forEach(configurations::add);
		}
		return configurations.stream()
			.flatMap((type) -> Arrays.stream(type.getDeclaredMethods()))
			.filter((method) -> method.isAnnotationPresent(Bean.class));
	}

	private static List<Class<?>> listed() throws IOException {
		try (InputStream list = AutoConfigurationBackOffTests.class.getClassLoader().getResourceAsStream(LIST)) {
			return new String(list.readAllBytes(), StandardCharsets.UTF_8).lines()
				.<Class<?>>map((name) -> ClassUtils.resolveClassName(name, null))
				.toList();
		}
	}

	/**
	 * Returns whether the given auto-configured bean is defined when the application
	 * defines a bean with the given name and type.
	 */
	@SuppressWarnings("unchecked")
	private static boolean defined(Method bean, String ownName, Class<?> ownType) {
		try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
			TestPropertyValues.of("submarine.server.addr=127.0.0.1:1", "workbench.server.addr=127.0.0.1:2",
					"management.endpoints.web.exposure.include=*", "management.endpoint.clusterbackup.access=READ_ONLY")
				.applyTo(context);
			context.registerBean(SimpleMeterRegistry.class);
			if (ownType != null) {
				context.registerBean(ownName, (Class<Object>) ownType, () -> mock(ownType));
			}
			context.register(Configurations.getClasses(AutoConfigurations.of(listed().toArray(Class[]::new))));
			context.refreshForAotProcessing(new RuntimeHints());
			return Arrays.stream(context.getBeanDefinitionNames())
				.map(context::getBeanDefinition)
				.anyMatch((definition) -> definition instanceof AnnotatedBeanDefinition annotated
						&& isMadeBy(bean, annotated.getFactoryMethodMetadata()));
		}
		catch (IOException ex) {
			throw new AssertionError(ex);
		}
	}

	private static boolean isMadeBy(Method bean, MethodMetadata factory) {
		return factory != null && factory.getMethodName().equals(bean.getName())
				&& factory.getDeclaringClassName().equals(bean.getDeclaringClass().getName());
	}

}
