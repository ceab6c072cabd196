package io.submarine.cluster.benchmark.run;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * The options of the command line.
 *
 * @param plan how much to measure
 * @param systems which systems
 * @param extras the measurements to take in addition to the loads
 * @param json where to write the figures for programs, if anywhere
 * @param benchmarks the folder of the benchmark modules
 * @param folder where the processes keep their data and logs
 */
record Options(Plan plan, List<String> systems, Set<Extras.Kind> extras, @Nullable Path json, Path benchmarks,
		Path folder) {

	static Options parse(String... arguments) {
		Options options = new Options(Plan.QUICK, List.of("plain", "product"), EnumSet.allOf(Extras.Kind.class), null,
				Path.of("benchmarks"), Path.of("benchmarks/target/run-" + ProcessHandle.current().pid()));
		for (String argument : arguments) {
			options = options.with(argument);
		}
		return options;
	}

	private Options with(String argument) {
		int equals = argument.indexOf('=');
		String value = argument.substring(equals + 1);
		return switch ((equals < 0) ? argument : argument.substring(0, equals)) {
			case "--quick" -> withPlan(Plan.QUICK);
			case "--full" -> withPlan(Plan.FULL);
			case "--only" -> withPlan(this.plan.only(value));
			case "--no-extras" -> withExtras(Set.of());
			case "--extras" -> withExtras(Stream.of(value.split(","))
				.map((name) -> Extras.Kind.valueOf(name.toUpperCase(Locale.ROOT)))
				.collect(Collectors.toSet()));
			case "--no-loads" -> withPlan(this.plan.only("nothing"));
			case "--systems" ->
				new Options(this.plan, List.of(value.split(",")), this.extras, this.json, this.benchmarks, this.folder);
			case "--json" ->
				new Options(this.plan, this.systems, this.extras, Path.of(value), this.benchmarks, this.folder);
			case "--home" -> new Options(this.plan, this.systems, this.extras, this.json, Path.of(value), this.folder);
			case "--folder" ->
				new Options(this.plan, this.systems, this.extras, this.json, this.benchmarks, Path.of(value));
			default ->
				throw new IllegalArgumentException("Unknown option '%s'; see benchmarks/README.md".formatted(argument));
		};
	}

	private Options withExtras(Set<Extras.Kind> other) {
		return new Options(this.plan, this.systems, other, this.json, this.benchmarks, this.folder);
	}

	private Options withPlan(Plan other) {
		return new Options(other, this.systems, this.extras, this.json, this.benchmarks, this.folder);
	}

}
