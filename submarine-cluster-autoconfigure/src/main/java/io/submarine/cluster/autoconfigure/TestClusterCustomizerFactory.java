package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.util.FileSystemUtils;

/**
 * Makes the application of a test a cluster of its own, or both where it is in both,
 * without data: it never reaches the servers that the application's configuration lists,
 * nor what they keep. Properties of the test itself count more. Only Spring's test
 * framework reads this.
 */
final class TestClusterCustomizerFactory implements ContextCustomizerFactory {

	@Override
	public ContextCustomizer createContextCustomizer(Class<?> testClass,
			List<ContextConfigurationAttributes> configurations) {
		return new TestCluster();
	}

	/** All are equal, so that tests go on sharing contexts. */
	record TestCluster() implements ContextCustomizer {

		private static final String JSON = "spring.application.json";

		@Override
		public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration merged) {
			Path folder = Path.of(System.getProperty("java.io.tmpdir"), "submarine-cluster-test-" + UUID.randomUUID());
			ConfigurableEnvironment environment = context.getEnvironment();
			MapPropertySource properties = new MapPropertySource("submarineClusterTest",
					properties(environment, folder));
			MutablePropertySources sources = environment.getPropertySources();
			String next = sources.contains(JSON) ? JSON : StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME;
			if (sources.contains(next)) {
				sources.addBefore(next, properties);
			}
			else {
				sources.addFirst(properties);
			}
			if (context.getBeanFactory() instanceof DefaultSingletonBeanRegistry beans) {
				// The first to be registered is the last to be destroyed: after the
				// server.
				beans.registerDisposableBean("submarineClusterTestFolder",
						() -> FileSystemUtils.deleteRecursively(folder));
			}
		}

		private static Map<String, Object> properties(ConfigurableEnvironment environment, Path folder) {
			Map<String, Object> properties = new HashMap<>();
			for (ClusterName name : ClusterName.values()) {
				if (name.isListed(environment)) {
					properties.put(name.property(ClusterName.TESTED), true);
				}
				properties.put(name.addressProperty(), "");
				properties.put(name.property("self"), "");
				properties.put(name.property("role"), "auto");
				properties.put(name.property("bind-address"), "127.0.0.1");
				properties.put(name.property("data-dir"), folder.toString());
				properties.put(name.property("restore-from"), "");
				// A test needs no variable that only the deployment has.
				for (String property : List.of(name.property("security.secret"), name.property("environment"))) {
					if (new PropertyCheck(environment).unresolved(property) != null) {
						properties.put(property, folder.getFileName().toString());
					}
				}
				String journal = name.property("retry-queue.journal");
				if (environment.containsProperty(journal)) {
					properties.put(journal, folder.resolve("journal").toString());
				}
			}
			return properties;
		}

	}

}
