package io.submarine.cluster.workbench;

import java.util.Comparator;
import java.util.List;

/**
 * Strategy interface for selecting the server on which a new interpreter process is
 * started. The default strategy is {@link #leastProcesses()}. To replace it, define a
 * bean of this type. Implementations must be thread-safe.
 */
@FunctionalInterface
public interface PlacementStrategy {

	/**
	 * Ranks the servers by preference. The servers are tried in the returned order until
	 * the process starts successfully.
	 * @param servers the servers that are neither suspect nor drained, sorted by member
	 * ID
	 * @return the servers that are eligible to run the process, with the most preferred
	 * server first
	 */
	List<ServerLoad> rank(List<ServerLoad> servers);

	/**
	 * Returns a strategy that prefers the server with the fewest interpreters, including
	 * interpreters that are still starting. Ties are broken by member ID.
	 * @return the strategy
	 */
	static PlacementStrategy leastProcesses() {
		Comparator<ServerLoad> order = Comparator.comparingInt(ServerLoad::processes)
			.thenComparing((load) -> load.server().id());
		return (servers) -> servers.stream().sorted(order).toList();
	}

}
