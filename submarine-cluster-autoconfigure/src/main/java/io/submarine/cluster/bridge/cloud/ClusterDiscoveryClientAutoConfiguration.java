package io.submarine.cluster.bridge.cloud;

import io.submarine.cluster.Cluster;
import reactor.core.publisher.Flux;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Auto-configuration for {@link ClusterDiscoveryClient}. */
@AutoConfiguration(afterName = "io.submarine.cluster.autoconfigure.ClusterAutoConfiguration")
@ConditionalOnClass(DiscoveryClient.class)
@ConditionalOnBean(Cluster.class)
@ConditionalOnBooleanProperty(name = "spring.cloud.discovery.enabled", matchIfMissing = true)
final class ClusterDiscoveryClientAutoConfiguration {

	@Bean("submarine.discoveryClient")
	ClusterDiscoveryClient discoveryClient(Cluster cluster, Environment environment, ApplicationEventPublisher events) {
		return new ClusterDiscoveryClient(cluster, environment.getProperty("spring.application.name", "application"),
				events);
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(Flux.class)
	static final class ReactiveConfiguration {

		@Bean("submarine.reactiveDiscoveryClient")
		ReactiveClusterDiscoveryClient reactiveDiscoveryClient(ClusterDiscoveryClient blocking) {
			return new ReactiveClusterDiscoveryClient(blocking);
		}

	}

}
