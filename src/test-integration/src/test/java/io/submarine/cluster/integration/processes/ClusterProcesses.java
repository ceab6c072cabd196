package io.submarine.cluster.integration.processes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.protocol.StatusReply;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.internal.transport.NetworkConnector;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Manages three server processes, numbered from 0, and their clients in this JVM. When
 * registered as an extension, it starts a new cluster for each test. Use
 * {@link SharedCluster} to reuse a cluster across tests.
 */
public final class ClusterProcesses implements BeforeEachCallback, AfterEachCallback {

	/** The name of the cluster that {@code submarine.server.addr} configures. */
	public static final String CLUSTER = "submarine-server";

	/**
	 * Lets a Spring Boot application talk to the servers, clients and probes that the
	 * tests create without Spring Boot.
	 */
	public static final String NO_AUTHENTICATION = "--submarine.cluster.security.mode=none";

	private static final int SERVERS = 3;

	/** The longest time that any step of a healthy cluster takes on a busy machine. */
	public static final Duration LIMIT = Duration.ofSeconds(60);

	private final List<OwnedProcess> processes = new ArrayList<>();

	private final List<OwnedProcess> clientProcesses = new ArrayList<>();

	private final List<ServerProbe> probes = new ArrayList<>();

	/** The actions that close the clients, in reverse order of creation. */
	private final Deque<Runnable> clients = new ArrayDeque<>();

	private final NetworkConnector probing = new NetworkConnector(CLUSTER, "probe", TransportSettings.DEFAULT);

	private final List<ServerAddress> addresses = new ArrayList<>();

	private final ServerNetwork network;

	private final Class<?> serverMain;

	private final List<String> serverArguments;

	/** The server list with which servers are started. */
	private List<ServerAddress> listed = List.of();

	private int spares;

	private TestFolder folder = TestFolder.none();

	/** Servers on the loopback address. */
	public ClusterProcesses() {
		this(ServerNetwork.loopback());
	}

	/**
	 * Servers in a network.
	 * @param network where their addresses are
	 */
	public ClusterProcesses(ServerNetwork network) {
		this(network, ServerMain.class, List.of());
	}

	private ClusterProcesses(ServerNetwork network, Class<?> serverMain, List<String> serverArguments) {
		this.network = network;
		this.serverMain = serverMain;
		this.serverArguments = serverArguments;
	}

	/**
	 * Servers on the loopback address that listen to events.
	 * @param properties more properties, as on the command line
	 * @return each is a {@link ListeningServerMain}
	 */
	public static ClusterProcesses listening(String... properties) {
		return new ClusterProcesses(ServerNetwork.loopback(), ListeningServerMain.class,
				Stream.concat(Stream.of(NO_AUTHENTICATION), Stream.of(properties)).toList());
	}

	/**
	 * Servers on the loopback address with an election timeout of their own.
	 * @param timeout how long they wait for a silent leader
	 * @return each is a {@link ServerMain}
	 */
	public static ClusterProcesses withElectionTimeout(Duration timeout) {
		return new ClusterProcesses(ServerNetwork.loopback(), ServerMain.class, List.of(timeout.toString()));
	}

	/**
	 * Three servers on the loopback address, to which a test may add further ones.
	 * @param spares how many
	 * @return each is a {@link ServerMain}
	 */
	public static ClusterProcesses withSpares(int spares) {
		ClusterProcesses cluster = new ClusterProcesses();
		cluster.spares = spares;
		return cluster;
	}

	@Override
	public void beforeEach(ExtensionContext context) {
		start(TestFolder.create(context));
	}

	/**
	 * Starts the servers, for a program that is no test.
	 * @param forThese where they keep their files
	 */
	public void start(TestFolder forThese) {
		this.folder = forThese;
		this.addresses.addAll(this.network.addresses(SERVERS + this.spares));
		list(0, 1, 2);
		IntStream.range(0, SERVERS).forEach(this::restart);
		leader();
	}

	/**
	 * Changes the server list for all that is started from now on.
	 * @param servers their numbers
	 */
	public void list(int... servers) {
		this.listed = IntStream.of(servers).mapToObj(this.addresses::get).toList();
	}

