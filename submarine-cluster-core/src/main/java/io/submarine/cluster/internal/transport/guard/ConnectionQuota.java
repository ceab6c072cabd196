package io.submarine.cluster.internal.transport.guard;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/**
 * Limits the number of connections, in total and from one address. The servers of the
 * cluster must be able to connect again during a flood of other connections. So a new
 * connection replaces the one that has waited longest without a call, clients may not use
 * the whole quota, and servers do not count. Thread-safe.
 *
 * @param <C> a connection
 */
final class ConnectionQuota<C> {

	/** One of so many is reserved for new connections. */
	private static final int RESERVED_SHARE = 8;

	/**
	 * More than any cluster has. Connections of further servers count like those of
	 * clients.
	 */
	private static final int MAX_SERVERS = 64;

	private final int perAddress;

	private final int total;

	/** Connections without a call, the oldest first. */
	private final Map<C, InetAddress> waiting = new LinkedHashMap<>();

	private final Map<C, InetAddress> clients = new HashMap<>();

	private final Map<C, InetAddress> servers = new HashMap<>();

	/** Connections by address, without those of servers. */
	private final Map<InetAddress, Integer> counts = new HashMap<>();

	private final Map<InetAddress, Integer> clientCounts = new HashMap<>();

	ConnectionQuota(int perAddress, int total) {
		this.perAddress = perAddress;
		this.total = total;
	}

	/**
	 * Adds a new connection.
	 * @return the connection that has to be closed for it: another one, itself, or
	 * {@code null}
	 */
	synchronized @Nullable C enter(C connection, InetAddress address) {
		boolean addressFull = this.counts.getOrDefault(address, 0) >= this.perAddress;
		C replaced = null;
		if (addressFull || this.waiting.size() + this.clients.size() >= this.total) {
			replaced = longestWaiting(addressFull ? address : null);
			if (replaced == null) {
				return connection;
			}
			leave(replaced);
		}
		this.waiting.put(connection, address);
		this.counts.merge(address, 1, Integer::sum);
		return replaced;
	}

	private @Nullable C longestWaiting(@Nullable InetAddress address) {
		for (Map.Entry<C, InetAddress> connection : this.waiting.entrySet()) {
			if (address == null || address.equals(connection.getValue())) {
				return connection.getKey();
			}
		}
		return null;
	}

	/**
	 * Counts a connection as a server's or a client's after its first call.
	 * @return false if there are too many clients
	 */
	synchronized boolean settle(C connection, boolean server) {
		InetAddress address = this.waiting.get(connection);
		if (address == null) {
			return true;
		}
		if (server && this.servers.size() < MAX_SERVERS) {
			leave(connection);
			this.servers.put(connection, address);
			return true;
		}
		if (this.clientCounts.getOrDefault(address, 0) >= forClients(this.perAddress)
				|| this.clients.size() >= forClients(this.total)) {
			return false;
		}
		this.waiting.remove(connection);
		this.clients.put(connection, address);
		this.clientCounts.merge(address, 1, Integer::sum);
		return true;
	}

	private static int forClients(int limit) {
		return limit - Math.min(limit - 1, Math.max(1, limit / RESERVED_SHARE));
	}

	/** Removes a closed connection. */
	synchronized void leave(C connection) {
		this.servers.remove(connection);
		decrement(this.counts, this.waiting.remove(connection));
		InetAddress client = this.clients.remove(connection);
		decrement(this.counts, client);
		decrement(this.clientCounts, client);
	}

	private static void decrement(Map<InetAddress, Integer> counts, @Nullable InetAddress address) {
		if (address != null) {
			counts.computeIfPresent(address, (key, count) -> (count > 1) ? count - 1 : null);
		}
	}

}
