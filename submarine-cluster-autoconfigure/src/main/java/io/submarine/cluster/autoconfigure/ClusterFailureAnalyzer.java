package io.submarine.cluster.autoconfigure;

import java.util.Objects;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.internal.integration.scheduling.SchedulerNameCheck;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.WorkbenchClusterProperties;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.server.ServerStartException;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * A {@link FailureAnalyzer} that explains why a cluster could not start and how to fix
 * the problem. Spring Boot prints the analysis instead of a stack trace. This analyzer
 * precedes Spring Boot's analyzers, which would, for example, advise the user to define a
 * bean named {@code clusterScheduler}.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class ClusterFailureAnalyzer implements FailureAnalyzer {

	@Override
	public @Nullable FailureAnalysis analyze(Throwable failure) {
		String bean = null;
		ClusterException unanswered = null;
		Throwable explained = Objects.requireNonNullElse(SchedulerNameCheck.explain(failure), failure);
		for (Throwable cause = explained; cause != null; cause = cause.getCause()) {
			if (cause instanceof ServerStartException server) {
				return new FailureAnalysis("The cluster server could not start: " + server.getMessage(), action(server),
						server);
			}
			if (cause instanceof ClusterStartException start) {
				return new FailureAnalysis(start.getMessage(), start.action(), start);
			}
			if (cause instanceof BeanCreationException creation) {
				bean = creation.getBeanName();
			}
			if (unanswered == null && cause instanceof ClusterException call && isUnanswered(call)) {
				unanswered = call;
			}
		}
		if (unanswered == null) {
			return null;
		}
		String what = (bean != null)
				? "The bean '%s' could not be created because it calls the cluster during its initialization"
					.formatted(bean)
				: "The application failed because it calls the cluster during startup";
		return new FailureAnalysis(
				"%s, and the cluster was not available. Cause: %s".formatted(what, unanswered.getMessage()),
				"The log of this instance names the servers that were missing. Make sure that those servers are "
						+ "started without waiting for this instance, and that this instance can connect to their "
						+ "cluster ports. A new cluster needs all servers in submarine.server.addr, and an existing "
						+ "cluster needs a majority. If the servers need more time to start, increase "
						+ "submarine.cluster.startup-timeout. If the application should start without the cluster, "
						+ "catch the ClusterException, or make the call after the application has started.",
				unanswered);
	}

	private static boolean isUnanswered(ClusterException call) {
		// A call can also fail because a value cannot be converted. That is not an
		// availability problem, and we recognize it by its cause, which is the
		// serializer's exception.
		return (call instanceof NotAppliedException write) ? write.reason() == NotAppliedException.Reason.NO_QUORUM
				: call.getCause() == null || call.getCause() instanceof LinkException;
	}

	private static String action(ServerStartException failure) {
		String action = failure.action();
		if (failure.cluster().equals(ClusterName.WORKBENCH.cluster())) {
			// The server always uses the property names of the submarine cluster.
			action = action.replace(ClusterName.SUBMARINE.addressProperty(), ClusterName.WORKBENCH.addressProperty());
			for (String name : WorkbenchClusterProperties.NAMES) {
				action = action.replace(ClusterName.SUBMARINE.property(name), ClusterName.WORKBENCH.property(name));
			}
		}
		return action;
	}

}
