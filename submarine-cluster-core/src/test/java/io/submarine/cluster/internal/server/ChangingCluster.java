package io.submarine.cluster.internal.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.database.DatabaseSettings;
import io.submarine.cluster.internal.database.InMemoryRegistry;
import io.submarine.cluster.internal.database.Registry;
import io.submarine.cluster.internal.database.RegistryException;
import io.submarine.cluster.internal.database.RegistryPoller;
import io.submarine.cluster.internal.database.Routes;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.server.voters.InstanceSettings;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.testing.Addresses;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import org.springframework.util.FileSystemUtils;

import static org.awaitility.Awaitility.await;

/**
 * Servers in this process, each started with a list of its own. They are named by the
 * letters from a to f, in the order of their addresses: "abc" is a list of three.
 * Instances have no list, and run in database mode.
 */
final class ChangingCluster implements BeforeEachCallback, AfterEachCallback {

	private Path root;

	/** Runs when a server has opened its port, and is about to start its Raft node. */
	volatile Runnable beforeNodeStart = () -> {
	};

	/** The newest format level of the servers that start from now on. */
	int formatLevel = FormatLevel.NEWEST;

	/** The tables that the instances in database mode share. */
	final InMemoryRegistry tables = new InMemoryRegistry();

	/** The letters of the instances that cannot reach the database. */
	volatile String disconnected = "";

	/** The database lease of the instances that start from now on. */
	Duration lease = Duration.ofMinutes(10);

	/** Changes the settings of the servers that start from now on. */
	UnaryOperator<ServerSettings.Builder> customizer = UnaryOperator.identity();

	/** The routes of the instances in database mode that start from now on. */
	Routes routes = Routes.FIXED;

	private List<ServerAddress> addresses = Addresses.onLoopback(6).stream().sorted().toList();

	private final DroppableLinks links = new DroppableLinks();

	private final Map<Character, JRaftClusterServer> running = new TreeMap<>();

	private final Map<Character, RegistryPoller> pollers = new TreeMap<>();

	@Override
	public void beforeEach(ExtensionContext context) throws IOException {
		this.root = Files.createTempDirectory("cluster");
	}

	/** A file or folder that is deleted after the test. */
	Path file(String name) {
		return this.root.resolve(name);
	}

	static ConditionFactory eventually() {
		return await().atMost(Duration.ofSeconds(30)).pollInterval(Duration.ofMillis(10));
	}

	DroppableLinks links() {
		return this.links;
	}

	/** Call it before any server starts. */
	void useHost(String host) {
		this.addresses = this.addresses.stream().map((address) -> new ServerAddress(host, address.port())).toList();
	}

	ServerAddress address(char server) {
		return this.addresses.get(server - 'a');
	}

	List<ServerAddress> addresses(String servers) {
		return each(servers).map(this::address).toList();
	}

	private static Stream<Character> each(String servers) {
		return servers.chars().mapToObj((server) -> (char) server);
	}

	Path directory(char server) {
		return file("server-" + server);
	}

	JRaftClusterServer server(char server) {
		return this.running.get(server);
	}

	RegistryPoller poller(char server) {
		return this.pollers.get(server);
	}

	ClusterState state(char server) {
		return runtime(server).replica.state();
	}

	ServerRuntime runtime(char server) {
		return ((ServerCalls) server(server).local()).running.get();
	}

	void bootstrap(String servers) {
		start(servers, servers);
		awaitVoters(servers);
	}

	/** Starts servers, or restarts them, without waiting. */
	void start(String servers, String list) {
		start(servers, list, null);
	}

	void start(String servers, String list, @Nullable Path backup) {
		stop(servers);
		each(servers).forEach((name) -> start(name, this.customizer.apply(settings(name, list).restoreFrom(backup))));
	}

	/** Starts instances in database mode, and reports their applications as ready. */
	void startInstances(String names) {
		each(names).forEach((name) -> startInstance(name).applicationReady());
	}

