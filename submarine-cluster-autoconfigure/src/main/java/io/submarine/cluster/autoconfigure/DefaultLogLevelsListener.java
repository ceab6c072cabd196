package io.submarine.cluster.autoconfigure;

import java.util.Map;

import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.support.concurrent.Loggers;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Silences the loggers of dependencies for which the user has not configured a level.
 * Default values for {@code logging.level} would be simpler, but Spring Boot lets those
 * properties override a file such as {@code logback-spring.xml}.
 */
final class DefaultLogLevelsListener implements ApplicationListener<ApplicationPreparedEvent> {

	private static final String LOGGING_SYSTEM = LoggingApplicationListener.LOGGING_SYSTEM_BEAN_NAME;

	/**
	 * JRaft logs several lines per second for as long as a peer is unreachable, and also
	 * logs routine events such as a new server, a shutdown or a leader change. The
	 * library itself logs unreachable peers, leader changes and quorum loss, once for
	 * each occurrence. Netty warns on a machine without a network card, although it needs
	 * the hardware address only to name its channels.
	 */
	private static final Map<String, LogLevel> LEVELS = Map.of("com.alipay.sofa.jraft", LogLevel.ERROR,
			"com.alipay.sofa.jraft.core.ReadOnlyServiceImpl", LogLevel.OFF, "com.alipay.sofa.jraft.core.Replicator",
			LogLevel.OFF, "com.alipay.sofa.jraft.core.ReplicatorGroupImpl", LogLevel.OFF,
			"com.alipay.sofa.jraft.rpc.impl", LogLevel.OFF, "io.netty.util.internal.MacAddressUtil", LogLevel.ERROR);

	@Override
	public void onApplicationEvent(ApplicationPreparedEvent event) {
		ConfigurableApplicationContext context = event.getApplicationContext();
		// The bean can belong to a parent, such as Spring Cloud's bootstrap context.
		BeanFactory beans = context.getBeanFactory();
		if (ClusterName.isAnyEnabled(context.getEnvironment()) && beans.containsBean(LOGGING_SYSTEM)) {
			LoggingSystem logging = beans.getBean(LOGGING_SYSTEM, LoggingSystem.class);
			try {
				LEVELS.forEach((name, level) -> setUnlessConfigured(logging, name, level));
			}
			catch (UnsupportedOperationException ex) {
				Loggers.get(DefaultLogLevelsListener.class)
					.warn("The logging system {} does not support changing log levels, so JRaft can log many messages. "
							+ "Configure the following levels in that system: {}", logging.getClass().getName(),
							LEVELS);
			}
		}
	}

	private static void setUnlessConfigured(LoggingSystem logging, String logger, LogLevel level) {
		LoggerConfiguration configuration = logging.getLoggerConfiguration(logger);
		if (configuration == null || configuration.getConfiguredLevel() == null) {
			logging.setLogLevel(logger, level);
		}
	}

}
