package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.testing.PostgresServer;

/**
 * Measures database mode with PostgreSQL: the cost of an idle cluster, the time to join a
 * cluster, the throughput relative to a server list, and the duration of the final
 * backup.
 */
public final class Database implements AutoCloseable {

	private static final int SERVERS = 3;

	private static final Duration LIMIT = Duration.ofMinutes(3);

	private static final List<String> PARTS = List.of("idle", "join", "throughput", "backup");

	private static final List<Cell> LOADS = List.of(new Cell("PUT", 128, 64), new Cell("READ", 128, 64));

	private final Path folder = Path.of("benchmarks/target/database-" + ProcessHandle.current().pid()).toAbsolutePath();

	private final List<Child> processes = new ArrayList<>();

	private final PostgresServer postgres;

	private final boolean smokeTest;

	private Database(PostgresServer postgres, boolean smokeTest) throws IOException {
		this.postgres = postgres;
		this.smokeTest = smokeTest;
		Files.createDirectories(this.folder);
	}

	public static void main(String[] arguments) throws IOException, SQLException {
		boolean smokeTest = false;
		List<String> parts = PARTS;
		List<String> systems = List.of("product");
		for (String argument : arguments) {
			List<String> values = List.of(argument.substring(argument.indexOf('=') + 1).split(","));
			if (argument.equals("--smoke-test")) {
				smokeTest = true;
			}
			else if (argument.startsWith("--only=") && PARTS.containsAll(values)) {
				parts = values;
			}
			else if (argument.startsWith("--systems=")) {
				systems = values;
			}
			else {
				throw new IllegalArgumentException(
						"Unknown option '%s'. See benchmarks/README.md.".formatted(argument));
			}
		}
		try (PostgresServer postgres = PostgresServer.start(); Database benchmark = new Database(postgres, smokeTest)) {
			if (parts.contains("idle") || parts.contains("join")) {
				benchmark.measureIdleClusters(systems, parts);
			}
			if (parts.contains("throughput")) {
				benchmark.compareClusters();
			}
			if (parts.contains("backup")) {
				benchmark.measureFinalBackups();
			}
		}
	}

	private void measureIdleClusters(List<String> systems, List<String> parts) throws IOException, SQLException {
		for (String system : systems) {
			Benchmark.progress("starting three servers of " + system);
			String url = this.postgres.createDatabase();
			List<Child> servers = startServers(system, databaseMode(url), addresses());
			if (parts.contains("idle")) {
				measureIdleCost(url, servers);
			}
			if (parts.contains("join")) {
				measureJoins(system, url);
			}
			this.processes.forEach(Child::close);
		}
	}

	/**
	 * Times the startup of a fourth instance. The time after the instance has registered
	 * in the database excludes most of the startup of the JVM and Spring.
	 */
	private void measureJoins(String system, String url) throws IOException, SQLException {
		double[] sinceLaunch = new double[this.smokeTest ? 1 : 7];
		double[] sinceRegistration = new double[sinceLaunch.length];
		try (Connection connection = DriverManager.getConnection(url);
				PreparedStatement query = connection
					.prepareStatement("SELECT COUNT(*) FROM submarine_instance WHERE address = ?")) {
			for (int round = 0; round < sinceLaunch.length; round++) {
				// Vary the launch time relative to the servers' polls of the database.
				TestCluster.sleep(Duration.ofMillis(2_000 + 300L * round));
				String address = address();
				query.setString(1, address);
				long launched = System.nanoTime();
				Child process = process(system);
				CompletableFuture<Message> startup = start(process, databaseMode(url), address);
				while (!startup.isDone() && count(query) == 0) {
					TestCluster.sleep(Duration.ofMillis(50));
				}
				long registered = System.nanoTime();
				startup.join();
				sinceLaunch[round] = (System.nanoTime() - launched) / 1e9;
				sinceRegistration[round] = (System.nanoTime() - registered) / 1e9;
				process.ask(Message.of("stop"), LIMIT);
				process.close();
			}
		}
		Liveness.say("joining instance", "ready %.2f s after its launch and %.2f s after its registration",
				Numbers.median(sinceLaunch), Numbers.median(sinceRegistration));
	}

