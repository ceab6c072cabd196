package io.submarine.cluster.autoconfigure;

import java.util.Map;
import java.util.stream.Stream;

import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Prepares the environment of a process that takes part in a cluster, and of no other. It
 * quiets loggers that report an absent peer thousands of times, unless the user has set
 * their levels, and keeps the steps of a build away from production.
 */
final class ClusterEnvironmentPostProcessor implements EnvironmentPostProcessor, Ordered {

	static final String PROPERTY_SOURCE = "submarineClusterDefaults";

	/**
	 * What JRaft says of an absent peer, several lines a second for as long as it is
	 * absent, of a new server, and of the usual steps of a stop or a change of leader. We
	 * report peers, leaders and lost quorums ourselves, once.
	 */
	private static final Map<String, Object> LOG_LEVELS = Map.of("logging.level.com.alipay.sofa.jraft", "ERROR",
			"logging.level.com.alipay.sofa.jraft.core.ReadOnlyServiceImpl", "OFF",
			"logging.level.com.alipay.sofa.jraft.core.Replicator", "OFF",
			"logging.level.com.alipay.sofa.jraft.core.ReplicatorGroupImpl", "OFF",
			"logging.level.com.alipay.sofa.jraft.rpc.impl", "OFF");

	@Override
	public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
		ModuleVersions.check();
		if (Stream.of(ClusterName.values())
			.noneMatch((name) -> name.isWanted(environment) && name.isEnabled(environment))) {
			return;
		}
		environment.getPropertySources().addLast(new MapPropertySource(PROPERTY_SOURCE, LOG_LEVELS));
		if (isStepOfABuild()) {
			// Last of all, because other initializers add property sources, too.
			application.addInitializers((context) -> context.getEnvironment()
				.getPropertySources()
				.addFirst(new IsolatedCluster().properties(context.getEnvironment())));
		}
		// JRaft's pool of buffers has no limit in bytes.
		System.getProperties().putIfAbsent("jraft.max_collector_size_per_thread", "0");
	}

	/**
	 * Ahead-of-time processing, or the training run for class data sharing, which creates
	 * the beans and ends.
	 */
	private static boolean isStepOfABuild() {
		return SpringProperties.getFlag(AbstractAotProcessor.AOT_PROCESSING)
				|| DefaultLifecycleProcessor.ON_REFRESH_VALUE
					.equalsIgnoreCase(SpringProperties.getProperty(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME));
	}

	@Override
	public int getOrder() {
		return Ordered.LOWEST_PRECEDENCE;
	}

}
