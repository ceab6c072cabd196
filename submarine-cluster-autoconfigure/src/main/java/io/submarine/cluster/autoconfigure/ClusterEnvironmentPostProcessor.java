package io.submarine.cluster.autoconfigure;

import java.util.Map;
import java.util.stream.Stream;

import io.submarine.cluster.internal.check.ModuleVersions;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.test.IsolatedCluster;

import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Prepares the environment of an application that takes part in a cluster. The
 * environment is left unchanged if all clusters are disabled.
 * <p>
 * This post-processor adds default log levels that silence JRaft, which would otherwise
 * log thousands of messages about an unreachable peer. Log levels set by the user take
 * precedence. If the application is run as a build step, it also applies an
 * {@link IsolatedCluster} so that the build cannot touch production servers or data.
 */
final class ClusterEnvironmentPostProcessor implements EnvironmentPostProcessor, Ordered {

	static final String PROPERTY_SOURCE = "submarineClusterDefaults";

	/**
	 * Default levels for JRaft's loggers. JRaft logs several lines per second for as long
	 * as a peer is unreachable, and also logs routine events such as a new server, a
	 * shutdown or a leader change. The library itself logs unreachable peers, leader
	 * changes and quorum loss, once for each occurrence. Netty warns on a machine without
	 * a network card, although it needs the hardware address only to name its channels.
	 */
	private static final Map<String, Object> LOG_LEVELS = Map.of("logging.level.com.alipay.sofa.jraft", "ERROR",
			"logging.level.com.alipay.sofa.jraft.core.ReadOnlyServiceImpl", "OFF",
			"logging.level.com.alipay.sofa.jraft.core.Replicator", "OFF",
			"logging.level.com.alipay.sofa.jraft.core.ReplicatorGroupImpl", "OFF",
			"logging.level.com.alipay.sofa.jraft.rpc.impl", "OFF",
			"logging.level.io.netty.util.internal.MacAddressUtil", "ERROR");

	@Override
	public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
		ModuleVersions.check();
		if (Stream.of(ClusterName.values())
			.noneMatch((name) -> name.isWanted(environment) && name.isEnabled(environment))) {
			return;
		}
		environment.getPropertySources().addLast(new MapPropertySource(PROPERTY_SOURCE, LOG_LEVELS));
		if (isBuildStep()) {
			// Add the overrides as late as possible, because other initializers also add
			// property sources and must not take precedence.
			application.addInitializers((context) -> context.getEnvironment()
				.getPropertySources()
				.addFirst(new IsolatedCluster().properties(context.getEnvironment())));
		}
		// Disable JRaft's per-thread buffer pool by default, because it does not limit
		// the total size of the buffers that it retains.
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

	@Override
	public int getOrder() {
		return Ordered.LOWEST_PRECEDENCE;
	}

}
