package io.submarine.cluster.internal.integration.stomp;

import java.util.List;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.properties.StompProperties;
import io.submarine.cluster.internal.properties.WebNamespaceProperties;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.Ordered;
import org.springframework.messaging.simp.broker.AbstractBrokerMessageHandler;
import org.springframework.messaging.simp.broker.SimpleBrokerMessageHandler;
import org.springframework.messaging.simp.user.SimpUserRegistry;
import org.springframework.messaging.simp.user.UserDestinationMessageHandler;
import org.springframework.messaging.simp.user.UserDestinationResolver;
import org.springframework.web.socket.messaging.SessionConnectEvent;

/**
 * Auto-configuration that shares Spring's simple STOMP broker between instances.
 */
@AutoConfiguration(afterName = "io.submarine.cluster.autoconfigure.ClusterAutoConfiguration")
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass({ SimpleBrokerMessageHandler.class, SessionConnectEvent.class })
@ConditionalOnBean(value = Cluster.class, name = "brokerChannel")
@ConditionalOnBooleanProperty(name = "submarine.cluster.stomp.enabled", matchIfMissing = true)
@EnableConfigurationProperties({ StompProperties.class, WebNamespaceProperties.class })
final class StompBridgeAutoConfiguration {

	private static final Logger logger = Loggers.get(StompBridge.class);

	/**
	 * Creates the bridge if the application uses only the simple broker. A condition
	 * cannot decide that, because Spring defines beans for both kinds of broker. The
	 * bridge is never lazy, because no other bean refers to it.
	 */
	@Bean("submarine.stompBridge")
	@Lazy(false)
	@Nullable StompBridge stompBridge(Cluster cluster, ObjectProvider<ClusterInstance> instances,
			ObjectProvider<AbstractBrokerMessageHandler> handlers, ObjectProvider<UserDestinationMessageHandler> users,
			StompConnections connections, StompSessionIds sessionIds, StompUsers stompUsers,
			ObjectProvider<SimpUserRegistry> registries, StompProperties properties, WebNamespaceProperties web) {
		List<AbstractBrokerMessageHandler> brokers = handlers.stream().toList();
		Services services = ClusterParts.findServices(cluster, instances).orElse(null);
		if (services == null || brokers.stream().noneMatch(SimpleBrokerMessageHandler.class::isInstance)) {
			return null;
		}
		if (brokers.size() > 1) {
			logger.warn("The simple STOMP broker is not shared between instances, because the application also uses "
					+ "another broker. Use only one broker, or set submarine.cluster.stomp.enabled=false to turn off "
					+ "this warning.");
			return null;
		}
		String namespace = web.namespaceOr(services.applicationName());
		SimpleBrokerMessageHandler broker = (SimpleBrokerMessageHandler) brokers.get(0);
		UserDestinationResolver resolver = users.getObject().getUserDestinationResolver();
		StompBridge bridge = new StompBridge(services.topics(), namespace, broker, resolver, connections,
				new StompGaps(broker, resolver, connections, properties.closeOnGap(), Scheduler.SYSTEM));
		sessionIds.start(services.topics(), namespace);
		for (SimpUserRegistry registry : registries) {
			if (registry instanceof UserRegistryPostProcessor.ClusterUserRegistry shared) {
				stompUsers.start(services.topics(), namespace, shared);
			}
		}
		bridge.start();
		logger.info(
				"The simple STOMP broker is shared with the other instances in namespace '{}'. If the "
						+ "application forwards these messages itself, set submarine.cluster.stomp.enabled=false.",
				namespace);
		return bridge;
	}

	@Bean("submarine.userRegistryPostProcessor")
	static UserRegistryPostProcessor userRegistryPostProcessor() {
		return new UserRegistryPostProcessor();
	}

	@Bean("submarine.stompUsers")
	StompUsers stompUsers() {
		return new StompUsers(Scheduler.SYSTEM);
	}

	@Bean("submarine.stompConnections")
	StompConnections stompConnections() {
		return new StompConnections();
	}

	@Bean("submarine.stompSessionIds")
	StompSessionIds stompSessionIds() {
		return new StompSessionIds(Scheduler.SYSTEM);
	}

}
