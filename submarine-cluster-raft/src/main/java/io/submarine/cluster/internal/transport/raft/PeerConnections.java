package io.submarine.cluster.internal.transport.raft;

import java.util.List;

import io.submarine.cluster.ServerAddress;

/**
 * The connections to other servers, as the membership logic sees them. Implementations
 * must be thread-safe.
 */
public interface PeerConnections {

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

	List<String> refusals();

	void keepConnected(List<ServerAddress> others);

}
