package io.submarine.cluster.internal.integration.lockregistry;

import io.submarine.cluster.Cluster;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.integration.support.locks.LockRegistry;

/** Auto-configuration for {@link ClusterLockRegistry}. */
@AutoConfiguration(afterName = "io.submarine.cluster.autoconfigure.ClusterAutoConfiguration")
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(LockRegistry.class)
@ConditionalOnBean(Cluster.class)
final class ClusterLockRegistryAutoConfiguration {

	@Bean("submarine.lockRegistry")
	@ConditionalOnMissingBean(LockRegistry.class)
	ClusterLockRegistry lockRegistry(Cluster cluster) {
		return new ClusterLockRegistry(cluster.locks());
	}

}
