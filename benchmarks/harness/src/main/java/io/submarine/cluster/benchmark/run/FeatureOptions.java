package io.submarine.cluster.benchmark.run;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The command line of {@link Features}, which {@code benchmarks/README.md} explains. */
final class FeatureOptions {

	/** Further arguments for the Spring Boot applications. */
	final List<String> properties = new ArrayList<>();

	final List<Row> rows;

	final boolean main;

	List<String> systems = Stream.concat(Deployment.OURS.stream(), Deployment.PEERS.stream()).toList();

	int rounds = 6;

	/** The length of a turn. */
	long millis = 200;

	long seed = 1;

	boolean tls;

	/**
	 * How long a line may wait for the optimizing compiler. If it is zero, that compiler
	 * is off, because it would occupy the cores for minutes.
	 */
	Duration compilerLimit = Duration.ZERO;

	Optional<Path> other = Optional.empty();

	Path folder = Path.of(System.getProperty("java.io.tmpdir"), "features-" + ProcessHandle.current().pid());

	private Pattern only = Pattern.compile("");

	/**
	 * Parses the arguments.
	 * @throws IllegalArgumentException if they are invalid or select nothing
	 */
	FeatureOptions(String... arguments) {
		boolean database = List.of(arguments).contains("--database");
		this.main = database || List.of(arguments).contains("--main");
		if (this.main) {
			List.of(database ? "--systems=database,sql" : "--systems=server,client,zookeeper", "--seconds=0.5")
				.forEach(this::parse);
		}
		Stream.of(arguments).filter((argument) -> !argument.matches("--main|--database")).forEach(this::parse);
		List<Row> candidates = database ? Rows.databaseRows() : this.main ? Rows.mainRows() : Rows.all();
		this.rows = candidates.stream().filter((row) -> this.only.matcher(row.name).find()).toList();
		require(!this.rows.isEmpty(), "No row matches '%s'. The rows are %s.".formatted(this.only,
				candidates.stream().map((row) -> row.name).toList()));
		this.systems.forEach((system) -> require(Deployment.OURS.contains(system) || Deployment.PEERS.contains(system),
				"The system '%s' is neither one of %s nor one of %s.".formatted(system, Deployment.OURS,
						Deployment.PEERS)));
		require(!passes().isEmpty(),
				"The systems %s include none of %s that runs a selected row.".formatted(this.systems, Deployment.OURS));
	}

	private void parse(String argument) {
		String value = argument.substring(argument.indexOf('=') + 1);
		switch (argument) {
			case "--tls" -> this.tls = true;
			case "--optimizing" -> this.compilerLimit = Duration.ofMinutes(5);
			case String s when s.matches("--optimizing=[1-9]\\d{0,3}") ->
				this.compilerLimit = Duration.ofSeconds(Long.parseLong(value));
			case String s when s.matches("--rounds=[1-9]\\d{0,3}") -> this.rounds = Integer.parseInt(value);
			case String s when s.matches("--seconds=\\d{1,2}(\\.\\d+)?") ->
				this.millis = Math.round(1000 * Double.parseDouble(value));
			case String s when s.matches("--seed=-?\\d{1,18}") -> this.seed = Long.parseLong(value);
			case String s when s.startsWith("--only=") -> this.only = Pattern.compile(value);
			case String s when s.startsWith("--systems=") ->
				this.systems = Stream.of(value.split(",", -1)).distinct().toList();
			case String s when s.matches("--other=.+") ->
				this.other = Optional.of(SystemUnderTest.checkout(value, "application"));
			case String s when s.matches("--folder=.+") -> this.folder = Path.of(value).toAbsolutePath();
			case String s when s.startsWith("--submarine.") -> this.properties.add(argument);
			default -> throw new IllegalArgumentException(
					"The option '%s' is unknown or has an invalid value.".formatted(argument));
		}
	}

	static void require(boolean condition, String problem) {
		if (!condition) {
			throw new IllegalArgumentException(problem);
		}
	}

	boolean optimizing() {
		return this.compilerLimit.isPositive();
	}

	/** Returns the selected systems of this library that run any of the rows. */
	List<String> passes() {
		return this.systems.stream()
			.filter((system) -> Deployment.OURS.contains(system) && !rowsOf(system).isEmpty())
			.toList();
	}

	List<Row> rowsOf(String pass) {
		return this.rows.stream().filter((row) -> row.systems.contains(pass)).toList();
	}

	/** Returns the selected systems that take turns with one of this library's. */
	List<String> rivalsOf(String pass, Row row) {
		return this.systems.stream()
			.filter((system) -> row.peersOf(pass).contains(system)
					|| (Deployment.PEERS.contains(system) && row.systems.contains(system)))
			.toList();
	}

}
