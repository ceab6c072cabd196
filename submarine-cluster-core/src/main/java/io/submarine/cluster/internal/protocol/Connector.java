package io.submarine.cluster.internal.protocol;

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
	 * Closes all connections and stops their threads.
	 */
	@Override
	void close();

}
