package io.submarine.cluster.workbench;

import java.util.Comparator;
import java.util.List;

/**
 * Chooses the server for a new process. A bean of this type replaces
 * {@link #leastProcesses()}. Thread-safe.
 */
@FunctionalInterface
public interface PlacementStrategy {

	/**
	 * Ranks the servers. If the start at the first one fails, the second one is tried,
	 * and so on.
	 * @param servers the servers whose heartbeats arrive, in the order of their ids
	 * @return the servers that may get the process, the best one first
	 */
	List<ServerLoad> rank(List<ServerLoad> servers);

	/**
	 * Prefers the server with the fewest interpreters, including those that are being
	 * started.
	 * @return the strategy
	 */
	static PlacementStrategy leastProcesses() {
		Comparator<ServerLoad> order = Comparator.comparingInt(ServerLoad::processes)
			.thenComparing((load) -> load.server().id());
		return (servers) -> servers.stream().sorted(order).toList();
	}

}
