package io.submarine.cluster.benchmark.product;

import java.util.Arrays;
import java.util.List;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.benchmark.client.ClientProgram;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.internal.transport.NetworkConnector;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.metadata.AsyncClusterMetadataOperations;

/** The client process. */
public final class ProductClient {

	static final String CLUSTER = "benchmark";

	private ProductClient() {
	}

	/**
	 * Starts a client of the given servers.
	 * @param arguments the addresses of all servers
	 */
	public static void main(String[] arguments) {
		AsyncClusterMetadataOperations metadata = MetadataTemplates.of(start("client", addresses(arguments[0])))
			.async();
		ClientProgram.run(metadata::put);
	}

	static RoutedClusterClient start(String name, List<ServerAddress> servers) {
		RoutedClusterClient client = new RoutedClusterClient(ClientSettings.of(CLUSTER, name, servers),
				new NetworkConnector(CLUSTER, name, TransportSettings.DEFAULT), null);
		client.start();
		return client;
	}

	static List<ServerAddress> addresses(String text) {
		return Arrays.stream(text.split(",", -1)).map(ServerAddress::parse).toList();
	}

}
