package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

import io.submarine.cluster.benchmark.run.DistantPostgres.Executions;
import io.submarine.cluster.benchmark.run.TransactionSystem.Measurement;

/**
 * Compares a database transaction that enqueues one task with db-scheduler, on three
 * instances and a distant PostgreSQL server. All systems stay up and take turns.
 */
public final class Transactions implements AutoCloseable {

	private static final List<String> SYSTEMS = List.of("database", "server-list", TransactionSystem.PEER,
			TransactionSystem.INSERT);

	private static final int STATEMENTS_SHOWN = 12;

	private final Path folder = Path.of("benchmarks/target/transactions-" + ProcessHandle.current().pid())
		.toAbsolutePath();

	private final List<TransactionSystem> systems = new ArrayList<>();

	private List<String> names = List.of("database", TransactionSystem.PEER, TransactionSystem.INSERT);

	private List<Integer> callers = List.of(1, 48);

	private Duration roundTrip = Duration.ofNanos(500_000);

	private Duration flush = Duration.ofMillis(1);

	private Duration warmUp = Duration.ofSeconds(10);

	private Duration length = Duration.ofSeconds(5);

	private int rounds = 6;

	private boolean optimizing;

	private boolean statements;

	private Transactions() {
	}

	public static void main(String[] arguments) throws IOException, SQLException {
		Transactions benchmark = new Transactions();
		List.of(arguments).forEach(benchmark::parse);
		Files.createDirectories(benchmark.folder);
		System.err.println("logs are in " + benchmark.folder);
		try (DistantPostgres postgres = new DistantPostgres(benchmark.roundTrip, benchmark.flush, benchmark.statements);
				benchmark) {
			benchmark.run(postgres);
		}
	}

	private void parse(String argument) {
		String value = argument.substring(argument.indexOf('=') + 1);
		List<String> values = List.of(value.split(",", -1));
		switch (argument) {
			case "--quick" -> List.of("--warm-up=4", "--rounds=3", "--seconds=2").forEach(this::parse);
			case "--optimizing" -> this.optimizing = true;
			case "--statements" -> this.statements = true;
			case String s when s.matches("--round-trip=\\d{1,3}(\\.\\d+)?") -> this.roundTrip = millis(value);
			case String s when s.matches("--flush=\\d{1,3}(\\.\\d+)?") -> this.flush = millis(value);
			case String s when s.matches("--warm-up=[1-9]\\d{0,3}") -> this.warmUp = seconds(value);
			case String s when s.matches("--seconds=[1-9]\\d{0,3}") -> this.length = seconds(value);
			case String s when s.matches("--rounds=[1-9]\\d{0,3}") -> this.rounds = Integer.parseInt(value);
			case String s when s.matches("--callers=[1-9]\\d{0,2}(,[1-9]\\d{0,2})*") ->
				this.callers = values.stream().map(Integer::valueOf).toList();
			case String s when s.startsWith("--systems=") && SYSTEMS.containsAll(values) ->
				this.names = values.stream().distinct().toList();
			default -> throw new IllegalArgumentException(
					"Unknown option or invalid value '%s'. See benchmarks/README.md.".formatted(argument));
		}
	}

	private static Duration millis(String value) {
		return Duration.ofNanos(Math.round(1e6 * Double.parseDouble(value)));
	}

	private static Duration seconds(String value) {
		return Duration.ofSeconds(Long.parseLong(value));
	}

	private void run(DistantPostgres postgres) throws IOException, SQLException {
		int maxCallers = Collections.max(this.callers);
		for (String name : this.names) {
			System.err.println("starting " + name);
			TransactionSystem system = new TransactionSystem(name, postgres, this.folder);
			this.systems.add(system);
			system.start(maxCallers, this.optimizing);
		}
		for (TransactionSystem system : this.systems) {
			measure(system, "warm-up", Math.max(maxCallers, TransactionSystem.INSTANCES), this.warmUp, 0);
		}
		System.out.println("\n" + postgres.describe());
		for (int count : this.callers) {
			compare(postgres, count);
		}
	}

	private void compare(DistantPostgres postgres, int count) throws IOException, SQLException {
		if (this.statements) {
			postgres.forgetStatements();
		}
		TransactionTable table = new TransactionTable();
		for (int round = 0; round < this.rounds; round++) {
			for (TransactionSystem system : Rounds.order(this.systems, round)) {
				table.add(system.name(), measure(system, "round " + (round + 1), count, this.length, round));
			}
		}
		System.out.println("\n" + table.render(count + ((count == 1) ? " caller" : " callers")) + "\n");
		if (this.statements) {
			for (TransactionSystem system : this.systems) {
				printStatements(system, table.transactions(system.name()));
			}
		}
	}

	private static Measurement measure(TransactionSystem system, String title, int count, Duration length, int turn)
			throws IOException, SQLException {
		System.err.print("%s x%s, %s: ".formatted(system.name(), count, title));
		Measurement measurement = system.measure(count, length, turn);
		System.err.printf(Locale.ROOT, "%.0f transactions per second, drained in %.0f ms%n",
				measurement.round().commitsPerSecond(), measurement.round().drainMillis());
		return measurement;
	}

	private static void printStatements(TransactionSystem system, long transactions) throws SQLException {
		System.out.printf("%8s %8s %8s  Statements of %s, per transaction%n", "Calls", "Rows", "Time us",
				system.name());
		for (Executions each : system.database().statements().stream().limit(STATEMENTS_SHOWN).toList()) {
			System.out.printf(Locale.ROOT, "%8.3f %8.3f %8.1f  %s%n", (double) each.calls() / transactions,
					(double) each.rows() / transactions, 1e3 * each.millis() / transactions, each.sql());
		}
		System.out.println();
	}

	@Override
	public void close() {
		this.systems.forEach(TransactionSystem::close);
	}

}
