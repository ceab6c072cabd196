package io.submarine.sample.interpreter;

import java.io.IOException;
import java.util.Optional;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterException;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.workbench.InterpreterStart;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles {@link StartInterpreter} events on a server. A process is launched only if the
 * group's lock is currently held for the start attempt that the event names, and that
 * attempt selected this server. Duplicate, delayed or forged events therefore do not
 * launch additional processes.
 */
final class StartRequests {

	private static final Logger log = LoggerFactory.getLogger(StartRequests.class);

	private final Cluster cluster;

	private final Interpreters interpreters;

	private final InterpreterProcesses processes;

	StartRequests(Cluster cluster, Interpreters interpreters, InterpreterProcesses processes) {
		this.cluster = cluster;
		this.interpreters = interpreters;
		this.processes = processes;
	}

	void handle(ClusterEvent<StartInterpreter> event) {
		StartInterpreter wanted = event.payload();
		StartAnswer answer = start(wanted, event.target());
		try {
			if (!event.origin().isEmpty()) {
				this.cluster.events().send(event.origin(), answer);
			}
		}
		catch (ClusterException ex) {
			// Without a reply, the requesting member times out and tries another server.
			log.warn("Failed to reply to the request to launch interpreter '{}'", wanted.groupId(), ex);
		}
	}

	private StartAnswer start(StartInterpreter wanted, @Nullable String server) {
		String groupId = wanted.groupId();
		String startId = wanted.startId();
		Optional<InterpreterStart> start = this.interpreters.starter(this.cluster)
			.starts()
			.stream()
			.filter((found) -> found.groupId().equals(groupId) && found.server().equals(server)
					&& found.id().equals(startId))
			.findAny();
		if (start.isEmpty()) {
			return new StartAnswer(startId, 0,
					("The request was ignored because the lock of group '%s' is not held for this start "
							+ "attempt on this server")
						.formatted(groupId));
		}
		try {
			return new StartAnswer(startId, this.processes.start(this.cluster, start.get()), null);
		}
		catch (IOException ex) {
			log.warn("Failed to launch the process for interpreter '{}'", groupId, ex);
			return new StartAnswer(startId, 0, "The process could not be started. Cause: " + ex.getMessage());
		}
	}

}
