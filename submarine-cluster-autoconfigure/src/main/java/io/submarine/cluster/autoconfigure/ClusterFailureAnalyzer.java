package io.submarine.cluster.autoconfigure;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.internal.client.retry.JournalException;
import io.submarine.cluster.internal.node.ClusterStartException;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;

/** Prints why a cluster could not start, and what to do, instead of a stack trace. */
final class ClusterFailureAnalyzer implements FailureAnalyzer {

	@Override
	public @Nullable FailureAnalysis analyze(Throwable failure) {
		String bean = null;
		ClusterException unanswered = null;
		for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
			if (cause instanceof ClusterStartException start) {
				return new FailureAnalysis(start.getMessage(), start.action(), start);
			}
			if (cause instanceof ServerStartException server) {
				return new FailureAnalysis("The cluster server could not start: " + server.getMessage(), action(server),
						server);
			}
			if (cause instanceof JournalException journal) {
				return new FailureAnalysis("The cluster client could not start: " + journal.getMessage(),
						journal.action(), journal);
			}
			if (cause instanceof BeanCreationException creation) {
				bean = creation.getBeanName();
			}
			if (unanswered == null && cause instanceof ClusterException call && isUnanswered(call)) {
				unanswered = call;
			}
		}
		return (bean == null || unanswered == null) ? null : new FailureAnalysis(
				"The bean '%s' uses the cluster while it is created, and the call failed: %s".formatted(bean,
						unanswered.getMessage()),
				"Start the servers of submarine.server.addr together, and see their logs. To wait longer for them,"
						+ " raise submarine.cluster.operation-timeout. Or use the cluster when the application has started.",
				unanswered);
	}

	private static boolean isUnanswered(ClusterException call) {
		// A value that cannot be converted has the serializer's exception as its cause.
		return (call instanceof NotAppliedException write) ? write.reason() == NotAppliedException.Reason.NO_QUORUM
				: call.getCause() == null || call.getCause() instanceof LinkException;
	}

	private static String action(ServerStartException failure) {
		return failure.cluster().equals(ClusterName.WORKBENCH.cluster())
				? failure.action().replace("submarine.", "workbench.") : failure.action();
	}

}
