package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.testing.PostgresServer;

/**
 * Measures database mode with PostgreSQL, and prints each result beside its target.
 */
public final class Database implements AutoCloseable {

	private static final Duration LIMIT = Duration.ofMinutes(20);

	private static final List<String> PARTS = List.of("idle", "writes", "leases", "watches", "load");

	private final Path folder = Path.of("benchmarks/target/database-" + ProcessHandle.current().pid()).toAbsolutePath();

	private final List<Child> processes = new ArrayList<>();

	private final PostgresServer postgres;

	/** The duration of a basic measurement. All other durations are multiples of it. */
	private final Duration period;

	private Database(PostgresServer postgres, Duration period) throws IOException {
		this.postgres = postgres;
		this.period = period;
		Files.createDirectories(this.folder);
	}

	public static void main(String[] arguments) throws IOException, SQLException {
		Duration period = Duration.ofSeconds(12);
		List<String> parts = PARTS;
		for (String argument : arguments) {
			List<String> values = List.of(argument.substring(argument.indexOf('=') + 1).split(","));
			if (argument.equals("--smoke-test")) {
				period = Duration.ofSeconds(1);
			}
			else if (argument.equals("--full")) {
				period = Duration.ofSeconds(150);
			}
			else if (argument.startsWith("--only=") && PARTS.containsAll(values)) {
				parts = values;
			}
			else {
				throw new IllegalArgumentException(
						"Unknown option '%s'. See benchmarks/README.md.".formatted(argument));
			}
		}
		try (PostgresServer postgres = PostgresServer.start(true);
				Database benchmark = new Database(postgres, period)) {
			allowFiftyInstances(postgres);
			for (String part : parts) {
				System.err.println("measuring " + part);
				benchmark.measure(part);
			}
		}
	}

	private static void allowFiftyInstances(PostgresServer postgres) throws SQLException {
		try (Connection connection = DriverManager.getConnection(postgres.createDatabase());
				Statement statement = connection.createStatement()) {
			statement.execute("ALTER SYSTEM SET max_connections = 300");
		}
		postgres.crash();
		postgres.restart();
	}

	private void measure(String part) throws IOException, SQLException {
		switch (part) {
			case "idle" -> measureIdleCost();
			case "writes" -> measureWrites();
			case "leases" -> measureSaturation();
			case "watches" -> {
				measureWatches(true, 20);
				measureWatches(false, 150);
			}
			default -> measureLoading();
		}
		close();
	}

	/** Uses two instances, so that only one of them does the housekeeping. */
	private void measureIdleCost() throws IOException, SQLException {
		String url = this.postgres.createDatabase();
		Child first = start(instances(1, url));
		Child second = start(instances(1, url));
		Duration window = this.period.multipliedBy(5).dividedBy(2);
		TestCluster.sleep(this.period);
		long wal = walBytes(url);
		Duration firstBefore = first.processorTime();
		Duration secondBefore = second.processorTime();
		TestCluster.sleep(window);
		Liveness.say("idle instance, CPU", "%.2f %% of a core for the housekeeper, %.2f %% for another (target: 2 %%)",
				100.0 * first.processorTime().minus(firstBefore).toNanos() / window.toNanos(),
				100.0 * second.processorTime().minus(secondBefore).toNanos() / window.toNanos());
		Liveness.say("idle instance, WAL", "%.0f MB per day (target: 60 MB)",
				(walBytes(url) - wal) / 2e6 * Duration.ofDays(1).toMillis() / window.toMillis());
	}

	private static long walBytes(String url) throws SQLException {
		try (Connection connection = DriverManager.getConnection(url);
				Statement statement = connection.createStatement();
				ResultSet result = statement.executeQuery("SELECT pg_current_wal_insert_lsn() - '0/0'")) {
			result.next();
			return result.getLong(1);
		}
	}

	private void measureWrites() throws IOException {
		Child process = start(instances(10, this.postgres.createDatabase()));
		process.ask(request("writes", this.period), LIMIT);
		Message result = process.ask(request("writes", this.period.multipliedBy(2)), LIMIT);
		Liveness.say("10 instances, 100 writes/s", "median %.2f ms, plain UPDATE %.2f ms, ratio %.2f (target: 2)",
				result.decimal("cluster"), result.decimal("plain"),
				result.decimal("cluster") / result.decimal("plain"));
	}

	private void measureSaturation() throws IOException {
		// By default, each of the fifty change feeds could use 1/16 of the shared heap.
		Child process = start(
				instances(50, this.postgres.createDatabase()).with("submarine.cluster.feed.max-size", "8MB"));
		Message result = process.ask(request("saturate", this.period.multipliedBy(2)), LIMIT);
		Liveness.say("50 saturated instances", "%d leases lost (target: 0), %.0f writes/s, %d failed writes",
				result.number("lost"), result.decimal("rate"), result.number("failures"));
	}

	private void measureWatches(boolean notify, int targetMillis) throws IOException {
		Child process = start(instances(2, this.postgres.createDatabase()).with("benchmark.notify", notify));
		process.ask(request("watch", this.period.dividedBy(4)), LIMIT);
		Message result = process.ask(request("watch", this.period), LIMIT);
		Liveness.say(notify ? "watch with NOTIFY" : "watch without NOTIFY",
				"p99 %.1f ms (target: %d ms), median %.1f ms, %d changes", result.decimal("tail"), targetMillis,
				result.decimal("median"), result.number("count"));
		process.close();
	}

	/** The startup with an empty store shows how much time is unrelated to the data. */
	private void measureLoading() throws IOException {
		Message start = instances(1, this.postgres.createDatabase());
		Child writer = start(start);
		double empty = startupSeconds(start, 0);
		writer.ask(Message.of("fill").with("megabytes", 64), LIMIT);
		writer.ask(Message.of("stop"), LIMIT);
		double full = startupSeconds(start, 64);
		Liveness.say("loading 64 MB", "%.2f s (target: 5 s); startup %.2f s with the data, %.2f s without",
				full - empty, full, empty);
	}

	private double startupSeconds(Message start, int megabytes) throws IOException {
		try (Child process = process()) {
			long begin = System.nanoTime();
			long loaded = process.ask(start, LIMIT).number("megabytes");
			double seconds = (System.nanoTime() - begin) / 1e9;
			if (loaded != megabytes) {
				throw new IllegalStateException("The instance has loaded %s MB instead of %s MB. See %s."
					.formatted(loaded, megabytes, this.folder));
			}
			process.ask(Message.of("stop"), LIMIT);
			return seconds;
		}
	}

	private static Message request(String verb, Duration duration) {
		return Message.of(verb).with("millis", duration.toMillis());
	}

	private Message instances(int count, String url) {
		return Message.of("start")
			.with("benchmark.instances", count)
			.with("benchmark.folder", this.folder.resolve("data"))
			.with("submarine.server.addr", "database:benchmark")
			.with("spring.datasource.url", url);
	}

	private Child start(Message start) throws IOException {
		Child process = process();
		process.ask(start, LIMIT);
		return process;
	}

	private Child process() throws IOException {
		String main = "io.submarine.cluster.benchmark.product.BootInstances";
		SystemUnderTest system = new SystemUnderTest("product", Path.of("benchmarks/product"), main, main,
				List.of("-Xmx2g"));
		Child process = Child.start(system.command(main, List.of()),
				this.folder.resolve("process-%s.log".formatted(this.processes.size())));
		this.processes.add(process);
		return process;
	}

	@Override
	public void close() {
		this.processes.forEach(Child::close);
	}

}
