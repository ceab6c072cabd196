package io.submarine.cluster.internal.server.voters;

import java.util.List;

import io.submarine.cluster.ServerAddress;

/**
 * Gives a {@link VoterDriver} access to the connections to other servers. Implementations
 * must be thread-safe.
 */
public interface TransportAccess {

	/**
	 * Returns whether a server is known to be down or unreachable.
	 */
	boolean isDown(ServerAddress server);

	/**
	 * Returns whether a server is down and the last attempt to connect to it has failed.
	 * Unlike {@link #isDown}, this method returns {@code false} for a server that is only
	 * slow to connect.
	 */
	boolean isAbsent(ServerAddress server);

	/**
	 * Returns the number of other servers that this server is connected to.
	 */
	int connected();

	List<String> rejectedConnections();

	void keepConnected(List<ServerAddress> others);

}
