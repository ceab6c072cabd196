package io.submarine.cluster.internal.support.classpath;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Logs a warning at startup if the auto-configuration module is missing from the class
 * path. The annotations are part of the core module, so an application that depends only
 * on the core compiles and starts, but its {@code @ClusterLocked} methods run without a
 * lock. The check does not fail startup, because an application may need only the API
 * types.
 */
final class MissingStarterCheck implements ApplicationContextInitializer<ConfigurableApplicationContext> {

	private static final Logger logger = Loggers.get(MissingStarterCheck.class);

	private static final String AUTO_CONFIGURATION = "io.submarine.cluster.autoconfigure.ClusterAutoConfiguration";

	@Override
	public void initialize(ConfigurableApplicationContext context) {
		if (!ClassUtils.isPresent(AUTO_CONFIGURATION, context.getClassLoader())) {
			logger.warn("The class path contains submarine-cluster-core, but not submarine-cluster-autoconfigure."
					+ " No cluster will start, @ClusterLocked methods will run without a lock, and @ClusterEventListener"
					+ " methods will not be called. Add the dependency io.submarine:submarine-cluster-spring-boot-starter.");
		}
	}

}
