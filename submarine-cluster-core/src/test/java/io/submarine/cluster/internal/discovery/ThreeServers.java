package io.submarine.cluster.internal.discovery;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.client.TestSettings;
import io.submarine.cluster.internal.server.JRaftClusterServer;
import io.submarine.cluster.internal.server.ServerSettings;
import io.submarine.cluster.internal.transport.GrpcConnector;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.testing.Addresses;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** Three servers of one cluster on this host, each with a client and a directory. */
public final class ThreeServers implements AutoCloseable {

	public static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final String CLUSTER = "submarine-server";

	private final List<JRaftClusterServer> servers = new ArrayList<>();

	private final List<RoutedClusterClient> clients = new ArrayList<>();

	private final List<FeedClusterMembers> directories = new ArrayList<>();

	private final List<Runnable> closings = new ArrayList<>();

	private final List<ServerAddress> addresses;

	public ThreeServers(Path root) {
		this.addresses = Addresses.onLoopback(3);
		for (ServerAddress address : this.addresses) {
			JRaftClusterServer server = new JRaftClusterServer(
					ServerSettings.builder(CLUSTER, address, this.addresses, root.resolve("server-" + address.port()))
						.electionTimeout(Duration.ofSeconds(1))
						.minFreeDisk(0)
						.build(),
					TransportSettings.DEFAULT);
			server.start();
			this.servers.add(server);
		}
		this.servers.forEach((server) -> awaitStatus(server, ClusterStatus.AVAILABLE));
		for (JRaftClusterServer server : this.servers) {
			RoutedClusterClient client = client(server.address().toString(), server);
			this.clients.add(client);
			this.directories.add(directory(client, server.address().toString()));
		}
	}

	public static void awaitStatus(JRaftClusterServer server, ClusterStatus status) {
		Awaitility.await().atMost(TIMEOUT).until(() -> server.view().status() == status);
	}

	public List<JRaftClusterServer> servers() {
		return this.servers;
	}

	/** The client in the process of a server. */
	public RoutedClusterClient client(int server) {
		return this.clients.get(server);
	}

	/** The directory in the process of a server. */
	public FeedClusterMembers directory(int server) {
		return this.directories.get(server);
	}

	public String address(int server) {
		return this.addresses.get(server).toString();
	}

	/** A client that is no server. */
	public RoutedClusterClient newClient(String name) {
		return client(name, null);
	}

	public FeedClusterMembers directory(RoutedClusterClient client, String self) {
		FeedClusterMembers directory = new FeedClusterMembers(client, () -> self, Duration.ofMillis(100), TIMEOUT);
		directory.start();
		this.closings.add(0, directory::stop);
		return directory;
	}

	private RoutedClusterClient client(String name, @Nullable JRaftClusterServer server) {
		GrpcConnector connector = new GrpcConnector(CLUSTER, name, TransportSettings.DEFAULT);
		RoutedClusterClient client = new RoutedClusterClient(
				TestSettings.of(CLUSTER, name, this.addresses).statusInterval(Duration.ofMillis(200)).build(),
				connector, (server != null) ? server.local() : null);
		client.start();
		this.closings.add(0, connector::close);
		this.closings.add(0, client::close);
		return client;
	}

	@Override
	public void close() {
		this.closings.forEach(Runnable::run);
		this.servers.forEach(JRaftClusterServer::stop);
	}

}
