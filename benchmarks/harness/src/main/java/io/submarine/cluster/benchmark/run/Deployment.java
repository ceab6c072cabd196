package io.submarine.cluster.benchmark.run;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.testing.PostgresServer;

/**
 * The processes of one system: its servers, a caller, and usually a partner that receives
 * messages and contends for locks.
 */
final class Deployment implements AutoCloseable {

	static final List<String> OURS = List.of("serializer", "server", "client", "database");

	static final List<String> PEERS = List.of("jackson", "jraft", "etcd", "zookeeper", "redis", "sql", "local");

	/** The systems that use TLS on all of their connections if it is requested. */
	static final List<String> WITH_TLS = List.of("server", "client", "zookeeper");

	static final Duration LIMIT = Duration.ofMinutes(10);

	/** The times that are added to each round trip to PostgreSQL, and to each flush. */
	static final Duration ROUND_TRIP = Duration.ofNanos(500_000);

	static final Duration FLUSH = Duration.ofMillis(1);

	private static final String PACKAGE = "io.submarine.cluster.benchmark.";

	private final List<CompletableFuture<Child>> processes = new ArrayList<>();

	private final Path folder;

	/** The servers that must remain followers, because the callers use them. */
	private final List<CompletableFuture<Child>> followers = new ArrayList<>();

	private final List<String> jvmOptions = new ArrayList<>();

	private final FeatureOptions options;

	private final Path benchmarks;

	private String leader;

	private DistantPostgres postgres;

	private DistantPostgres.Link database;

	private String system;

	private String[] arguments;

	private ProcessHandle postmaster;

	private CompletableFuture<Child> caller;

	private CompletableFuture<Child> partner;

	/**
	 * Creates a deployment without processes.
	 * @param other the checkout whose library runs this checkout's workloads. The library
	 * gets its own dependencies, which can differ from those of this checkout
	 */
	Deployment(Path folder, FeatureOptions options, Optional<Path> other) throws IOException {
		this.folder = Files.createDirectories(folder);
		this.options = options;
		this.benchmarks = other.orElse(Path.of("")).resolve("benchmarks");
		// A compiler thread that exits would take its CPU time into the process's total.
		this.jvmOptions.add("-XX:-UseDynamicNumberOfCompilerThreads");
		this.jvmOptions.add("-XX:TieredStopAtLevel=" + (options.optimizing() ? 4 : 1));
	}

	/** Returns the program that a system needs, if that program is not installed. */
	static Optional<String> missingProgram(String system) {
		return switch (system) {
			case "database", "sql" -> Optional.of("PostgreSQL").filter((name) -> !PostgresServer.isInstalled());
			case "etcd",
					"redis" ->
				Optional.of(system.equals("redis") ? "redis-server" : "etcd")
					.filter((name) -> Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
						.noneMatch((directory) -> Files.isExecutable(Path.of(directory, name))));
			default -> Optional.empty();
		};
	}

	void start(String system) throws IOException, SQLException {
		// ZooKeeper and etcd also use the ports that follow their own.
		List<String> servers = Stream.generate(() -> "127.0.0.1:" + FreePorts.nextConsecutive(3)).limit(3).toList();
		switch (system) {
			case "serializer", "jackson" ->
				this.caller = launch("application", "application.Serialization", List.of(system));
			case "server", "client" -> startServerList(system, servers);
			case "database" -> startApplications(system, startPostgres(), "--submarine.server.addr=database:benchmark");
			case "sql" -> startApplications(system, startPostgres());
			case "redis" -> startApplications(system, startRedis());
			case "local" -> this.caller = application(system, "caller");
			case "zookeeper" -> startZooKeeper(servers);
			default -> startCoordinator(system, servers);
		}
		for (CompletableFuture<Child> process : this.processes) {
			process.join();
		}
		this.leader = servers.get(2);
		settle();
	}

	/** Waits until the system accepts writes, and moves this library's Raft leader. */
	void settle() {
		for (CompletableFuture<Child> process : this.processes) {
			process.join().ask(Message.of("settle").with("leader", this.leader), LIMIT);
		}
	}