	/** Starts an instance in database mode whose application is not ready yet. */
	JRaftClusterServer startInstance(char name) {
		Registry registry = InMemoryRegistry.through((operation, statement) -> {
			if (this.disconnected.indexOf(name) >= 0) {
				throw new RegistryException("Connection refused", null);
			}
			return statement.apply(this.tables);
		});
		ServerSettings.Builder settings = this.customizer.apply(settings(name, String.valueOf(name)));
		RegistryPoller poller = new RegistryPoller(new DatabaseSettings(TestCluster.NAME, settings.build().self(),
				"host-" + name, this.lease, Duration.ofSeconds(2)), registry, this.routes);
		this.pollers.put(name, poller);
		return start(name,
				settings.instance(InstanceSettings.ofDatabase(poller, 3, "zone-" + name, Duration.ofSeconds(3))));
	}

	private ServerSettings.Builder settings(char name, String list) {
		return ServerSettings.builder(TestCluster.NAME, address(name), addresses(list), directory(name))
			.electionTimeout(Duration.ofMillis(500))
			.minFreeDisk(0)
			.formatLevel(this.formatLevel)
			.customizeNodeOptions((options) -> this.beforeNodeStart.run());
	}

	private JRaftClusterServer start(char name, ServerSettings.Builder settings) {
		TransportSettings usual = TransportSettings.DEFAULT;
		JRaftClusterServer server = new JRaftClusterServer(settings.build(),
				new TransportSettings(usual.limits(), usual.links(), usual.security(),
						List.of(this.links.of(address(name)))));
		server.start();
		this.running.put(name, server);
		return server;
	}

	/** Stops instances in order, all at once. */
	void handOver(String instances) {
		each(instances).map(this::server).forEach(JRaftClusterServer::applicationStopping);
		each(instances).map(this.running::remove).forEach(JRaftClusterServer::stop);
	}

	/** Restarts servers one by one, each when the one before serves or is a client. */
	void roll(String servers, String list) {
		each(servers).forEach((name) -> {
			start(name.toString(), list);
			eventually().until(server(name)::view,
					(view) -> view.status() == ClusterStatus.AVAILABLE || view.role() == RaftRole.CLIENT);
		});
	}

	void stop(String servers) {
		each(servers).map(this.running::remove).filter(Objects::nonNull).forEach(JRaftClusterServer::halt);
	}

	void wipe(String servers) {
		stop(servers);
		each(servers).forEach((server) -> FileSystemUtils.deleteRecursively(directory(server).toFile()));
	}

	/** Waits until those of the servers that run serve, and have no other voters. */
	void awaitVoters(String servers) {
		eventually().until(
				() -> each(servers).map(this.running::get)
					.filter(Objects::nonNull)
					.map(JRaftClusterServer::view)
					.toList(),
				(views) -> views.stream()
					.allMatch((view) -> view.status() == ClusterStatus.AVAILABLE && view.leader() != null
							&& view.servers().equals(addresses(servers))));
	}

	void awaitClients(String servers) {
		each(servers)
			.forEach((name) -> eventually().until(server(name)::view, (view) -> view.role() == RaftRole.CLIENT));
	}

	/** Waits until a server says what it waits for, with letters for addresses. */
	void awaitWaiting(char server, String text) {
		eventually().until(() -> withLetters(server(server).voters().waitingFor()), (reason) -> reason.contains(text));
	}

	String withLetters(@Nullable String text) {
		String result = String.valueOf(text);
		for (char name = 'a'; name <= 'f'; name++) {
			result = result.replace(address(name).toString(), "<" + name + ">");
		}
		return result;
	}

	char leader() {
		return eventually()
			.until(() -> this.running.keySet()
				.stream()
				.filter((name) -> server(name).view().role() == RaftRole.LEADER)
				.findAny(), Optional::isPresent)
			.orElseThrow();
	}

	/** Applies a command that may be applied twice. */
	Reply apply(Command command) {
		return eventually()
			.until(() -> TestClient.await(TestClient.of(server(leader())).submit(command)), CallReply::hasCommand)
			.getCommand();
	}

	long put(String key) {
		return apply(TestClient.put(key, "v")).getRevision();
	}

	/** Reads linearizably at one server. */
	boolean has(char server, String key) {
		return TestClient.of(server(server)).read(key) != null;
	}

	@Override
	public void afterEach(ExtensionContext context) throws IOException {
		stop("fedcba");
		FileSystemUtils.deleteRecursively(this.root);
	}

}
