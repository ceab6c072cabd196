package io.submarine.cluster.autoconfigure;

import io.submarine.cluster.internal.check.ModuleVersions;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.Deployed;
import io.submarine.cluster.internal.test.IsolatedCluster;

import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Prepares the environment of an application that takes part in a cluster. The
 * environment is left unchanged if all clusters are disabled.
 * <p>
 * If the application is run as a build step, this post-processor applies an
 * {@link IsolatedCluster} so that the build cannot touch production servers or data.
 */
final class ClusterEnvironmentPostProcessor implements EnvironmentPostProcessor {

	@Override
	public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
		ModuleVersions.check();
		if (!ClusterName.isAnyEnabled(environment)) {
			return;
		}
		Deployed.detect(environment, application.getMainApplicationClass());
		if (isBuildStep()) {
			// Add the overrides as late as possible, because other initializers also add
			// property sources and must not take precedence.
			application.addInitializers((context) -> context.getEnvironment()
				.getPropertySources()
				.addFirst(new IsolatedCluster().properties(context.getEnvironment())));
		}
		// Disable JRaft's per-thread buffer pool by default, because it does not limit
		// the total size of the buffers that it retains. JRaft reads the property only
		// once, and the choice of a data directory loads JRaft before a server starts.
		System.getProperties().putIfAbsent("jraft.max_collector_size_per_thread", "0");
	}

	/**
	 * Returns whether the application is running as a build step. This is the case during
	 * ahead-of-time (AOT) processing, and during a training run for class data sharing
	 * (CDS), which creates the beans and then exits.
	 */
	private static boolean isBuildStep() {
		return SpringProperties.getFlag(AbstractAotProcessor.AOT_PROCESSING)
				|| DefaultLifecycleProcessor.ON_REFRESH_VALUE
					.equalsIgnoreCase(SpringProperties.getProperty(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME));
	}

}
