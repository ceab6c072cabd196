package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.Node;
import org.assertj.core.util.Files;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.member.FeedClusterMembers;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.SessionOpen;
import io.submarine.cluster.internal.server.raft.JRaftNodes;
import io.submarine.cluster.internal.server.storage.DiskMonitor;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.transport.NetworkConnector;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.testing.Addresses;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Runs the servers of one cluster in this process, with real files and sockets. The
 * servers are named by letters, so {@code "abc"} stands for three servers.
 * <p>
 * If the server list never changes, pass its size or its addresses to the constructor:
 *
 * <pre>
 * try (TestCluster cluster = new TestCluster(root, 3).start()) {
 *     cluster.leader().stop();
 * }
 * </pre>
 *
 * Otherwise, create an {@linkplain #TestCluster() empty cluster}. You can then add
 * servers with {@link #start(String, String)}. The package-private fields configure these
 * servers.
 */
public final class TestCluster implements AutoCloseable {

	public static final String NAME = "test-server";

	/** How long a test waits for a condition, with a margin for a busy machine. */
	public static final Duration TIMEOUT = Duration.ofSeconds(30);

	/** Prevents unintended elections, even on a busy machine. */
	static final Consumer<TestSettings> STEADY = (settings) -> settings.electionTimeout(Duration.ofSeconds(4));

	/** Changes the settings of the servers that are created from now on. */
	Consumer<TestSettings> customizer = (settings) -> {
	};

	private final Path root;

	private final boolean ownsRoot;

	private final List<ServerAddress> addresses;

	private final Duration electionTimeout;

	private final DroppableLinks links = new DroppableLinks();

	private final Map<Character, JRaftClusterServer> servers = new TreeMap<>();

	private final Deque<Runnable> clientCleanups = new ArrayDeque<>();

	/**
	 * Creates an empty cluster in a temporary directory. The addresses of the servers
	 * {@code a} to {@code f} are in ascending order.
	 */
	TestCluster() {
		this.root = Files.newTemporaryFolder().toPath();
		this.ownsRoot = true;
		this.addresses = new ArrayList<>(Addresses.onLoopback(6).stream().sorted().toList());
		this.electionTimeout = Duration.ofMillis(500);
	}

	public TestCluster(Path root, int size) {
		this(root, size, (settings) -> {
		});
	}

	public TestCluster(Path root, int size, Consumer<TestSettings> customizer) {
		this(root, Addresses.onLoopback(size), customizer, TransportSettings.DEFAULT);
	}

	public TestCluster(Path root, List<ServerAddress> addresses, Consumer<TestSettings> customizer,
			TransportSettings transport) {
		this(root, addresses, customizer, transport, DiskMonitor::freeSpace);
	}

	/** Creates a server for each address of a server list, without starting them. */
	TestCluster(Path root, List<ServerAddress> addresses, Consumer<TestSettings> customizer,
			TransportSettings transport, ToLongFunction<Path> freeSpace) {
		this.root = root;
		this.ownsRoot = false;
		this.addresses = new ArrayList<>(addresses);
		this.electionTimeout = Duration.ofSeconds(1);
		this.customizer = customizer;
		for (char name = 'a'; name < 'a' + addresses.size(); name++) {
			this.servers.put(name,
					newServer(settings(name, address(name), addresses).build(), withLinks(name, transport), freeSpace));
		}
	}

	// Creating servers

	/** Creates a separate server, which the caller must start and stop. */
	static JRaftClusterServer newServer(ServerSettings settings) {
		return newServer(settings, TransportSettings.DEFAULT, DiskMonitor::freeSpace);
	}

	private static JRaftClusterServer newServer(ServerSettings settings, TransportSettings transport,
			ToLongFunction<Path> freeSpace) {
		return new JRaftClusterServer(settings, transport, freeSpace);
	}

	private TestSettings settings(char name, ServerAddress self, List<ServerAddress> list) {
		TestSettings settings = new TestSettings(NAME, self, list, directory(name)).bind(address(name))
			.electionTimeout(this.electionTimeout)
			.minFreeDisk(0);
		this.customizer.accept(settings);
		return settings;
	}

	private TransportSettings withLinks(char name, TransportSettings transport) {
		return this.links.of(address(name), transport);
	}

	private JRaftClusterServer launch(char name, TestSettings settings) {
		return launch(name,
				newServer(settings.build(), withLinks(name, TransportSettings.DEFAULT), DiskMonitor::freeSpace));
	}

	private JRaftClusterServer launch(char name, JRaftClusterServer server) {
		server.start();
		this.servers.put(name, server);
		return server;
	}

	// Starting and stopping

	/** Starts all existing servers, and waits until they are available. */
	public TestCluster start() {
		servers().forEach(JRaftClusterServer::start);
		servers().forEach((server) -> awaitStatus(server, ClusterStatus.AVAILABLE));
		return this;
	}

	/** Starts or restarts servers with the given server list, without waiting. */
	void start(String names, String list) {
		start(names, list, null);
	}

	void start(String names, String list, @Nullable Path backup) {
		stop(names);
		each(names).forEach((name) -> launch(name, settings(name, address(name), addresses(list)).restoreFrom(backup)));
	}

	/** Starts servers that list each other, and waits until all of them vote. */
	void bootstrap(String names) {
		start(names, names);
		awaitVoters(names);
	}

	/** Restarts servers one at a time, and waits until each is available or a client. */
	void roll(String names, String list) {
		each(names).forEach((name) -> {
			start(name.toString(), list);
			eventually().until(server(name)::view,
					(view) -> view.status() == ClusterStatus.AVAILABLE || view.role() == RaftRole.CLIENT);
		});
	}

	/**
	 * Stops servers, and removes them from this fixture. Their files are kept.
	 */
	void stop(String names) {
		each(names).map(this.servers::remove).filter(Objects::nonNull).forEach(JRaftClusterServer::stop);
	}

	/** Stops servers and deletes their files. */
	void wipe(String names) {
		stop(names);
		each(names).forEach((name) -> FileSystemUtils.deleteRecursively(directory(name).toFile()));
	}

	/** Stops all clients and servers. Only a temporary directory is deleted. */
	@Override
	public void close() {
		this.links.heal();
		this.clientCleanups.forEach(Runnable::run);
		this.clientCleanups.clear();
		servers().forEach(JRaftClusterServer::stop);
		if (this.ownsRoot) {
			FileSystemUtils.deleteRecursively(this.root.toFile());
		}
	}

	// Accessing servers and their files

	public List<JRaftClusterServer> servers() {
		return List.copyOf(this.servers.values());
	}

	public JRaftClusterServer first() {
		return server('a');
	}

	JRaftClusterServer server(char name) {
		return this.servers.get(name);
	}

	ServerParts runtime(char name) {
		return ((ServerCalls) server(name).local()).parts();
	}

	ClusterState state(char name) {
		return runtime(name).state();
	}

	Path directory(char name) {
		return file("server-" + address(name).port());
	}

	/** Returns a path alongside the data directories. */
	Path file(String name) {
		return this.root.resolve(name);
	}

	private static Stream<Character> each(String names) {
		return names.chars().mapToObj((name) -> (char) name);
	}

	// Controlling the network

	ServerAddress address(char name) {
		return this.addresses.get(name - 'a');
	}

	List<ServerAddress> addresses(String names) {
		return each(names).map(this::address).toList();
	}

	DroppableLinks links() {
		return this.links;
	}

	/**
	 * Partitions a server like a firewall that rejects its packets. The other servers
	 * find that its port refuses connections, and conclude that its process is down.
	 */
	void reject(JRaftClusterServer server) {
		this.links.isolate(server.address());
		for (JRaftClusterServer other : servers()) {
			Node node = other.currentNode();
			if (other != server && node != null) {
				JRaftNodes.loseLeader(node, this.electionTimeout.dividedBy(4));
			}
		}
	}

	// Waiting

	static ConditionFactory eventually() {
		return await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10));
	}

	static void awaitStatus(JRaftClusterServer server, ClusterStatus status) {
		eventually().until(server::view, (view) -> view.status() == status);
	}

	/** Waits for an available Raft leader that a majority of its voters follows. */
	public JRaftClusterServer leader() {
		return server(leaderName());
	}

	char leaderName() {
		return eventually()
			.until(() -> this.servers.keySet().stream().filter(this::isLeader).findFirst(), Optional::isPresent)
			.orElseThrow();
	}

	private boolean isLeader(char name) {
		ClusterView view = server(name).view();
		List<JRaftClusterServer> supporters = servers().stream()
			.filter((server) -> server.isRunning() && view.servers().contains(server.address())
					&& server(name).address().equals(server.view().leader()))
			.toList();
		return view.status() == ClusterStatus.AVAILABLE && supporters.contains(server(name))
				&& supporters.size() > view.servers().size() / 2;
	}

	/** Waits for a Raft leader, and returns the other running servers. */
	public List<JRaftClusterServer> followers() {
		JRaftClusterServer leader = leader();
		return servers().stream().filter((server) -> server != leader && server.isRunning()).toList();
	}

	/**
	 * Waits until exactly the given servers are voters, and all of them that have been
	 * started are available.
	 */
	void awaitVoters(String names) {
		eventually().until(
				() -> each(names).map(this::server).filter(Objects::nonNull).map(JRaftClusterServer::view).toList(),
				(views) -> views.stream()
					.allMatch((view) -> view.status() == ClusterStatus.AVAILABLE && view.leader() != null
							&& view.servers().equals(addresses(names))));
	}

	/** Waits until the given servers act as clients. */
	void awaitClients(String names) {
		each(names).forEach((name) -> eventually().until(server(name)::view, (view) -> view.role() == RaftRole.CLIENT));
	}

	/**
	 * Waits until a server reports a reason for waiting that contains all the given
	 * parts, in which {@code <a>} stands for the address of server {@code a}.
	 */
	void awaitWaiting(char name, String... parts) {
		eventually().untilAsserted(() -> assertThat(withLetters(server(name).voters().waitingFor())).contains(parts));
	}

	/** Replaces each address in a message with the server's name in angle brackets. */
	String withLetters(@Nullable String message) {
		String result = String.valueOf(message);
		for (char name = 'a'; name < 'a' + this.addresses.size(); name++) {
			result = result.replace(address(name).toString(), "<" + name + ">");
		}
		return result;
	}

	// Reading and writing

	/**
	 * Sends a command to the Raft leader, and retries until the outcome is known. A
	 * command without a session may therefore be applied twice.
	 */
	Reply apply(Command command) {
		for (long end = System.nanoTime() + TIMEOUT.toNanos(); System.nanoTime() < end;) {
			CallReply reply = TestClient.await(TestClient.of(leader()).submit(command));
			if (reply.hasCommand()) {
				return reply.getCommand();
			}
			assertThat(reply.getRefusal().getCode()).isIn(Refusal.Code.NOT_LEADER, Refusal.Code.NO_QUORUM,
					Refusal.Code.OUTCOME_UNKNOWN, Refusal.Code.UNAVAILABLE);
		}
		throw new AssertionError("No leader applied the command within " + TIMEOUT);
	}

	Reply put(String key, String value) {
		return apply(TestClient.put(key, value));
	}

	/** Writes an entry with an arbitrary value, and returns its revision. */
	long put(String key) {
		return put(key, "v").getRevision();
	}

	/** Returns whether a linearizable read on the given server finds the key. */
	boolean has(char name, String key) {
		return TestClient.of(server(name)).read(key) != null;
	}

	long openSession() {
		return apply(Command.newBuilder().setSessionOpen(SessionOpen.newBuilder().setTtlMillis(60_000)).build())
			.getLease()
			.getId();
	}

	// Creating clients, which are closed with the cluster

	/** Starts a client that reaches the servers only through their cluster ports. */
	public RoutedClusterClient newClient(String memberName) {
		return newClient(memberName, null);
	}

	/** Starts a client in the instance of a server, which it calls directly. */
	public RoutedClusterClient newClientIn(JRaftClusterServer server) {
		return newClient(server.address().toString(), server.local());
	}

	private RoutedClusterClient newClient(String memberName, @Nullable LocalServer local) {
		NetworkConnector connector = new NetworkConnector(NAME, memberName, TransportSettings.DEFAULT);
		this.clientCleanups.push(connector::close);
		List<ServerAddress> list = this.servers.keySet().stream().map(this::address).toList();
		RoutedClusterClient client = new RoutedClusterClient(ClientSettings.of(NAME, memberName, list), connector,
				local);
		this.clientCleanups.push(client::close);
		client.start();
		return client;
	}

	/** Starts tracking the members through a client, on behalf of the given member. */
	public FeedClusterMembers newMembers(RoutedClusterClient client, String self) {
		FeedClusterMembers members = new FeedClusterMembers(client, () -> self, Duration.ofMillis(100), TIMEOUT);
		this.clientCleanups.push(members::stop);
		members.start();
		return members;
	}

}