	/**
	 * The number of servers that have been started.
	 * @return including those that have ended
	 */
	public int size() {
		return this.processes.size();
	}

	/**
	 * The faults that a {@link ServerMain} causes itself.
	 * @param server its number
	 * @return the faults
	 */
	public ServerFaults faults(int server) {
		return new ServerFaults(this.folder.path(), address(server));
	}

	/**
	 * Waits until servers are available, and know each other as the only voters.
	 * @param servers their numbers
	 */
	public void awaitVoters(int... servers) {
		Set<String> voters = IntStream.of(servers).mapToObj(this::address).collect(Collectors.toSet());
		for (int server : servers) {
			awaitReply(server, (status) -> status.getStatus().equals("AVAILABLE")
					&& Set.copyOf(status.getPeersList()).equals(voters));
		}
	}

	/**
	 * Waits until the process of a server would be ready.
	 * @param server its number
	 */
	public void awaitServerOrClient(int server) {
		awaitReply(server, (status) -> status.getStatus().equals("AVAILABLE") || status.getRole().equals("CLIENT"));
	}

	/**
	 * Waits until a server answers, whatever its status.
	 * @param server its number
	 */
	public void awaitStarted(int server) {
		awaitReply(server, (status) -> true);
	}

	private void awaitReply(int server, Predicate<StatusReply> expected) {
		await("server " + server).atMost(LIMIT)
			.until(() -> reply(server), (reply) -> reply.filter(expected).isPresent());
	}

	@Override
	public void afterEach(ExtensionContext context) {
		this.folder = this.folder.forTest(context);
		stop(context.getExecutionException().isPresent());
	}

	/** Stops all clients and truncates the server logs before the next test. */
	void reset() throws IOException {
		closeClients();
		String blocked = EventLoopWatchdog.reported(this.folder.path());
		Files.deleteIfExists(this.folder.path().resolve(EventLoopWatchdog.REPORT));
		assertThat(blocked).as("event loops that were blocked").isEmpty();
		for (int server = 0; server < SERVERS; server++) {
			assertThat(process(server).isAlive()).as("server %s runs after the test", server).isTrue();
			Files.write(logFile(server), new byte[0]);
		}
	}

	/**
	 * Ends all that runs, and removes all files.
	 * @param keepLogs whether the logs are of interest
	 */
	public void stop(boolean keepLogs) {
		String blocked = EventLoopWatchdog.reported(this.folder.path());
		try {
			closeClients();
			this.probing.close();
		}
		finally {
			this.processes.forEach(OwnedProcess::kill);
			this.folder.close(keepLogs || !blocked.isEmpty());
		}
		assertThat(this.processes).noneMatch(OwnedProcess::isAlive);
		assertThat(blocked).as("event loops that were blocked").isEmpty();
	}

	/** Stops the clients that have been started so far. */
	public void closeClients() {
		this.clientProcesses.forEach(OwnedProcess::kill);
		this.clientProcesses.clear();
		this.clients.forEach(Runnable::run);
		this.clients.clear();
	}

	/**
	 * A client of its own, with a connection and a session of its own.
	 * @param name its name
	 * @return the metadata operations of the client
	 */
	public ClusterMetadataTemplate client(String name) {
		return MetadataTemplates.of(routedClient(name));
	}

	/**
	 * A client of its own, with a connection and a session of its own.
	 * @param name its name
	 * @return the client, which runs
	 */
	public RoutedClusterClient routedClient(String name) {
		NetworkConnector connector = new NetworkConnector(CLUSTER, name, TransportSettings.DEFAULT);
		RoutedClusterClient client = new RoutedClusterClient(ClientSettings.of(CLUSTER, name, this.listed), connector,
				null);
		this.clients.push(connector::close);
		this.clients.push(client::close);
		client.start();
		return client;
	}

	/**
	 * Starts a process that is a client, killed at the end of the test at the latest.
	 * @param main what it runs
	 * @param name its log is {@code <name>.log} in the test's folder
	 * @param arguments follow the servers' addresses
	 * @return the process
	 */
	public OwnedProcess startClient(Class<?> main, String name, String... arguments) {
		return startClient(List.of(), main, name, arguments);
	}

