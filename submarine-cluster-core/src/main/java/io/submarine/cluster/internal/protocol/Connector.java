package io.submarine.cluster.internal.protocol;

import io.submarine.cluster.ServerAddress;

/** Opens connections to the servers of one cluster. Thread-safe. */
public interface Connector extends AutoCloseable {

	/** The connector of an instance whose local server handles all calls. */
	Connector NONE = new Connector() {

		@Override
		public Connection connect(ServerAddress address) {
			throw new IllegalStateException("This instance does not connect to other servers, such as " + address);
		}

		@Override
		public void close() {
		}

	};

	/**
	 * Starts connecting to a server, without blocking. If the server is unreachable,
	 * calls on the returned connection fail.
	 * @param address the address of the server
	 * @return the connection, which the caller must close
	 */
	Connection connect(ServerAddress address);

	/**
	 * Closes all connections and stops their threads.
	 */
	@Override
	void close();

}
