package io.submarine.cluster.internal.server.replicated;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

import org.slf4j.Logger;
import org.slf4j.event.Level;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.internal.support.concurrent.Loggers;

/**
 * Logs changes to the status, the role and the Raft leader of a server, and notifies the
 * listeners of them on another thread.
 */
final class StatusListeners {

	private static final Logger logger = Loggers.get(StatusListeners.class);

	private final String cluster;

	private final List<BiConsumer<ClusterView, ClusterView>> listeners;

	private final Executor listenerThread;

	/** Whether the application has started a graceful shutdown. */
	private final BooleanSupplier shuttingDown;

	/** The last view that was sent to the listeners. */
	private ClusterView notified;

	private String loggedLeader = "";

	StatusListeners(String cluster, List<BiConsumer<ClusterView, ClusterView>> listeners, Executor listenerThread,
			BooleanSupplier shuttingDown, ClusterView notified) {
		this.cluster = cluster;
		this.listeners = listeners;
		this.listenerThread = listenerThread;
		this.shuttingDown = shuttingDown;
		this.notified = notified;
	}

	/**
	 * Passes on a view if it differs from the last one. Calls must not overlap.
	 * @param failed whether the server has failed, which its supervisor logs
	 */
	void update(ClusterView now, boolean failed) {
		ClusterView before = this.notified;
		if (before.status() != now.status() || before.role() != now.role() || before.term() != now.term()
				|| !Objects.equals(before.leader(), now.leader()) || !Objects.equals(before.detail(), now.detail())
				|| !before.servers().equals(now.servers())) {
			this.notified = now;
			this.listenerThread.execute(() -> notifyListeners(before, now, failed));
		}
	}

	private void notifyListeners(ClusterView before, ClusterView now, boolean failed) {
		logChange(before, now, failed, this.shuttingDown.getAsBoolean());
		for (BiConsumer<ClusterView, ClusterView> listener : this.listeners) {
			try {
				listener.accept(before, now);
			}
			catch (RuntimeException ex) {
				logger.error("A status listener threw an exception when the status changed from {} to {}",
						before.status(), now.status(), ex);
			}
		}
	}

	private void logChange(ClusterView before, ClusterView now, boolean failed, boolean shuttingDown) {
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
