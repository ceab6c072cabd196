package io.submarine.cluster.internal.client;

import java.util.List;
import java.util.function.Supplier;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.Connector;
import org.jspecify.annotations.Nullable;

/**
 * The connector of a client in database mode. It connects only to the instances that the
 * poller has admitted.
 */
record DatabaseConnector(Connector delegate, Supplier<List<ServerAddress>> admitted) implements Connector {

	@Override
	public Connection connect(ServerAddress address) {
		return this.delegate.connect(address);
	}

	@Override
	public @Nullable String objection(ServerAddress address) {
		return this.admitted.get().contains(address) ? null
				: "the table submarine_instance shows no running instance at " + address;
	}

	@Override
	public void close() {
		this.delegate.close();
	}

}
