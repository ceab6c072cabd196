package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

import io.submarine.cluster.testing.PostgresServer;

/**
 * Compares tasks and jobs with db-scheduler and JobRunr on one PostgreSQL server in
 * alternating rounds, and prints the median of each result beside its target.
 */
public final class Tasks {

	private static final List<String> SYSTEMS = List.of("database", "server-list", "db-scheduler", "jobrunr");

	/** The order matters, because the last two scenarios leave a backlog and a crash. */
	private static final List<Scenario> SCENARIOS = List.of(
			new Scenario("throughput", "Empty tasks per second", "db-scheduler", SYSTEMS),
			new Scenario("slow-commits", "The same with 2 ms commits", "",
					List.of("database", "db-scheduler", "jobrunr")),
			new Scenario("latency", "Enqueue to start, p99 (ms)", "200", SYSTEMS),
			new Scenario("jobs", "Jobs of 50 ms (s)", "3.6", List.of("database", "server-list", "db-scheduler")),
			new Scenario("commands", "Work commands per task", "3", List.of("database")),
			new Scenario("claim", "Applying a claim (ms)", "1", List.of("database", "server-list")),
			new Scenario("more-tasks", "10 x tasks, CPU / heap", "15", List.of("database")),
			new Scenario("more-groups", "10 x groups, CPU / heap", "15", List.of("database")),
			new Scenario("more-workflows", "10 x workflows, CPU / heap", "15", List.of("database")),
			new Scenario("heap", "Heap of waiting tasks (MB)", "64", List.of("database", "server-list")),
			new Scenario("crash", "Crash to repetition (s)", "11", SYSTEMS));

	private final Path folder = Path.of("benchmarks/target/tasks-" + ProcessHandle.current().pid()).toAbsolutePath();

	private final Map<String, Integer> sizes = new HashMap<>();

	/** The results of all rounds, by the names of the scenario and the system. */
	private final Map<List<String>, List<String>> cells = new HashMap<>();

	private boolean failed;

	private List<String> systems = SYSTEMS;

	private List<Scenario> scenarios = SCENARIOS;

	private Tasks() {
	}

	public static void main(String[] arguments) throws IOException {
		Tasks benchmark = new Tasks();
		List.of(arguments).forEach(benchmark::parse);
		Files.createDirectories(benchmark.folder);
		try (PostgresServer postgres = PostgresServer.start(true)) {
			for (int round = 0; round < benchmark.sizes.getOrDefault("--rounds", 3); round++) {
				for (String system : Rounds.order(benchmark.systems, round)) {
					benchmark.measure(system, postgres.createDatabase(),
							benchmark.folder.resolve("round-" + (round + 1)));
				}
			}
		}
		benchmark.print();
		if (benchmark.failed) {
			throw new IllegalStateException("Some measurements have failed. See %s.".formatted(benchmark.folder));
		}
	}

	private void parse(String argument) {
		int equals = argument.indexOf('=');
		List<String> values = List.of(argument.substring(equals + 1).split(",", -1));
		if (argument.equals("--smoke-test")) {
			this.sizes.putAll(Map.of("--tasks", 3_000, "--jobs", 20, "--samples", 10, "--rounds", 1));
		}
		else if (argument.matches("--(tasks|jobs|samples|seconds|rounds)=[1-9][0-9]*")) {
			this.sizes.put(argument.substring(0, equals), Integer.valueOf(values.get(0)));
		}
		else if (argument.startsWith("--systems=") && SYSTEMS.containsAll(values)) {
			this.systems = values;
		}
		else if (argument.startsWith("--only=")
				&& SCENARIOS.stream().map(Scenario::name).toList().containsAll(values)) {
			this.scenarios = SCENARIOS.stream().filter((scenario) -> values.contains(scenario.name())).toList();
		}
		else {
			throw new IllegalArgumentException("Unknown option '%s'. See benchmarks/README.md.".formatted(argument));
		}
	}

	/** A failure ends only this system's turn, so that the other results are not lost. */
	private void measure(String system, String url, Path files) {
		List<String> names = this.scenarios.stream()
			.filter((scenario) -> scenario.systems().contains(system))
			.map(Scenario::name)
			.toList();
		if (names.isEmpty()) {
			return;
		}
		try (TaskCluster cluster = new TaskCluster()) {
			System.err.println("starting " + system);
			cluster.start(system, url, Files.createDirectories(files), 2, List.of());
			TaskScenarios running = new TaskScenarios(cluster, url, this.sizes);
			for (String name : names) {
				String result = running.measure(name);
				this.cells.computeIfAbsent(List.of(name, system), (absent) -> new ArrayList<>()).add(result);
				System.err.println("%s, %s: %s".formatted(system, name, result));
			}
		}
		catch (IOException | SQLException | RuntimeException ex) {
			System.err.println("%s has failed: %s".formatted(system, ex));
			this.failed = true;
		}
	}

	private void print() {
		System.out.println();
		printRow("", "Target", (system) -> system);
		for (Scenario scenario : this.scenarios) {
			printRow(scenario.title(), scenario.target(),
					(system) -> median(this.cells.getOrDefault(List.of(scenario.name(), system), List.of())));
		}
		System.out.println("\nA number in parentheses is the reduced number of tasks of a slow run.");
	}

	/** Orders results by the number with which they start. */
	private static String median(List<String> results) {
		return results.stream()
			.sorted(Comparator.comparingDouble((result) -> Double.parseDouble(result.split(" ", 2)[0])))
			.skip(results.size() / 2)
			.findFirst()
			.orElse("-");
	}

	private void printRow(String title, String target, UnaryOperator<String> cell) {
		System.out.printf("%-28s %12s", title, target);
		this.systems.forEach((system) -> System.out.printf(" %14s", cell.apply(system)));
		System.out.println();
	}

	private record Scenario(String name, String title, String target, List<String> systems) {
	}

}
