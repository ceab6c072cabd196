package io.submarine.cluster.internal.client;

import java.util.List;
import java.util.function.Consumer;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.database.DatabaseSettings;
import io.submarine.cluster.internal.database.RegistryPoller;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.Connector;
import org.jspecify.annotations.Nullable;

/**
 * The connector of a client in database mode. It finds instances in the database, and
 * connects only to those that the poller has admitted.
 */
record DatabaseConnector(Connector delegate, RegistryPoller database) implements Connector {

	@Override
	public Connection connect(ServerAddress address) {
		return this.delegate.connect(address);
	}

	@Override
	public @Nullable String objection(ServerAddress address) {
		if (address.equals(DatabaseSettings.NAME)) {
			return "no running instance has been found in the table submarine_instance yet";
		}
		return this.database.addresses().contains(address) ? null
				: "the table submarine_instance shows no running instance at " + address;
	}

	@Override
	public void lookUp(ServerAddress name, Consumer<List<ServerAddress>> found) {
		found.accept(this.database.addresses());
	}

	@Override
	public void close() {
		this.delegate.close();
	}

}
