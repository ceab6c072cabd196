package io.submarine.cluster.internal.integration.shedlock;

import io.submarine.cluster.Cluster;
import net.javacrumbs.shedlock.core.LockProvider;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;

/** Auto-configuration for {@link ClusterLockProvider}. */
@AutoConfiguration(afterName = "io.submarine.cluster.autoconfigure.ClusterAutoConfiguration")
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(LockProvider.class)
@ConditionalOnBean(Cluster.class)
final class ClusterLockProviderAutoConfiguration {

	@Bean("submarine.lockProvider")
	@ConditionalOnMissingBean(LockProvider.class)
	ClusterLockProvider lockProvider(Cluster cluster) {
		return new ClusterLockProvider(cluster.locks(), cluster.metadata());
	}

}
