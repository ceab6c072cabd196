package io.submarine.cluster.autoconfigure.actuate;

import java.util.LinkedHashMap;
import java.util.Map;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.autoconfigure.ClusterAutoConfiguration;
import io.submarine.cluster.internal.actuator.health.ClusterHealthIndicator;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;

/**
 * Auto-configuration for the cluster's health indicator. If the instance belongs to two
 * clusters, the {@code submarineCluster} health contributor is a composite with one
 * indicator for each cluster.
 */
@AutoConfiguration(after = ClusterAutoConfiguration.class)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass({ HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class })
@ConditionalOnBean(Cluster.class)
@ConditionalOnEnabledHealthIndicator("submarine-cluster")
public final class ClusterHealthContributorAutoConfiguration {

	ClusterHealthContributorAutoConfiguration() {
	}

	@Bean
	@ConditionalOnMissingBean(name = { "submarineClusterHealthIndicator", "submarineClusterHealthContributor" })
	HealthContributor submarineClusterHealthContributor(ObjectProvider<Cluster> clusters,
			ObjectProvider<ClusterInstance> instances) {
		Map<String, HealthContributor> byName = new LinkedHashMap<>();
		clusters.stream()
			.forEach((cluster) -> byName.put(cluster.name(),
					new ClusterHealthIndicator(ClusterParts.of(cluster, instances))));
		return (byName.size() == 1) ? byName.values().iterator().next() : CompositeHealthContributor.fromMap(byName);
	}

}
