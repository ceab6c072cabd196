package io.submarine.cluster.autoconfigure;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.integration.scheduling.SchedulerNameCheck;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Explains why there is no bean named {@code clusterScheduler}. This analyzer precedes
 * Spring Boot's analyzer, which would advise the user to define the missing bean.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class SchedulerNameFailureAnalyzer implements FailureAnalyzer {

	@Override
	public @Nullable FailureAnalysis analyze(Throwable failure) {
		ClusterStartException explanation = SchedulerNameCheck.explain(failure);
		return (explanation != null) ? new FailureAnalysis(explanation.getMessage(), explanation.action(), failure)
				: null;
	}

}
