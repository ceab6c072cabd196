package io.submarine.cluster.autoconfigure;

import java.util.List;
import java.util.Set;

import io.submarine.cluster.bridge.locking.LockedMethodCheck;
import io.submarine.cluster.bridge.scheduling.ScheduledJobsRegistrar;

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
import org.springframework.util.FileSystemUtils;

/**
 * Gives the application of a test an {@link IsolatedCluster}. Properties of the test
 * itself count more. A test slice, which has no cluster, gets the beans that stand in for
 * jobs and locked methods. Only Spring's test framework reads this.
 */
final class TestClusterCustomizerFactory implements ContextCustomizerFactory {

	@Override
	public ContextCustomizer createContextCustomizer(Class<?> testClass,
			List<ContextConfigurationAttributes> configurations) {
		return new TestCluster();
	}

	/** All are equal, so that tests go on sharing contexts. */
	record TestCluster() implements ContextCustomizer {

		private static final Set<String> BELOW_THE_TEST = Set.of("spring.application.json",
				StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);

		/**
		 * What Spring Cloud reads from a server precedes the properties of a test, but is
		 * none of them.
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
				// The first to be registered is the last to be destroyed: after the
				// server.
				beans.registerDisposableBean("submarineClusterTestFolder",
						() -> FileSystemUtils.deleteRecursively(cluster.folder()));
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
