package io.submarine.cluster.internal.transport.guard;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;

import io.submarine.cluster.internal.security.FairQueue;
import org.jspecify.annotations.Nullable;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;

/**
 * Limits the number of connections, both in total and per IP address. This class is
 * thread-safe.
 * <p>
 * The servers of the cluster must be able to reconnect even during a flood of other
 * connections, and three rules ensure this. When a limit is reached, a new connection
 * evicts a connection that has not been accepted yet, namely the oldest one from the
 * source that has the most such connections. Clients cannot use the whole quota.
 * Connections from servers do not count toward the limits.
 *
 * @param <C> the connection type
 */
final class ConnectionQuota<C> {

	/**
	 * The divisor for the share of each limit that clients cannot use. One eighth is
	 * reserved for new connections that have not been accepted yet.
	 */
	private static final int RESERVED_SHARE = 8;

	/**
	 * The maximum number of server connections that are exempt from the limits, which is
	 * more than any cluster needs. Additional server connections are counted as client
	 * connections.
	 */
	private static final int MAX_SERVERS = 128;

	private final int perAddress;

	private final int total;

	/**
	 * The connections that have not been accepted yet.
	 */
	private final Map<C, InetAddress> waiting = new HashMap<>();

	/**
	 * The same connections as in {@link #waiting}, grouped by their source and ordered
	 * from oldest to newest.
	 */
	private final FairQueue<C> evictable = new FairQueue<>();

	private final Map<C, InetAddress> clients = new HashMap<>();

	private final Map<C, InetAddress> servers = new HashMap<>();

	/**
	 * The number of connections from each IP address, excluding connections from servers.
	 */
	private final Multiset<InetAddress> counts = HashMultiset.create();

	private final Multiset<InetAddress> clientCounts = HashMultiset.create();

	ConnectionQuota(int perAddress, int total) {
		this.perAddress = perAddress;
		this.total = total;
	}

	/**
	 * Adds a new connection, evicting an older one if a limit has been reached.
	 * @return the connection that must be closed, which is the evicted connection or, if
	 * none can be evicted, the new connection; {@code null} if no limit has been reached
	 */
	synchronized @Nullable C enter(C connection, InetAddress address) {
		boolean addressFull = this.counts.count(address) >= this.perAddress;
		C replaced = null;
		if (addressFull || this.waiting.size() + this.clients.size() >= this.total) {
			replaced = addressFull ? this.evictable.firstOf(address) : this.evictable.firstOfBusiest();
			if (replaced == null) {
				return connection;
			}
			leave(replaced);
		}
		this.waiting.put(connection, address);
		this.evictable.addLast(address, connection);
		this.counts.add(address);
		return replaced;
	}

	private @Nullable InetAddress stopWaiting(C connection) {
		InetAddress address = this.waiting.remove(connection);
		if (address != null) {
			this.evictable.remove(address, connection);
		}
		return address;
	}

	/**
	 * Classifies a connection as a server or client connection when it sends its
	 * greeting.
	 * @return {@code false} if the limit for client connections has been reached, so that
	 * the connection must be rejected
	 */
	synchronized boolean classify(C connection, boolean server) {
		InetAddress address = this.waiting.get(connection);
		if (address == null) {
			return true;
		}
		if (server && this.servers.size() < MAX_SERVERS) {
			leave(connection);
			this.servers.put(connection, address);
			return true;
		}
		if (this.clientCounts.count(address) >= forClients(this.perAddress)
				|| this.clients.size() >= forClients(this.total)) {
			return false;
		}
		stopWaiting(connection);
		this.clients.put(connection, address);
		this.clientCounts.add(address);
		return true;
	}

	private static int forClients(int limit) {
		return limit - Math.min(limit - 1, Math.max(1, limit / RESERVED_SHARE));
	}

	/**
	 * Removes a closed or evicted connection and frees its share of the quota.
	 */
	synchronized void leave(C connection) {
		this.servers.remove(connection);
		this.counts.remove(stopWaiting(connection));
		InetAddress client = this.clients.remove(connection);
		this.counts.remove(client);
		this.clientCounts.remove(client);
	}

}
