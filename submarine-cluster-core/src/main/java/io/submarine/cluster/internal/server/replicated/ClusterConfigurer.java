package io.submarine.cluster.internal.server.replicated;

import java.util.List;

import org.slf4j.Logger;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.FailureText;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.ClusterLimits;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.voters.ServerReports;
import io.submarine.cluster.internal.server.voters.VoterDriver;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Loggers;

/**
 * Proposes new cluster-wide limits and a new format level if they have changed. For a new
 * cluster, the first proposal also sets the history ID.
 * <p>
 * The format level is the highest level that all servers support, because a server would
 * have to stop if it did not support the level. If no size limit is configured for the
 * key-value store or the change feed, the limit is derived from the server with the
 * smallest heap. The leader calls {@link #configure} periodically, because servers can be
 * replaced at any time.
 */
record ClusterConfigurer(ServerSettings settings, Replica replica, ServerReports reports, VoterDriver voters,
		GroupCommit commits) {

	private static final Logger logger = Loggers.get(ClusterConfigurer.class);

	void configure() {
		ClusterState state = this.replica.state();
		List<ServerAddress> servers = this.voters.otherVoters();
		Limits.Builder limits = state.limits().toBuilder();
		Limits configured = this.settings.limits();
		if (configured != null) {
			// A limit that is not configured has the value 0, so mergeFrom keeps the
			// current value.
			limits.mergeFrom(ClusterLimits.derive(configured,
					this.reports.minimum(servers, ServerReport::getStoreBytes, limits.getMaxStoreBytes()),
					this.reports.minimum(servers, (report) -> report.getStoreBytes() / ClusterLimits.STORE_PER_FEED,
							limits.getFeedMaxBytes())));
		}
		int level = Math.max(state.formatLevel(), (state.history() == 0) ? this.reports.firstFormatLevel(servers)
				: (int) this.reports.minimum(servers, ServerReport::getFormatLevel, state.formatLevel()));
		if (!FormatLevel.SECOND.appliesAt(level)) {
			// Older servers would drop this limit, and their states would differ.
			limits.clearTasksBytes();
		}
		if (!limits.build().equals(state.limits()) || level != state.formatLevel() || state.history() == 0) {
			Configure change = Configure.newBuilder()
				.setLimits(limits)
				.setFormatLevel(level)
				.setHistory(this.voters.dataSet())
				.build();
			this.commits.submit(Command.newBuilder().setConfigure(change).build(), (reply) -> {
				if (reply.hasFailure()) {
					logger.error("Failed to update the limits of the cluster: {}", FailureText.of(reply.getFailure()));
				}
				else if (level != state.formatLevel() && state.history() != 0) {
					logger.info(
							"All servers of cluster '{}' have been upgraded, so the cluster now uses format level {}. "
									+ "From now on, you can downgrade to an older release only by restoring a backup.",
							this.settings.displayName(), level);
				}
			}, (refusal) -> logger.debug(
					"The limits of the cluster could not be updated yet. The leader will retry. Cause: {}",
					refusal.getMessage()));
		}
	}

}
