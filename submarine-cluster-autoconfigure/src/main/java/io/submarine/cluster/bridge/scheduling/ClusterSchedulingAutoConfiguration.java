package io.submarine.cluster.bridge.scheduling;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.context.annotation.Bean;

/**
 * Auto-configuration for jobs. It also applies without a cluster, where Spring would fail
 * to find the scheduler that they name.
 */
@AutoConfiguration
final class ClusterSchedulingAutoConfiguration {

	@Bean(ScheduledJobsRegistrar.BEAN)
	@ConditionalOnMissingBean(name = ScheduledJobsRegistrar.BEAN, search = SearchStrategy.CURRENT)
	static ScheduledJobsRegistrar scheduledJobsRegistrar() {
		return new ScheduledJobsRegistrar();
	}

}
