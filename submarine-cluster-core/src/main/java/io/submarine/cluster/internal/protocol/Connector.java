package io.submarine.cluster.internal.protocol;

import java.util.List;
import java.util.function.Consumer;

import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

/** Opens connections to the servers of one cluster. Thread-safe. */
public interface Connector extends AutoCloseable {

	/**
	 * Starts connecting to a server, without blocking. If the server is unreachable,
	 * calls on the returned connection fail.
	 * @param address the address of the server
	 * @return the connection, which the caller must close
	 */
	Connection connect(ServerAddress address);

	/**
	 * Returns why no connection to an address may be opened at the moment.
	 * @param address the address of a server
	 * @return the reason, or {@code null} if {@link #connect} may be called
	 */
	default @Nullable String objection(ServerAddress address) {
		return null;
	}

	/**
	 * Resolves a DNS name to the addresses of the instances listed under it, without
	 * blocking.
	 * @param name the DNS name, together with the port that all instances use
	 * @param found the callback that receives the addresses, or an empty list if none
	 * were found; may be called on any thread
	 */
	void lookUp(ServerAddress name, Consumer<List<ServerAddress>> found);

	/**
	 * Closes all connections and stops their threads.
	 */
	@Override
	void close();

}
