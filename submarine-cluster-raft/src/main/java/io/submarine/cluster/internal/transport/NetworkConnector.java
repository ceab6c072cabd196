package io.submarine.cluster.internal.transport;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.Connector;
import io.submarine.cluster.internal.security.Identity;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Creates a client's connections to the cluster ports of the servers. The connector owns
 * event loop threads, which run until {@link #close()} is called. This class is
 * thread-safe.
 */
public final class NetworkConnector implements Connector {

	private final Identity self;

	private final TransportSettings settings;

	private final EventLoops loops = new EventLoops();

	private final Set<Connection> connections = ConcurrentHashMap.newKeySet();

	/**
	 * The lock ensures that {@link #close} sees every connection. A connection that
	 * outlived its event loop would not fail its requests.
	 */
	@GuardedBy("this")
	private boolean closed;

	/**
	 * Creates a connector for one client of one cluster.
	 * @param cluster the name of the cluster; servers of other clusters reject the client
	 * @param member the name by which this client identifies itself to servers
	 * @param settings the limits, timeouts and security settings
	 */
	public NetworkConnector(String cluster, String member, TransportSettings settings) {
		this.self = new Identity(cluster, member, false);
		this.settings = settings;
	}

	/**
	 * {@inheritDoc}
	 * @throws IllegalStateException if this connector has been closed
	 */
	@Override
	public synchronized Connection connect(ServerAddress address) {
		if (this.closed) {
			throw new IllegalStateException("Cannot connect to %s because the connector for cluster '%s' is closed"
				.formatted(address, this.self.cluster()));
		}
		ServerConnection connection = new ServerConnection(address, this.self, this.loops.next(), this.settings,
				this.connections::remove);
		this.connections.add(connection);
		connection.open();
		return connection;
	}

	@Override
	public void close() {
		synchronized (this) {
			this.closed = true;
		}
		this.connections.forEach(Connection::close);
		this.loops.close();
	}

}
