package io.submarine.cluster.internal.registration;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.server.JRaftClusterServer;
import io.submarine.cluster.internal.server.ServerSettings;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.transport.GrpcConnector;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.testing.Addresses;

import static org.awaitility.Awaitility.await;

/** Three real servers in this process, and clients outside of them. */
final class LocalCluster implements AutoCloseable {

	static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final String NAME = "monitored";

	/** More than a cluster begins with, so that it is in force when all are known. */
	private static final long STORE = 300L << 20;

	private final List<JRaftClusterServer> servers = new ArrayList<>();

	private final List<Runnable> closings = new ArrayList<>();

	private final List<ServerAddress> addresses = Addresses.onLoopback(3);

	LocalCluster(Path root, Duration reportInterval) {
		for (ServerAddress address : this.addresses) {
			this.servers.add(new JRaftClusterServer(
					ServerSettings.builder(NAME, address, this.addresses, root.resolve("server-" + address.port()))
						.electionTimeout(Duration.ofSeconds(3))
						.reportInterval(reportInterval)
						.limits(DefaultLimits.limits().toBuilder().setMaxStoreBytes(0).build())
						.storeShare(STORE)
						.minFreeDisk(0)
						.build(),
					TransportSettings.DEFAULT));
		}
	}

	LocalCluster start() {
		this.servers.forEach(JRaftClusterServer::start);
		return this;
	}

	/** Until the leader has written all that it writes once it knows all servers. */
	LocalCluster awaitLimits() {
		await().atMost(TIMEOUT)
			.until(() -> this.servers.stream()
				.allMatch((server) -> server.replica().orElseThrow().limits().maxStoreBytes() == STORE));
		return this;
	}

	List<JRaftClusterServer> servers() {
		return this.servers;
	}

	JRaftClusterServer leader() {
		return await().atMost(TIMEOUT)
			.until(() -> this.servers.stream()
				.filter((server) -> server.isRunning() && server.address().equals(server.view().leader()))
				.findFirst()
				.orElse(null), (leader) -> leader != null);
	}

	RoutedClusterClient client() {
		GrpcConnector connector = new GrpcConnector(NAME, "test", TransportSettings.DEFAULT);
		RoutedClusterClient client = new RoutedClusterClient(ClientSettings.of(NAME, "test", this.addresses), connector,
				null);
		client.start();
		this.closings.add(client::close);
		this.closings.add(connector::close);
		return client;
	}

	@Override
	public void close() {
		this.closings.forEach(Runnable::run);
		this.servers.forEach(JRaftClusterServer::stop);
	}

}
