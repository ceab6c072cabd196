package io.submarine.cluster.internal.server;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Logs changes to the status, the role and the Raft leader of a server. Only one thread
 * at a time may use this class.
 */
final class StatusLog {

	private static final Logger logger = Loggers.get(StatusLog.class);

	private final String cluster;

	private String loggedLeader = "";

	StatusLog(String cluster) {
		this.cluster = cluster;
	}

	/**
	 * Logs the differences between two views.
	 * @param failed whether the server has failed, which its supervisor logs
	 * @param shuttingDown whether the application has started a graceful shutdown
	 */
	void changed(ClusterView before, ClusterView now, boolean failed, boolean shuttingDown) {
		if (now.role() == RaftRole.CLIENT) {
			if (before.role() != RaftRole.CLIENT && !failed && !shuttingDown) {
				log(Level.INFO, now, "a client: " + now.detail());
			}
		}
		else if (before.status() != now.status()) {
			String role = (now.status() == ClusterStatus.AVAILABLE) ? " as a server" : "";
			log(level(before.status(), now.status(), shuttingDown), now,
					now.status() + role + ((now.detail() != null) ? ": " + now.detail() : ""));
		}
		String leader = now.leader() + " in term " + now.term();
		if (now.leader() != null && !leader.equals(this.loggedLeader)) {
			this.loggedLeader = leader;
			logger.info("Cluster '{}' is led by {}", this.cluster, leader);
		}
	}

	private static Level level(ClusterStatus before, ClusterStatus now, boolean shuttingDown) {
		return switch (now) {
			case STARTING -> Level.DEBUG;
			case AVAILABLE -> Level.INFO;
			// If all servers are stopped together, the slowest one loses its quorum.
			case READ_ONLY, UNAVAILABLE -> shuttingDown ? Level.INFO : Level.WARN;
			case STOPPED -> (before == ClusterStatus.STARTING) ? Level.DEBUG : Level.INFO;
		};
	}

	private void log(Level level, ClusterView view, String state) {
		logger.atLevel(level).log("The instance of cluster '{}' at {} is {}", this.cluster, view.self(), state);
	}

}
