package io.submarine.cluster.internal.integration.web;

import io.submarine.cluster.Cluster;
import jakarta.servlet.DispatcherType;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;

/**
 * Auto-configuration that converts an outage of the cluster to status 503.
 */
@AutoConfiguration(afterName = "io.submarine.cluster.autoconfigure.ClusterAutoConfiguration")
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnWebApplication
@ConditionalOnBean(Cluster.class)
final class ClusterWebAutoConfiguration {

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
	static final class ServletConfiguration {

		/**
		 * The filter runs after Spring Boot's observation filter, so that the metrics
		 * record the status, and before the filters for sessions and security.
		 */
		@Bean("submarine.outageFilter")
		FilterRegistrationBean<OutageFilter> outageFilter() {
			FilterRegistrationBean<OutageFilter> registration = new FilterRegistrationBean<>(new OutageFilter());
			registration.setDispatcherTypes(DispatcherType.REQUEST, DispatcherType.ASYNC);
			registration.setOrder(Ordered.HIGHEST_PRECEDENCE + 2);
			return registration;
		}

	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
	@ConditionalOnClass(name = "reactor.core.publisher.Mono")
	static final class ReactiveConfiguration {

		@Bean("submarine.outageFilter")
		OutageWebFilter outageFilter() {
			return new OutageWebFilter();
		}

	}

}
