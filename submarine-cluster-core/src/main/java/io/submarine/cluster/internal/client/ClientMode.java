package io.submarine.cluster.internal.client;

import java.util.List;
import java.util.random.RandomGenerator;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.StatusReply;
import org.jspecify.annotations.Nullable;

/**
 * The behavior of a client that differs between a server list and database mode.
 */
interface ClientMode {

	/**
	 * Starts whatever the client needs to find the servers, unless it is running. Must be
	 * called without holding the client's monitor, because opening a database can run
	 * migrations that use the cluster from other threads.
	 */
	void beforeStart();

	/**
	 * Creates the selection of the data set, which survives restarts of the client.
	 */
	DataSetChoice newDataSetChoice();

	/**
	 * Creates the search for one run of the client.
	 */
	AddressSearch newSearch(ClientThread thread, ServerRoutes routes, RandomGenerator random);

	/**
	 * Returns the known addresses that may belong to voters.
	 */
	List<ServerAddress> possibleVoters(ServerRoutes routes);

	/**
	 * Returns why the server that sent the status cannot belong to this cluster, or
	 * {@code null} if it can.
	 */
	@Nullable String objection(StatusReply reply);

	/**
	 * Returns why the addresses of the servers cannot be obtained, or {@code null} if
	 * there is no such problem.
	 */
	@Nullable String searchProblem();

	/**
	 * Finds further addresses while the client has no leader or no read server.
	 */
	interface AddressSearch {

		/**
		 * Updates the routes, and returns the addresses that were added to them. Called
		 * on the client thread.
		 */
		List<ServerAddress> findNew();

	}

}
