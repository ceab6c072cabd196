package io.submarine.cluster.internal.classpath;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Warns if the auto-configuration is missing. The core contains the annotations, so such
 * an application compiles and starts, but its locked methods run without a lock. Startup
 * does not fail, because an application may need only the types of the API.
 */
final class MissingStarterCheck implements ApplicationContextInitializer<ConfigurableApplicationContext> {

	private static final Logger logger = LoggerFactory.getLogger(MissingStarterCheck.class);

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
