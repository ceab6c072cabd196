package io.submarine.cluster.internal.integration.localstate;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.properties.LocalStateProperties;
import io.submarine.cluster.internal.properties.SharedCacheProperties;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;

/** Auto-configuration for {@link LocalStateReport}. */
@AutoConfiguration(afterName = "io.submarine.cluster.autoconfigure.ClusterAutoConfiguration")
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnBean(Cluster.class)
@ConditionalOnBooleanProperty(name = "submarine.cluster.local-state.enabled", matchIfMissing = true)
@EnableConfigurationProperties({ LocalStateProperties.class, SharedCacheProperties.class })
final class LocalStateAutoConfiguration {

	@Bean("submarine.localStateReport")
	LocalStateReport localStateReport(ConfigurableListableBeanFactory beans, ObjectProvider<Cluster> clusters,
			ObjectProvider<ClusterInstance> instances, LocalStateProperties properties, SharedCacheProperties shared) {
		Services services = ClusterParts.findServices(clusters.getIfUnique(), instances).orElse(null);
		return new LocalStateReport(beans, services, shared.caches(), properties.ignore());
	}

}
