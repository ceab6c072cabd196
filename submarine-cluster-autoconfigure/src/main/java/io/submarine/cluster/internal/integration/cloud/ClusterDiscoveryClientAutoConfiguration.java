package io.submarine.cluster.internal.integration.cloud;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.properties.SpringCloudProperties;
import io.submarine.cluster.internal.properties.WebPaths;
import reactor.core.publisher.Flux;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;

/** Auto-configuration for {@link ClusterDiscoveryClient}. */
@AutoConfiguration(afterName = "io.submarine.cluster.autoconfigure.ClusterAutoConfiguration")
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(DiscoveryClient.class)
@ConditionalOnBean(Cluster.class)
@ConditionalOnBooleanProperty(name = "spring.cloud.discovery.enabled", matchIfMissing = true)
@ConditionalOnBooleanProperty(name = "submarine.cluster.spring-cloud.enabled", matchIfMissing = true)
@EnableConfigurationProperties(SpringCloudProperties.class)
final class ClusterDiscoveryClientAutoConfiguration {

	@Bean("submarine.discoveryClient")
	ClusterDiscoveryClient discoveryClient(Cluster cluster, ApplicationEventPublisher events) {
		return new ClusterDiscoveryClient(cluster, events);
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnBooleanProperty(name = "spring.cloud.service-registry.auto-registration.enabled",
			matchIfMissing = true)
	static final class RegistrationConfiguration {

		@Bean("submarine.serviceRegistration")
		ServiceRegistration serviceRegistration(Cluster cluster, ApplicationContext context,
				SpringCloudProperties properties) {
			return new ServiceRegistration(cluster, context.getEnvironment(), new WebPaths(context),
					properties.shutdownDelay());
		}

		@Bean("submarine.serviceReadiness")
		ApplicationListener<AvailabilityChangeEvent<?>> serviceReadiness(ServiceRegistration registration) {
			return (event) -> {
				if (event.getState() instanceof ReadinessState state) {
					registration.setReady(state == ReadinessState.ACCEPTING_TRAFFIC);
				}
			};
		}

	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(LoadBalancerCacheManager.class)
	static final class LoadBalancerConfiguration {

		@Bean("submarine.uncachedInstances")
		static UncachedInstances uncachedInstances() {
			return new UncachedInstances();
		}

	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(Flux.class)
	@ConditionalOnBooleanProperty(name = "spring.cloud.discovery.reactive.enabled", matchIfMissing = true)
	static final class ReactiveConfiguration {

		@Bean("submarine.reactiveDiscoveryClient")
		ReactiveClusterDiscoveryClient reactiveDiscoveryClient(ClusterDiscoveryClient blocking) {
			return new ReactiveClusterDiscoveryClient(blocking);
		}

	}

}
