package io.submarine.cluster.internal.integration.scheduling;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.context.annotation.Bean;

/**
 * Auto-configuration for scheduled jobs. It applies even if the application has no
 * cluster, because Spring would otherwise fail to find the {@code clusterScheduler} that
 * {@code @Scheduled} methods refer to.
 */
@AutoConfiguration
final class ClusterSchedulingAutoConfiguration {

	@Bean(ScheduledJobsRegistrar.BEAN)
	@ConditionalOnMissingBean(name = ScheduledJobsRegistrar.BEAN, search = SearchStrategy.CURRENT)
	static ScheduledJobsRegistrar scheduledJobsRegistrar() {
		return new ScheduledJobsRegistrar();
	}

}
