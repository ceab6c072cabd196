package io.submarine.cluster.internal.transport;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.submarine.cluster.ServerAddress;

/**
 * The servers whose machines have changed their IP addresses. Only the socket connects to
 * the current address, so a server keeps its identity. Like name resolution, this table
 * applies to the whole JVM. This class is thread-safe.
 */
public final class MovedServers {

	private static final Map<Object, Map<ServerAddress, ServerAddress>> BY_SOURCE = new ConcurrentHashMap<>();

	private MovedServers() {
	}

	/**
	 * Replaces the entries of one source, which must pass an empty map when it stops.
	 * @param moved the current addresses, keyed by the addresses that identify the
	 * servers
	 */
	public static void replace(Object source, Map<ServerAddress, ServerAddress> moved) {
		if (moved.isEmpty()) {
			BY_SOURCE.remove(source);
		}
		else {
			BY_SOURCE.put(source, Map.copyOf(moved));
		}
	}

	/**
	 * Returns the address to which a socket must connect to reach the given server.
	 */
	public static ServerAddress locate(ServerAddress server) {
		for (Map<ServerAddress, ServerAddress> moved : BY_SOURCE.values()) {
			ServerAddress current = moved.get(server);
			if (current != null) {
				return current;
			}
		}
		return server;
	}

}