	/** Returns false if a caller that should use a follower does not. */
	boolean callsFollowers() {
		return this.followers.stream()
			.allMatch((server) -> Boolean
				.parseBoolean(server.join().ask(Message.of("serves-as-follower"), LIMIT).text("answer")));
	}

	/** The last server becomes the Raft leader, so that all runs call the same way. */
	private void startServerList(String system, List<String> servers) throws IOException {
		String list = "--submarine.server.addr=" + String.join(",", servers);
		List<String> roles = system.equals("server") ? List.of("caller", "partner", "server")
				: List.of("server", "server", "server");
		for (int i = 0; i < servers.size(); i++) {
			var _ = application(system, roles.get(i), list, "--submarine.cluster.self=" + servers.get(i));
		}
		if (system.equals("server")) {
			this.caller = this.processes.get(0);
			this.partner = this.processes.get(1);
			this.followers.addAll(List.of(this.caller, this.partner));
		}
		else {
			startApplications(system, list, "--submarine.cluster.role=client");
		}
	}

	private void startApplications(String system, String... arguments) throws IOException {
		this.system = system;
		this.arguments = arguments;
		this.caller = application(system, "caller", arguments);
		this.partner = application(system, "partner", arguments);
	}

	private CompletableFuture<Child> application(String system, String role, String... arguments) throws IOException {
		List<String> all = new ArrayList<>(List.of("--spring.profiles.active=" + system + "," + role + "-role",
				"--submarine.cluster.data-dir=" + data()));
		all.addAll(List.of(arguments));
		if (this.options.tls) {
			all.add("--submarine.cluster.security.mode=auto");
		}
		all.addAll(this.options.properties);
		return launch("application", "application.FeatureApplication", all);
	}

	private void startCoordinator(String system, List<String> servers) throws IOException {
		String all = String.join(",", servers);
		if (system.equals("jraft")) {
			for (String self : servers) {
				var _ = launch("plain-jraft", "plain.PlainServer", List.of(self, all, data()));
			}
			this.caller = launch("plain-jraft", "plain.PlainClient", List.of(all));
		}
		else {
			for (String self : servers) {
				var _ = launch("harness", "server.NativeServer", etcd(self, servers));
			}
			this.caller = launch("etcd-zookeeper", "other.EtcdClient", List.of(all));
			this.partner = launch("etcd-zookeeper", "other.EtcdClient", List.of(all));
		}
	}

	/**
	 * Gives each client the address of one follower. A client that chose the leader would
	 * save a round trip in each call, and so change all ratios by chance.
	 */
	private void startZooKeeper(List<String> servers) throws IOException {
		if (this.options.tls) {
			this.jvmOptions.addAll(ZooKeeperTls.jvmOptions(this.folder));
		}
		for (String self : servers) {
			var _ = launch("etcd-zookeeper", "other.ZooKeeperServer", List.of(self, String.join(",", servers), data()));
		}
		List<CompletableFuture<Child>> clients = new ArrayList<>();
		for (int i = 0; i < servers.size(); i++) {
			CompletableFuture<Child> server = this.processes.get(i);
			if (!leadsWhenReady(server.join())) {
				this.followers.add(server);
				clients.add(launch("etcd-zookeeper", "other.ZooKeeperClient", List.of(servers.get(i))));
			}
		}
		this.caller = clients.get(0);
		this.partner = clients.get(1);
	}

	private boolean leadsWhenReady(Child server) {
		TaskCluster.await(Duration.ofMinutes(1), () -> server.ask(Message.of("status"), LIMIT).number("applied") >= 0);
		Message status = server.ask(Message.of("status"), LIMIT);
		if (status.number("applied") < 0) {
			throw new IllegalStateException("A server has found no quorum within a minute; see " + this.folder);
		}
		return Boolean.parseBoolean(status.text("leader"));
	}

