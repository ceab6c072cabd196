package io.submarine.cluster.internal.protocol;

import io.submarine.cluster.ServerAddress;

/**
 * A connection to a remote server. It connects by itself, and again after each loss.
 * Calls wait for the first attempt to connect. Later calls without a connection fail at
 * once, with a {@link LinkException} that says that they were not sent.
 */
public interface Connection extends ClusterService, AutoCloseable {

	/**
	 * Returns the server's address.
	 * @return the address; its host name is looked up at each attempt to connect
	 */
	ServerAddress address();

	/** Fails all pending calls and streams, and closes the connection. */
	@Override
	void close();

}
