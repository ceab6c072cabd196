package io.submarine.cluster.benchmark.product;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.grpc.ClientInterceptor;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.benchmark.client.ClientProgram;
import io.submarine.cluster.benchmark.server.ServerProgram;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.protocol.TopicLog;
import io.submarine.cluster.internal.server.replicated.JRaftClusterServer;
import io.submarine.cluster.internal.server.replicated.ServerSettings;
import io.submarine.cluster.internal.server.storage.SnapshotPolicy;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.internal.transport.GrpcConnector;
import io.submarine.cluster.internal.transport.LinkSettings;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.internal.transport.guard.PortLimits;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;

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
						SnapshotPolicy.Triggers.DEFAULT, writes(), 64L << 20, null, (options) -> {
						}),
				new TransportSettings(limits(), LinkSettings.DEFAULT, Secured.transport().security(), distance()));
		server.start();
		server.applicationReady();
		RoutedClusterClient client = new RoutedClusterClient(
				ClientSettings.of(ProductClient.CLUSTER, self.toString(), peers),
				new GrpcConnector(ProductClient.CLUSTER, self.toString(), Secured.transport()), server.local());
		client.start();
		ClusterMetadataTemplate template = MetadataTemplates.of(client);
		ServerProgram.run(() -> status(server.view()),
				Map.of("load", ClientProgram.load(new ProductTarget(client)), "local-reads",
						(request) -> LocalReads.run(template, request), "heartbeats",
						(request) -> Message.of("done").with("heartbeats", server.heartbeats()), "writes",
						(request) -> writesSoFar(server.view())));
	}

	/** All clients of a benchmark come from one address. */
	private static PortLimits limits() {
		PortLimits usual = PortLimits.DEFAULT;
		return new PortLimits(usual.messageBytes(), usual.connections(), usual.connections());
	}

	private static GroupCommit.Limits writes() {
		GroupCommit.Limits usual = GroupCommit.Limits.DEFAULT;
		return new GroupCommit.Limits(usual.maxPending(), usual.maxPendingBytes(), usual.maxBatchBytes(),
				Boolean.getBoolean("benchmark.serial") ? 1 : usual.maxInFlight());
	}

	private static List<ClientInterceptor> distance() {
		long millis = Long.getLong("benchmark.delay", 0);
		return (millis > 0) ? List.of(new LateResponses(millis)) : List.of();
	}

	private static Message writesSoFar(ClusterView view) {
		return Message.of("done").with("revision", view.revision()).with("applied", view.appliedIndex());
	}

	private static ServerProgram.Status status(ClusterView view) {
		return new ServerProgram.Status(view.role() == RaftRole.LEADER, view.appliedIndex());
	}

}
