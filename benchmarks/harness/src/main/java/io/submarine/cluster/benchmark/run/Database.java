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
 * Measures database mode with PostgreSQL: the SQL statements of an idle cluster, the
 * throughput relative to a server list, and the duration of the final backup.
 */
public final class Database implements AutoCloseable {

	private static final int SERVERS = 3;

	private static final Duration LIMIT = Duration.ofMinutes(3);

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
		boolean smokeTest = List.of(arguments).equals(List.of("--smoke-test"));
		if (arguments.length > 0 && !smokeTest) {
			throw new IllegalArgumentException(
					"Unknown options %s. The only option is --smoke-test.".formatted(List.of(arguments)));
		}
		try (PostgresServer postgres = PostgresServer.start(); Database benchmark = new Database(postgres, smokeTest)) {
			benchmark.compareClusters();
			benchmark.measureFinalBackups();
		}
	}

	private void compareClusters() throws IOException, SQLException {
		Benchmark.progress("starting three servers in database mode");
		String url = this.postgres.createDatabase();
		List<Child> servers = startServers(databaseMode(url), addresses());
		countStatements(url);
		Contestant database = new Contestant(servers, startClient(databaseMode(url)));
		Benchmark.progress("starting three servers with a server list");
		// Database mode encrypts its traffic, so the server list must do the same.
		byte[] secret = new byte[32];
		new SecureRandom().nextBytes(secret);
		List<String> addresses = addresses();
		Message serverList = Message.of("start")
			.with("submarine.server.addr", String.join(",", addresses))
			.with("submarine.cluster.security.secret", Base64.getEncoder().encodeToString(secret));
		Contestant list = new Contestant(startServers(serverList, addresses), startClient(serverList));
		for (Cell load : LOADS) {
			compare(load, list, database);
		}
		this.processes.forEach(Child::close);
	}

	/**
	 * Every statement is a separate transaction, so PostgreSQL's transaction counters
	 * count the statements. They are read through another database.
	 */
	private void countStatements(String url) throws SQLException {
		Duration period = Duration.ofSeconds(this.smokeTest ? 4 : 20);
		try (Connection connection = DriverManager.getConnection(this.postgres.createDatabase());
				PreparedStatement query = connection
					.prepareStatement("SELECT xact_commit + xact_rollback FROM pg_stat_database WHERE datname = ?")) {
			query.setString(1, url.substring(url.lastIndexOf('/') + 1, url.indexOf('?')));
			TestCluster.sleep(period.dividedBy(2));
			long before = count(query);
			TestCluster.sleep(period);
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
		Child process = process();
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

	private List<Child> startServers(Message start, List<String> addresses) throws IOException {
		List<Child> servers = new ArrayList<>();
		List<CompletableFuture<Message>> startups = new ArrayList<>();
		for (String address : addresses) {
			Child process = process();
			servers.add(process);
			startups.add(CompletableFuture.supplyAsync(() -> process.ask(server(start, address), LIMIT),
					(task) -> new Thread(task).start()));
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

	private Child startClient(Message start) throws IOException {
		Child client = process();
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

	private Child process() throws IOException {
		String main = "io.submarine.cluster.benchmark.product.BootInstance";
		SystemUnderTest system = new SystemUnderTest("product", Path.of("benchmarks/product"), main, main,
				this.smokeTest ? List.of("-XX:TieredStopAtLevel=1") : List.of());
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
