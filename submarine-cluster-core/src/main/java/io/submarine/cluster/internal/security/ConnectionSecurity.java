package io.submarine.cluster.internal.security;

import java.time.Duration;
import java.util.Collection;

import io.netty.channel.Channel;
import io.submarine.cluster.ServerAddress;

/**
 * Authenticates both ends of a connection, once, before any message is sent. Later
 * messages cost nothing more. Thread-safe.
 */
public interface ConnectionSecurity {

	/** How long the connecting side waits for the server to authenticate itself. */
	Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(3);

	/** No authentication: each end is trusted. */
	ConnectionSecurity NONE = new ConnectionSecurity() {

		@Override
		public void accept(Channel channel, AuthenticationContext connection) {
			connection.authenticated((identity) -> true);
		}

		@Override
		public void connect(Channel channel, Identity self, ServerAddress server) {
		}

		@Override
		public String toString() {
			return "none";
		}

	};

	/**
	 * Adds handlers in front of the pipeline of an accepted connection. The handlers
	 * behind them read nothing until the caller is authenticated.
	 * @param channel the connection, not registered yet
	 * @param connection receives the result
	 */
	void accept(Channel channel, AuthenticationContext connection);

	/**
	 * Adds handlers in front of the pipeline of a new connection. The handlers behind
	 * them see the connection as open only when the server is authenticated.
	 * @param channel the connection, not registered yet
	 * @param self the identity of this process
	 * @param server the server to connect to
	 */
	void connect(Channel channel, Identity self, ServerAddress server);

	/**
	 * Names the servers that may connect as servers, besides those in the settings.
	 * Replaces the earlier ones. Servers that are not named any more are disconnected.
	 * @param servers the other servers of the cluster, as this server knows them now
	 */
	default void acceptServers(Collection<ServerAddress> servers) {
	}

}