	/**
	 * Starts a process that is a client, by way of another program.
	 * @param prefix what the command line begins with
	 * @param main what it runs
	 * @param name its log is {@code <name>.log} in the test's folder
	 * @param arguments follow the servers' addresses
	 * @return the process
	 */
	public OwnedProcess startClient(List<String> prefix, Class<?> main, String name, String... arguments) {
		List<String> command = new ArrayList<>(prefix);
		command.addAll(clientCommand(main, arguments));
		return startClient(command, name);
	}

	/**
	 * Starts a client process that also has H2 and Spring's JDBC and transactions.
	 * @param main its class, whose first argument is the list of servers
	 * @param name the name of its log
	 * @param arguments further arguments
	 * @return the process
	 */
	public OwnedProcess startDatabaseClient(Class<?> main, String name, String... arguments) {
		return startClient(Jvm.withDatabase(clientCommand(main, arguments)), name);
	}

	private List<String> clientCommand(Class<?> main, String... arguments) {
		List<String> all = new ArrayList<>(List.of(addressList()));
		all.addAll(List.of(arguments));
		return Jvm.quickCommand(main, all.toArray(String[]::new));
	}

	private OwnedProcess startClient(List<String> command, String name) {
		OwnedProcess started = OwnedProcess.start(command, this.folder.path(), clientLog(name));
		this.clientProcesses.add(started);
		return started;
	}

	/**
	 * What a client process has printed.
	 * @param name its name
	 * @return the file
	 */
	public Path clientLog(String name) {
		return this.folder.path().resolve(name + ".log");
	}

	public String addressList() {
		return String.join(",", this.listed.stream().map(ServerAddress::toString).toList());
	}

	/**
	 * Waits until a server leads.
	 * @return its number
	 */
	public int leader() {
		return leaderBut(-1);
	}

	/**
	 * Waits until another server leads.
	 * @param other the server that is not meant
	 * @return the leader's number
	 */
	public int leaderBut(int other) {
		return await("a leader").atMost(LIMIT)
			.until(() -> IntStream.range(0, size()).filter((server) -> server != other).filter(this::leads).findAny(),
					(found) -> found.isPresent())
			.orElseThrow();
	}

	/**
	 * A server that does not lead now.
	 * @return its number
	 */
	public int follower() {
		return (leader() + 1) % SERVERS;
	}

	/**
	 * Asks one server directly.
	 * @param server its number
	 * @return the probe
	 */
	public ServerProbe probe(int server) {
		return this.probes.get(server);
	}

	/**
	 * A server's address.
	 * @param server its number
	 * @return host and port
	 */
	public String address(int server) {
		return this.addresses.get(server).toString();
	}

	/**
	 * A server's process.
	 * @param server its number
	 * @return the present process
	 */
	public OwnedProcess process(int server) {
		return this.processes.get(server);
	}

	/**
	 * Where a server keeps its files.
	 * @param server its number
	 * @return the folder
	 */
	public Path dataDirectory(int server) {
		return this.folder.path().resolve("server-" + server);
	}

	/**
	 * Starts a server again that was killed or stopped, with its files as they are, or
	 * starts the next spare.
	 * @param server its number
	 */
	public void restart(int server) {
		if (server == size()) {
			this.processes.add(startProcess(server));
			this.probes.add(new ServerProbe(this.probing.connect(this.addresses.get(server))));
			return;
		}
		assertThat(process(server).isAlive()).as("server %s was ended", server).isFalse();
		this.processes.set(server, startProcess(server));
	}

	/**
	 * Waits until a server has applied all that the leader has applied now.
	 * @param server its number
	 */
	public void awaitCaughtUp(int server) {
		long index = reply(leader()).map(StatusReply::getAppliedIndex).orElseThrow();
		await("server %s has applied entry %s".formatted(server, index)).atMost(LIMIT)
			.until(() -> reply(server).filter((status) -> status.getAppliedIndex() >= index).isPresent());
	}

	/**
	 * Has a server write a snapshot and waits for it.
	 * @param server its number
	 * @throws IOException if the server's log cannot be read
	 */
	public void takeSnapshot(int server) throws IOException {
		assertThat(snapshot(server)).isEqualTo(ServerMain.SNAPSHOT_TAKEN);
	}

