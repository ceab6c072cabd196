package io.submarine.cluster.internal.protocol;

import java.util.List;
import java.util.function.Consumer;

import io.submarine.cluster.ServerAddress;

/** Opens connections to the servers of one cluster. Thread-safe. */
public interface Connector extends AutoCloseable {

	/**
	 * Begins to connect. Never blocks. If the server cannot be reached, the calls fail.
	 * @param address the server's address
	 * @return a connection, which the caller closes
	 */
	Connection connect(ServerAddress address);

	/**
	 * Looks up the instances under a DNS name. Never blocks.
	 * @param name the name, with the port of all instances
	 * @param found receives their addresses, or none, on any thread
	 */
	void lookUp(ServerAddress name, Consumer<List<ServerAddress>> found);

	/** Closes all connections and their threads. */
	@Override
	void close();

}
