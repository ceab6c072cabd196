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
 * Starts interpreters at the request of other members, but only if the lock of the group
 * is held for a start on this server. So repeated, late or forged events have no effect.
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
			// The other member tries another server after a timeout.
			log.warn("The result of the start of interpreter '{}' could not be reported", wanted.groupId(), ex);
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
			return new StartAnswer(startId, 0, "there is no lock to start group '%s' here".formatted(groupId));
		}
		try {
			return new StartAnswer(startId, this.processes.start(this.cluster, start.get()), null);
		}
		catch (IOException ex) {
			log.warn("Interpreter '{}' could not be started", groupId, ex);
			return new StartAnswer(startId, 0, "the process could not be started: " + ex.getMessage());
		}
	}

}
