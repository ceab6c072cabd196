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
 * have to stop if it did not support the level. It is at least
 * {@link FormatLevel#REQUIRED} even while a voter is down, because the transport rejects
 * earlier releases. {@link ClusterLimits} decides the limits. The leader calls
 * {@link #configure} periodically, because servers can be replaced at any time.
 */
record ClusterConfigurer(ServerSettings settings, Replica replica, ServerReports reports, VoterDriver voters,
		GroupCommit commits, StatusTracker status) {

	private static final Logger logger = Loggers.get(ClusterConfigurer.class);

	void configure() {
		ClusterState state = this.replica.state();
		List<ServerAddress> servers = this.voters.otherVoters();
		Limits limits = (state.history() == 0)
				? ClusterLimits.first(state.limits(), this.reports.wantedLimits(List.of(), servers))
				: ClusterLimits.next(state.limits(), this.reports.wantedLimits(servers, this.settings.peers()));
		int supported = (state.history() == 0) ? this.reports.firstFormatLevel(servers)
				: (int) this.reports.minimum(servers, ServerReport::getFormatLevel, state.formatLevel());
		int level = Math.max(Math.max(state.formatLevel(), FormatLevel.REQUIRED), supported);
		if (!limits.equals(state.limits()) || level != state.formatLevel() || state.history() == 0) {
			Configure change = Configure.newBuilder()
				.setLimits(limits)
				.setFormatLevel(level)
				.setHistory(this.voters.dataSet())
				.build();
			this.commits.submit(Command.newBuilder().setConfigure(change).build(), (reply) -> {
				// The server becomes available at the required level.
				this.status.update();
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