	/**
	 * Has a server try to write a snapshot.
	 * @param server its number
	 * @return the line that it printed about it
	 * @throws IOException if the server's log cannot be read
	 */
	public String snapshot(int server) throws IOException {
		return ask(server, "snapshot");
	}

	/**
	 * Sends a request to a {@link ServerMain}.
	 * @param server its number
	 * @param request one line
	 * @return the answer, with {@code <0>} for the address of server 0, and so on
	 * @throws IOException if the server's log cannot be read
	 */
	public String ask(int server, String request) throws IOException {
		int before = answers(server).size();
		process(server).send(request);
		String answer = await("'%s' of server %s".formatted(request, server)).atMost(LIMIT)
			.until(() -> answers(server), (lines) -> lines.size() > before)
			.get(before)
			.substring(ServerMain.ANSWER.length());
		for (int each = 0; each < this.addresses.size(); each++) {
			answer = answer.replace(address(each), "<" + each + ">");
		}
		return answer;
	}

	private List<String> answers(int server) throws IOException {
		return log(server).lines().filter((line) -> line.startsWith(ServerMain.ANSWER)).toList();
	}

	/**
	 * Repeats a request until its response contains all the given parts.
	 * @param server the number of the server
	 * @param request as for {@link #ask}
	 * @param parts the expected parts
	 */
	public void awaitAnswer(int server, String request, String... parts) {
		await(String.join(" ... ", parts)).atMost(LIMIT)
			.until(() -> ask(server, request), (answer) -> Stream.of(parts).allMatch(answer::contains));
	}

	/**
	 * Kills servers.
	 * @param servers their numbers
	 */
	public void kill(int... servers) {
		IntStream.of(servers).mapToObj(this::process).parallel().forEach(OwnedProcess::kill);
	}

	/**
	 * Kills servers, and deletes their data.
	 * @param servers their numbers
	 */
	public void wipe(int... servers) {
		kill(servers);
		IntStream.of(servers).forEach((server) -> FileSystemUtils.deleteRecursively(dataDirectory(server).toFile()));
	}

	/**
	 * Kills servers that run, and starts all of them with the present list.
	 * @param servers their numbers
	 */
	public void launch(int... servers) {
		kill(IntStream.of(servers).filter((server) -> server < size()).toArray());
		IntStream.of(servers).forEach(this::restart);
	}

	/**
	 * The status that a server reports.
	 * @param server its number
	 * @return its status; empty if it does not answer
	 */
	public String status(int server) {
		return reply(server).map(StatusReply::getStatus).orElse("");
	}

	/**
	 * Waits until a server reports this status.
	 * @param server its number
	 * @param status the expected status
	 */
	public void awaitStatus(int server, String status) {
		await("server %s is %s".formatted(server, status)).atMost(LIMIT).until(() -> status(server).equals(status));
	}

	/**
	 * What a server has logged and printed so far.
	 * @param server its number
	 * @return the text
	 * @throws IOException if it cannot be read
	 */
	public String log(int server) throws IOException {
		return Files.readString(logFile(server));
	}

	/**
	 * Waits until a server has logged or printed something.
	 * @param server its number
	 * @param text what
	 */
	public void awaitLogged(int server, String text) {
		await("'%s' of server %s".formatted(text, server)).atMost(LIMIT).until(() -> log(server).contains(text));
	}

	private boolean leads(int server) {
		return reply(server).filter((status) -> status.getRole().equals("LEADER")).isPresent();
	}

	private Optional<StatusReply> reply(int server) {
		return process(server).isAlive() ? probe(server).status() : Optional.empty();
	}

	private OwnedProcess startProcess(int server) {
		List<String> command = new ArrayList<>(this.network.prefix(server));
		command.addAll(Jvm.quickCommand(this.serverMain, this.addresses.get(server).toString(), addressList(),
				dataDirectory(server).toString()));
		command.addAll(this.serverArguments);
		return OwnedProcess.start(command, this.folder.path(), logFile(server));
	}

	private Path logFile(int server) {
		return this.folder.path().resolve("server-" + server + ".log");
	}

}
