package io.submarine.cluster.internal.client;

import java.util.List;
import java.util.random.RandomGenerator;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.database.RegistryPoller;
import io.submarine.cluster.internal.protocol.StatusReply;
import org.jspecify.annotations.Nullable;

/**
 * The behavior of a client that reads the instances and the data set from the database.
 */
record DatabaseClientMode(RegistryPoller poller) implements ClientMode {

	@Override
	public void beforeStart() {
		this.poller.start();
	}

	@Override
	public DataSetChoice newDataSetChoice() {
		return new DatabaseDataSetChoice(this.poller.settings().displayName(), this.poller::tables,
				this.poller::pollSoon);
	}

	@Override
	public AddressSearch newSearch(ClientThread thread, ServerRoutes routes, RandomGenerator random) {
		return new InstanceSample(this.poller.settings().displayName(), this.poller::addresses, thread, routes, random);
	}

	@Override
	public List<ServerAddress> possibleVoters(ServerRoutes routes) {
		// The addresses from the database include standbys.
		return routes.peers();
	}

	@Override
	public @Nullable String objection(StatusReply reply) {
		// The address may have been reassigned to a server of a different application.
		return reply.getUsesDatabase() ? null
				: "server %s has submarine.server.addr set to a server list, but this instance has it set to a database"
					.formatted(reply.getSelf());
	}

	@Override
	public @Nullable String searchProblem() {
		String problem = this.poller.problem();
		return (problem != null)
				? "this instance cannot read the addresses of the servers from the database: " + problem : null;
	}

}
