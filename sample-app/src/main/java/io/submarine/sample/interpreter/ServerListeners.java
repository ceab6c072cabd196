package io.submarine.sample.interpreter;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterException;
import io.submarine.cluster.member.MemberEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.annotation.Profile;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * The server side of interpreter management. For each cluster that this server belongs
 * to, it handles requests to launch an interpreter and triggers the checks of
 * {@link RunKeeper}.
 */
@Component
@Profile("!interpreter")
class ServerListeners implements SmartInitializingSingleton {

	private static final Logger log = LoggerFactory.getLogger(ServerListeners.class);

	private final List<RunKeeper> keepers = new CopyOnWriteArrayList<>();

	private final ObjectProvider<Cluster> clusters;

	private final Interpreters interpreters;

	private final InterpreterProcesses processes;

	ServerListeners(ObjectProvider<Cluster> clusters, Interpreters interpreters, InterpreterProcesses processes) {
		this.clusters = clusters;
		this.interpreters = interpreters;
		this.processes = processes;
	}

	@Override
	public void afterSingletonsInstantiated() {
		this.clusters.forEach((cluster) -> {
			this.keepers.add(new RunKeeper(cluster, this.interpreters));
			cluster.events()
				.subscribe(StartInterpreter.class,
						new StartRequests(cluster, this.interpreters, this.processes)::handle);
		});
	}

	/**
	 * Checks the runs whenever a member leaves or is lost. This includes servers, because
	 * a lost server may have been about to start an interpreter.
	 */
	@EventListener
	void changed(MemberEvent event) {
		if (event.kind() == MemberEvent.Kind.LOST || event.kind() == MemberEvent.Kind.LEFT) {
			checkRuns();
		}
	}

	/**
	 * Checks the runs of every cluster. The check also runs periodically, in case a check
	 * that was triggered by an event failed.
	 */
	@Scheduled(initialDelay = 10, fixedDelay = 10, timeUnit = TimeUnit.SECONDS)
	void checkRuns() {
		for (RunKeeper keeper : this.keepers) {
			try {
				keeper.checkRuns();
			}
			catch (ClusterException ex) {
				log.debug("Failed to check for runs that have no interpreter. The next periodic check will try again.",
						ex);
			}
		}
	}

}
