package io.submarine.cluster.internal.security;

import java.time.Duration;
import java.util.Collection;

import io.netty.channel.Channel;
import io.submarine.cluster.ServerAddress;

/**
 * Authenticates both sides of a connection. Authentication takes place once, before any
 * message is sent, and is not repeated for each message. Implementations must be
 * thread-safe.
 */
public interface ConnectionSecurity {

	/**
	 * How long the connecting side waits for the server to authenticate itself. A
	 * handshake needs much more CPU time than a request, and can take several seconds if
	 * the application's threads are busy on either side.
	 */
	Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(8);

	/**
	 * Performs no authentication or encryption, and trusts every peer.
	 */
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
	 * Adds the authentication handlers to the front of an incoming connection's pipeline.
	 * Subsequent handlers receive no data until the caller has been authenticated.
	 * @param channel the incoming connection, which is not yet registered with an event
	 * loop
	 * @param connection the context that receives the result of the authentication
	 */
	void accept(Channel channel, AuthenticationContext connection);

	/**
	 * Adds the authentication handlers to the front of an outgoing connection's pipeline.
	 * Subsequent handlers do not see the connection as active until the server has been
	 * authenticated.
	 * @param channel the outgoing connection, which is not yet registered with an event
	 * loop
	 * @param self the identity of this instance
	 * @param server the address of the server to connect to
	 */
	void connect(Channel channel, Identity self, ServerAddress server);

	/**
	 * Sets the peers that may connect in the server role, in addition to those in the
	 * configuration. Each call replaces the previous set, and servers that are no longer
	 * accepted are disconnected.
	 * @param servers the other servers in the cluster, as currently known to this server
	 */
	default void acceptServers(Collection<ServerAddress> servers) {
	}

}
