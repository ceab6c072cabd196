package io.submarine.cluster.internal.test;

import java.util.List;
import java.util.Set;

import io.submarine.cluster.internal.integration.locking.LockedMethodCheck;
import io.submarine.cluster.internal.integration.scheduling.ScheduledJobsRegistrar;
import io.submarine.cluster.internal.support.file.RetryingFiles;

import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.util.ClassUtils;

/**
 * Applies an {@link IsolatedCluster} to every Spring test context. Properties that the
 * test itself declares take precedence over the isolation.
 * <p>
 * A test slice has no cluster, so this factory also registers the fallback beans that
 * handle cluster jobs and locked methods there. Only the Spring TestContext framework
 * loads this class.
 */
final class TestClusterCustomizerFactory implements ContextCustomizerFactory {

	@Override
	public ContextCustomizer createContextCustomizer(Class<?> testClass,
			List<ContextConfigurationAttributes> configurations) {
		return new TestCluster();
	}

	/**
	 * The customizer is a record without components, so all its instances are equal and
	 * tests can still share cached application contexts.
	 */
	record TestCluster() implements ContextCustomizer {

		private static final Set<String> BELOW_THE_TEST = Set.of("spring.application.json",
				StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);

		/**
		 * Name prefix of the property sources that Spring Cloud loads from a
		 * configuration server. They take precedence over the test's properties, but must
		 * not be treated as properties declared by the test.
		 */
		private static final String SPRING_CLOUD = "bootstrapProperties";

		@Override
		public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration merged) {
			IsolatedCluster cluster = new IsolatedCluster();
			ConfigurableEnvironment environment = context.getEnvironment();
			MapPropertySource properties = cluster.properties(environment);
			MutablePropertySources sources = environment.getPropertySources();
			Binder test = new Binder(ConfigurationPropertySources.from(sourcesOfTheTest(sources)));
			properties.getSource()
				.keySet()
				.removeIf((name) -> test.bind(name, Bindable.listOf(String.class)).isBound());
			sources.addFirst(properties);
			if (context.getBeanFactory() instanceof DefaultSingletonBeanRegistry beans) {
				// The disposable bean that is registered first is destroyed last, so the
				// directory is deleted after the server has been closed.
				beans.registerDisposableBean("submarineClusterTestFolder",
						() -> RetryingFiles.deleteRecursively(cluster.directory()));
			}
			if (ClassUtils.isPresent("org.mockito.Mockito", TestCluster.class.getClassLoader())) {
				context.getBeanFactory().addBeanPostProcessor(new MockElections(context.getBeanFactory()));
			}
			if (context.getBeanFactory() instanceof BeanDefinitionRegistry registry) {
				define(registry, ScheduledJobsRegistrar.BEAN, ScheduledJobsRegistrar.class);
				define(registry, LockedMethodCheck.BEAN, LockedMethodCheck.class);
			}
		}

		private static void define(BeanDefinitionRegistry registry, String name, Class<?> type) {
			if (!registry.containsBeanDefinition(name)) {
				registry.registerBeanDefinition(name, new RootBeanDefinition(type));
			}
		}

		private static List<PropertySource<?>> sourcesOfTheTest(MutablePropertySources sources) {
			if (BELOW_THE_TEST.stream().noneMatch(sources::contains)) {
				return List.of();
			}
			return sources.stream()
				.takeWhile((source) -> !BELOW_THE_TEST.contains(source.getName()))
				.filter((source) -> !source.getName().startsWith(SPRING_CLOUD)
						&& !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
				.toList();
		}

	}

}
