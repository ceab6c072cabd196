package io.submarine.cluster.benchmark.run;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** This library's speed divided by one peer's speed, as a Markdown table. */
final class PeerTable {

	private PeerTable() {
	}

	/**
	 * Formats a column for each of this library's systems that has taken turns with the
	 * peer. Each row must have only one size.
	 */
	static String format(String peer, List<Result> results) {
		List<Result> bases = results.stream().filter((each) -> each.system().equals(peer)).toList();
		List<Result> ours = results.stream()
			.filter((each) -> each.system().equals(each.pass()) && bases.stream().anyMatch(each::tookTurnsWith))
			.toList();
		List<String> columns = ours.stream().map(Result::label).distinct().toList();
		StringBuilder table = new StringBuilder(line("Divided by " + peer, columns, Function.identity()));
		table.append("|---".repeat(1 + columns.size())).append("|\n");
		for (String row : ours.stream().map(Result::row).distinct().toList()) {
			table.append(line(row, columns,
					(column) -> ours.stream()
						.filter((each) -> each.row().equals(row) && each.label().equals(column))
						.map((each) -> cell(each, bases.stream().filter(each::tookTurnsWith).findAny().orElseThrow()))
						.findAny()
						.orElse("")));
		}
		return table.toString();
	}

	private static String cell(Result result, Result base) {
		return (result.isMeasured() && base.isMeasured())
				? Ratio.of(result.rounds(Turn::rate), base.rounds(Turn::rate)).format() : "not measured";
	}

	private static String line(String title, List<String> columns, Function<String, String> cell) {
		return columns.stream()
			.map((column) -> " %19s |".formatted(cell.apply(column)))
			.collect(Collectors.joining("", "| %-20s |".formatted(title), "\n"));
	}

}
