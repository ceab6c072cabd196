package io.submarine.cluster.internal.client;

import java.util.List;
import java.util.random.RandomGenerator;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.StatusReply;
import org.jspecify.annotations.Nullable;

/**
 * The behavior of a client that contacts the servers of a configured list.
 */
record ServerListClientMode(ClientSettings settings) implements ClientMode {

	ServerListClientMode {
		if (settings.servers().isEmpty()) {
			throw new IllegalArgumentException(
					"No server addresses are configured for cluster '%s'".formatted(settings.cluster()));
		}
	}

	@Override
	public void beforeStart() {
	}

	@Override
	public DataSetChoice newDataSetChoice() {
		return new ServerListDataSetChoice(this.settings.cluster(), this.settings.servers().size());
	}

	@Override
	public AddressSearch newSearch(ClientThread thread, ServerRoutes routes, RandomGenerator random) {
		// The routes already contain all listed servers.
		return List::of;
	}

	@Override
	public List<ServerAddress> possibleVoters(ServerRoutes routes) {
		return routes.servers();
	}

	@Override
	public @Nullable String objection(StatusReply reply) {
		return null;
	}

	@Override
	public @Nullable String searchProblem() {
		return null;
	}

}