	private List<String> etcd(String self, List<String> servers) {
		UnaryOperator<String> peer = (address) -> "http://127.0.0.1:" + (URI.create("//" + address).getPort() + 1);
		return List.of("etcd", "--name=" + self, "--data-dir=" + data(), "--quota-backend-bytes=8000000000",
				"--initial-cluster=" + servers.stream()
					.map((each) -> each + "=" + peer.apply(each))
					.collect(Collectors.joining(",")),
				"--listen-client-urls=http://" + self, "--advertise-client-urls=http://" + self,
				"--listen-peer-urls=" + peer.apply(self), "--initial-advertise-peer-urls=" + peer.apply(self));
	}

	private String startRedis() throws IOException {
		String port = Integer.toString(FreePorts.next());
		String data = Files.createDirectories(Path.of(data())).toString();
		launch("harness", "server.NativeServer", List.of("redis-server", "--bind", "127.0.0.1", "--port", port, "--dir",
				data, "--save", "", "--appendonly", "yes", "--appendfsync", "always"))
			.join();
		return "--spring.data.redis.port=" + port;
	}

	private String startPostgres() throws IOException, SQLException {
		this.postgres = new DistantPostgres(ROUND_TRIP, FLUSH, false);
		this.database = this.postgres.createDatabase();
		this.postmaster = this.postgres.mainProcess();
		return "--spring.datasource.url=" + this.database.url();
	}

	/** Changes the time that is added to each flush, if the system has a database. */
	void delayFlushes(Duration delay) {
		if (this.postgres != null) {
			this.postgres.delayFlushes(delay);
		}
	}

	/** Returns instances of a system on PostgreSQL, and starts the missing ones. */
	List<Child> instances(int count) throws IOException {
		while (this.processes.size() < count) {
			application(this.system, "writer", this.arguments).join();
		}
		settle();
		return this.processes.stream().limit(count).map(CompletableFuture::join).toList();
	}

	/** Returns the work of the database so far, or zeros if the system has none. */
	Traffic traffic() {
		return (this.postgres != null) ? new Traffic(this.database.roundTrips(), this.postgres.flushes())
				: Traffic.NONE;
	}

	/** Returns the data directory for the process that is launched next. */
	private String data() {
		return this.folder.resolve("data/" + this.processes.size()).toString();
	}

	private CompletableFuture<Child> launch(String module, String main, List<String> arguments) throws IOException {
		List<String> flags = new ArrayList<>(this.jvmOptions);
		flags.add(module.equals("plain-jraft") ? "-Xmx4g" : "-Xmx1g");
		List<String> command = new SystemUnderTest(module, Path.of("benchmarks", module), main, main, flags)
			.command(PACKAGE + main, arguments, this.benchmarks.resolve(module));
		Path log = this.folder.resolve(this.processes.size() + ".log");
		CompletableFuture<Child> process = CompletableFuture.supplyAsync(() -> Child.start(command, log),
				(task) -> new Thread(task).start());
		this.processes.add(process);
		return process;
	}

	Child caller() {
		return this.caller.join();
	}

	Optional<Child> partner() {
		return Optional.ofNullable(this.partner).map(CompletableFuture::join);
	}

	Path folder() {
		return this.folder;
	}

	Usage usage() throws IOException {
		long allocated = this.processes.stream()
			.mapToLong((each) -> each.join().ask(Message.of("allocated"), LIMIT).number("bytes"))
			.sum();
		return Usage.of(roots(), allocated, this.folder);
	}

	/** Returns all processes that are still running. */
	List<ProcessHandle> handles() {
		return Usage.withDescendants(roots());
	}

	private List<ProcessHandle> roots() {
		return Stream
			.concat(this.processes.stream()
				.map(CompletableFuture::join)
				.filter(Child::isAlive)
				.flatMap((each) -> ProcessHandle.of(each.pid()).stream()), Stream.ofNullable(this.postmaster))
			.toList();
	}

	@Override
	public void close() {
		for (CompletableFuture<Child> process : this.processes) {
			// A process that has failed to start has already been killed.
			process.thenAccept(Child::close).exceptionally((failure) -> null).join();
		}
		this.processes.clear();
		if (this.postgres != null) {
			try {
				this.postgres.close();
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
			this.postgres = null;
			this.postmaster = null;
		}
		TestCluster.removeData(this.folder.resolve("data"));
	}

}
