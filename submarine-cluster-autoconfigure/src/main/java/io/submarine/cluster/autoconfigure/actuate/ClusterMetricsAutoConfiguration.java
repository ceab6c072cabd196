package io.submarine.cluster.autoconfigure.actuate;

import io.micrometer.core.instrument.MeterRegistry;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.autoconfigure.ClusterAutoConfiguration;
import io.submarine.cluster.internal.actuator.metrics.ClusterMetrics;
import io.submarine.cluster.internal.actuator.metrics.DeploymentTag;
import io.submarine.cluster.internal.event.ClusterEventListeners;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;

/**
 * Auto-configuration for the Micrometer metrics of the clusters that this instance
 * belongs to.
 */
@AutoConfiguration(after = ClusterAutoConfiguration.class,
		afterName = "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration")
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(MeterRegistry.class)
@ConditionalOnBean({ Cluster.class, MeterRegistry.class })
public final class ClusterMetricsAutoConfiguration {

	ClusterMetricsAutoConfiguration() {
	}

	@Bean("submarine.deploymentTag")
	static DeploymentTag deploymentTag(Environment environment, BeanFactory beans) {
		String application = AutoConfigurationPackages.has(beans) ? AutoConfigurationPackages.get(beans).get(0)
				: "application";
		return new DeploymentTag(environment, environment.getProperty("spring.application.name", application));
	}

	@Bean
	@ConditionalOnMissingBean(name = "submarineClusterMetrics")
	ClusterMetrics submarineClusterMetrics(ObjectProvider<Cluster> clusters, ObjectProvider<ClusterInstance> instances,
			ObjectProvider<ClusterEventListeners> listeners) {
		return new ClusterMetrics(clusters.stream().map((cluster) -> ClusterParts.of(cluster, instances)).toList(),
				listeners.getIfAvailable());
	}

}
