package io.submarine.cluster.benchmark.product;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.benchmark.server.ServerProgram;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.protocol.TopicLog;
import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.server.replicated.JRaftClusterServer;
import io.submarine.cluster.internal.server.replicated.ServerSettings;
import io.submarine.cluster.internal.server.storage.SnapshotPolicy;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.transport.NetworkConnector;
import io.submarine.cluster.internal.transport.LinkSettings;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.internal.transport.guard.PortLimits;

/** A server process. */
public final class ProductServer {

	private ProductServer() {
	}

	/**
	 * Starts one server of a cluster.
	 * @param arguments own address, all addresses, data folder
	 */
	public static void main(String[] arguments) {
		ServerAddress self = ServerAddress.parse(arguments[0]);
		List<ServerAddress> peers = ProductClient.addresses(arguments[1]);
		JRaftClusterServer server = new JRaftClusterServer(
				new ServerSettings(ProductClient.CLUSTER, ProductClient.CLUSTER, self, peers, Path.of(arguments[2]),
						self, Duration.ofMillis(700), null, Duration.ZERO, true, null, TopicLog.DEFAULT_BYTES,
						SnapshotPolicy.Triggers.DEFAULT, GroupCommit.Limits.DEFAULT, 64L << 20, null, (options) -> {
						}),
				new TransportSettings(limits(), LinkSettings.DEFAULT, ConnectionSecurity.NONE));
		server.start();
		server.applicationReady();
		RoutedClusterClient client = new RoutedClusterClient(
				ClientSettings.of(ProductClient.CLUSTER, self.toString(), peers),
				new NetworkConnector(ProductClient.CLUSTER, self.toString(), TransportSettings.DEFAULT),
				server.local());
		client.start();
		ServerProgram.run(() -> status(server.view()),
				Map.of("heartbeats", (request) -> Message.of("done").with("heartbeats", server.heartbeats()), "writes",
						(request) -> writesSoFar(server.view())));
	}

	/** All clients of a benchmark come from one address. */
	private static PortLimits limits() {
		PortLimits usual = PortLimits.DEFAULT;
		return new PortLimits(usual.messageBytes(), usual.connections(), usual.connections());
	}

	private static Message writesSoFar(ClusterView view) {
		return Message.of("done").with("revision", view.revision()).with("applied", view.appliedIndex());
	}

	private static ServerProgram.Status status(ClusterView view) {
		return new ServerProgram.Status(view.role() == RaftRole.LEADER, view.appliedIndex());
	}

}
