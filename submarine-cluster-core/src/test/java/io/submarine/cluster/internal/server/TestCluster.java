package io.submarine.cluster.internal.server;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

import com.alipay.sofa.jraft.Node;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.SessionOpen;
import io.submarine.cluster.internal.server.raft.JRaftNodes;
import io.submarine.cluster.internal.server.storage.DiskMonitor;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.testing.Addresses;
import org.assertj.core.api.Assertions;
import org.awaitility.Awaitility;

/** Servers of one cluster in this process, on real files and sockets. */
public final class TestCluster implements AutoCloseable {

	public static final String NAME = "test-server";

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

	/**
	 * For tests without a change of leader, which then happens not even on a busy
	 * machine.
	 */
	static final Consumer<ServerSettings.Builder> STEADY = (settings) -> settings
		.electionTimeout(Duration.ofSeconds(4));

	private final DroppableLinks links = new DroppableLinks();

	private final List<JRaftClusterServer> servers = new ArrayList<>();

	public TestCluster(Path root, int size) {
		this(root, size, (settings) -> {
		});
	}

	public TestCluster(Path root, int size, Consumer<ServerSettings.Builder> refine) {
		this(root, Addresses.onLoopback(size), refine, TransportSettings.DEFAULT);
	}

	public TestCluster(Path root, List<ServerAddress> addresses, Consumer<ServerSettings.Builder> refine,
			TransportSettings transport) {
		this(root, addresses, refine, transport, DiskMonitor::freeSpace);
	}

	public TestCluster(Path root, List<ServerAddress> addresses, Consumer<ServerSettings.Builder> refine,
			TransportSettings transport, ToLongFunction<Path> freeSpace) {
		for (ServerAddress address : addresses) {
			ServerSettings.Builder settings = ServerSettings
				.builder(NAME, address, addresses, root.resolve("server-" + address.port()))
				.electionTimeout(ELECTION_TIMEOUT)
				.minFreeDisk(0);
			refine.accept(settings);
			this.servers.add(new JRaftClusterServer(settings.build(), new TransportSettings(transport.limits(),
					transport.links(), transport.security(), List.of(this.links.of(address))), freeSpace));
		}
	}

	public TestCluster start() {
		this.servers.forEach(JRaftClusterServer::start);
		this.servers.forEach((server) -> awaitStatus(server, ClusterStatus.AVAILABLE));
		return this;
	}

	/** Bootstraps the cluster, and stops all servers. */
	public void runOnce() {
		start().close();
	}

	public JRaftClusterServer first() {
		return this.servers.get(0);
	}

	List<JRaftClusterServer> servers() {
		return this.servers;
	}

	/**
	 * Cuts a server off like a firewall that rejects its packets. The other servers find
	 * that its port refuses connections, and conclude that its process is down.
	 */
	void reject(JRaftClusterServer server) {
		this.links.isolate(server.address());
		for (JRaftClusterServer other : this.servers) {
			Node node = other.currentNode();
			if (other != server && node != null) {
				JRaftNodes.loseLeader(node, ELECTION_TIMEOUT.dividedBy(4));
			}
		}
	}

	DroppableLinks links() {
		return this.links;
	}

	/**
	 * Waits until a running server leads and a majority follows it.
	 */
	public JRaftClusterServer leader() {
		return Awaitility.await()
			.atMost(TIMEOUT)
			.pollInterval(Duration.ofMillis(10))
			.until(() -> this.servers.stream()
				.filter((server) -> server.isRunning() && leads(server) && followed(server))
				.findFirst()
				.orElse(null), (leader) -> leader != null);
	}

	private static boolean leads(JRaftClusterServer server) {
		return server.address().equals(server.view().leader()) && server.view().status() == ClusterStatus.AVAILABLE;
	}

	private boolean followed(JRaftClusterServer leader) {
		long followers = this.servers.stream()
			.filter((server) -> server.isRunning() && leader.address().equals(server.view().leader()))
			.count();
		return followers > this.servers.size() / 2;
	}

	/**
	 * Applies a command as a client does: under its number, until the outcome is known.
	 */
	Reply apply(Command command) {
		for (long end = System.nanoTime() + TIMEOUT.toNanos(); System.nanoTime() < end;) {
			CallReply reply = TestClient.await(TestClient.of(leader()).submit(command));
			if (reply.hasCommand()) {
				return reply.getCommand();
			}
			Assertions.assertThat(reply.getRefusal().getCode())
				.isIn(Refusal.Code.NOT_LEADER, Refusal.Code.NO_QUORUM, Refusal.Code.OUTCOME_UNKNOWN,
						Refusal.Code.UNAVAILABLE);
		}
		throw new AssertionError("no leader applied the command in time");
	}

	Reply put(String key, String value) {
		return apply(TestClient.put(key, value));
	}

	long openSession() {
		return apply(Command.newBuilder().setSessionOpen(SessionOpen.newBuilder().setTtlMillis(60_000)).build())
			.getLease()
			.getId();
	}

	public List<JRaftClusterServer> followers() {
		JRaftClusterServer leader = leader();
		return this.servers.stream().filter((server) -> server != leader && server.isRunning()).toList();
	}

	static void awaitStatus(JRaftClusterServer server, ClusterStatus status) {
		Awaitility.await()
			.atMost(TIMEOUT)
			.pollInterval(Duration.ofMillis(10))
			.until(() -> server.view().status() == status);
	}

	@Override
	public void close() {
		this.links.heal();
		this.servers.forEach(JRaftClusterServer::stop);
	}

}