	private void compareClusters() throws IOException {
		Benchmark.progress("starting three servers in database mode");
		String url = this.postgres.createDatabase();
		List<Child> servers = startServers("product", databaseMode(url), addresses());
		Contestant database = new Contestant(servers, startClient(databaseMode(url)));
		Benchmark.progress("starting three servers with a server list");
		// Database mode encrypts its traffic, so the server list must do the same.
		byte[] secret = new byte[32];
		new SecureRandom().nextBytes(secret);
		List<String> addresses = addresses();
		Message serverList = Message.of("start")
			.with("submarine.server.addr", String.join(",", addresses))
			.with("submarine.cluster.security.secret", Base64.getEncoder().encodeToString(secret));
		Contestant list = new Contestant(startServers("product", serverList, addresses), startClient(serverList));
		for (Cell load : LOADS) {
			compare(load, list, database);
		}
		this.processes.forEach(Child::close);
	}

	/**
	 * Every statement is a separate transaction, so PostgreSQL's transaction counters
	 * count the statements. They are read through another database.
	 */
	private void measureIdleCost(String url, List<Child> servers) throws SQLException {
		Duration period = Duration.ofSeconds(this.smokeTest ? 4 : 60);
		try (Connection connection = DriverManager.getConnection(this.postgres.createDatabase());
				PreparedStatement query = connection
					.prepareStatement("SELECT xact_commit + xact_rollback FROM pg_stat_database WHERE datname = ?")) {
			query.setString(1, url.substring(url.lastIndexOf('/') + 1, url.indexOf('?')));
			TestCluster.sleep(period.dividedBy(2));
			long before = count(query);
			List<Duration> used = servers.stream().map(Child::processorTime).toList();
			TestCluster.sleep(period);
			double[] percent = IntStream.range(0, SERVERS)
				.mapToDouble(
						(i) -> 100.0 * servers.get(i).processorTime().minus(used.get(i)).toNanos() / period.toNanos())
				.sorted()
				.toArray();
			Liveness.say("three idle servers", "%.2f %% of a core in total (%.2f, %.2f and %.2f)",
					Arrays.stream(percent).sum(), percent[2], percent[1], percent[0]);
			Liveness.say("three idle servers", "%.1f SQL statements per second",
					(count(query) - before) / (double) period.toSeconds());
		}
	}

	private static long count(PreparedStatement query) throws SQLException {
		try (ResultSet result = query.executeQuery()) {
			if (!result.next()) {
				throw new IllegalStateException("PostgreSQL has no statistics for the benchmark's database");
			}
			return result.getLong(1);
		}
	}

	/** Alternates the order within each pair, so that a drift favors neither cluster. */
	private void compare(Cell load, Contestant list, Contestant database) {
		Benchmark.progress("measuring " + load);
		int pairs = this.smokeTest ? 1 : 8;
		if (!this.smokeTest) {
			int warmUpMillis = load.isRead() ? 15_000 : 35_000;
			list.run(load, warmUpMillis);
			database.run(load, warmUpMillis);
		}
		List<Message> listRuns = new ArrayList<>();
		List<Message> databaseRuns = new ArrayList<>();
		for (int run = 0; run < 2 * pairs; run++) {
			if (run % 4 == 0 || run % 4 == 3) {
				listRuns.add(list.run(load, 2_500));
			}
			else {
				databaseRuns.add(database.run(load, 2_500));
			}
		}
		report(load + ", server list", listRuns);
		report(load + ", database", databaseRuns);
		double[] ratios = IntStream.range(0, pairs)
			.mapToDouble((pair) -> databaseRuns.get(pair).decimal("rate") / listRuns.get(pair).decimal("rate"))
			.sorted()
			.toArray();
		Liveness.say(load + ", ratio", "%.2f (from %.2f to %.2f in %d pairs)", Numbers.median(ratios), ratios[0],
				ratios[pairs - 1], pairs);
	}

	private static void report(String what, List<Message> runs) {
		Liveness.say(what, "%.0f ops/s, %.0f microseconds of server CPU per operation, %d failures",
				Numbers.median(runs.stream().mapToDouble((run) -> run.decimal("rate")).toArray()),
				Numbers.median(runs.stream().mapToDouble((run) -> run.decimal("cpu")).toArray()),
				runs.stream().mapToLong((run) -> run.number("failures")).sum());
	}

	/**
	 * Times the shutdown of the only instance, and the startup of a successor with an
	 * empty disk. The empty store shows how much of each time is unrelated to the data.
	 */
	private void measureFinalBackups() throws IOException {
		Child process = process("product");
		for (int megabytes : List.of(0, 1, 100)) {
			Message start = databaseMode(this.postgres.createDatabase());
			process.ask(server(start, address()), LIMIT);
			process.ask(Message.of("fill").with("megabytes", megabytes), LIMIT);
			long stopping = System.nanoTime();
			process.ask(Message.of("stop"), LIMIT);
			long stopped = System.nanoTime();
			long restored = process.ask(server(start, address()), LIMIT).number("megabytes");
			if (restored != megabytes) {
				throw new IllegalStateException(
						"The final backup of %s MB lacks the last write. See %s.".formatted(megabytes, this.folder));
			}
			Liveness.say("final backup of %s MB".formatted(megabytes), "shutdown %.2f s, startup of a successor %.2f s",
					(stopped - stopping) / 1e9, (System.nanoTime() - stopped) / 1e9);
			process.ask(Message.of("stop"), LIMIT);
		}
	}

	private List<Child> startServers(String system, Message start, List<String> addresses) throws IOException {
		List<Child> servers = new ArrayList<>();
		List<CompletableFuture<Message>> startups = new ArrayList<>();
		for (String address : addresses) {
			Child process = process(system);
			servers.add(process);
			startups.add(start(process, start, address));
		}
		startups.forEach(CompletableFuture::join);
		long deadline = System.nanoTime() + LIMIT.toNanos();
		while (servers.stream()
			.anyMatch((server) -> server.ask(Message.of("servers"), LIMIT).number("count") != SERVERS)) {
			if (System.nanoTime() - deadline > 0) {
				throw new IllegalStateException("The cluster did not grow to three servers. See " + this.folder);
			}
			TestCluster.sleep(Duration.ofMillis(100));
		}
		return servers;
	}

	private CompletableFuture<Message> start(Child process, Message start, String address) {
		return CompletableFuture.supplyAsync(() -> process.ask(server(start, address), LIMIT),
				(task) -> new Thread(task).start());
	}

	private Child startClient(Message start) throws IOException {
		Child client = process("product");
		client.ask(start.with("submarine.cluster.role", "client"), LIMIT);
		return client;
	}

	private static Message databaseMode(String url) {
		return Message.of("start")
			.with("submarine.server.addr", "database:benchmark")
			.with("spring.datasource.url", url);
	}

	private Message server(Message start, String address) {
		return start.with("submarine.cluster.self", address)
			.with("submarine.cluster.data-dir", this.folder.resolve("data").resolve(address.replace(':', '_')));
	}

	private static List<String> addresses() {
		return Stream.generate(Database::address).limit(SERVERS).toList();
	}

	private static String address() {
		return "127.0.0.1:" + FreePorts.next();
	}

	private Child process(String name) throws IOException {
		String main = "io.submarine.cluster.benchmark.product.BootInstance";
		SystemUnderTest system = new SystemUnderTest(name, SystemUnderTest.named(name, Path.of("benchmarks")).module(),
				main, main, this.smokeTest ? List.of("-XX:TieredStopAtLevel=1") : List.of());
		Child process = Child.start(system.command(main, List.of()),
				this.folder.resolve("process-%s.log".formatted(this.processes.size())));
		this.processes.add(process);
		return process;
	}

	@Override
	public void close() {
		this.processes.forEach(Child::close);
		TestCluster.removeData(this.folder.resolve("data"));
	}

	private record Contestant(List<Child> servers, Child client) {

		Message run(Cell load, int millis) {
			String pids = this.servers.stream()
				.map((server) -> Long.toString(server.pid()))
				.collect(Collectors.joining(","));
			return this.client.ask(Message.of("load")
				.with("operation", load.operation())
				.with("bytes", load.bytes())
				.with("callers", load.callers())
				.with("warm", 500)
				.with("measure", millis)
				.with("pids", pids), LIMIT);
		}

	}

}
