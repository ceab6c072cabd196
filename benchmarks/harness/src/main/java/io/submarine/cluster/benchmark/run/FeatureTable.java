package io.submarine.cluster.benchmark.run;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.ToDoubleFunction;

import io.submarine.cluster.benchmark.run.Row.Api;

/**
 * Formats the results as one table, in which a missing comparison leaves its cells empty.
 */
final class FeatureTable {

	private static final String LINE = "%-19s %6s %-25s %9s %9s %9s %10s %10s %8s  %-9s %7s %7s %7s  %7s %7s  %7s";

	private FeatureTable() {
	}

	static String format(List<Row> rows, List<Result> results) {
		StringJoiner table = new StringJoiner("\n", "", "\n");
		table.add(LINE.formatted("Row", "Size", "System", "Ops/s", "p50 ms", "p99 ms", "CPU us", "Alloc KB", "Disk KB",
				"Peer", "x Speed", "x CPU", "x Alloc", "CPU 10x", "Mem 10x", "x Other"));
		for (Row row : rows) {
			List<Result> own = results.stream().filter((result) -> result.row().equals(row.name)).toList();
			own.stream()
				.sorted(Comparator.comparingInt(Result::size))
				.forEach((result) -> table.add(line(row, result, own).stripTrailing()));
		}
		return table.toString();
	}

	private static String line(Row row, Result result, List<Result> all) {
		String size = (row.sizes.size() > 1) ? Integer.toString(result.size()) : "";
		String system = (result.other() ? "other " : "") + result.system() + result.api().suffix;
		if (!result.isMeasured()) {
			return "%-19s %6s %-25s %s".formatted(row.name, size, system, result.problem());
		}
		List<Result> measured = all.stream().filter(Result::isMeasured).toList();
		List<Result> alike = measured.stream()
			.filter((each) -> each.isLike(result) && each.other() == result.other())
			.toList();
		// The cold row has a fixed rate, so only its latency can differ.
		ToDoubleFunction<Result> speed = row.cold ? (each) -> 1 / each.medianNanos() : Result::rate;
		Optional<Result> peer = row.peersOf(result.system()).isEmpty()
				? alike.stream().filter((each) -> each.size() == 0 && result.size() > 0).findAny()
				: measured.stream()
					.filter((each) -> result.api() != Api.PEER && each.size() == result.size()
							&& row.peersOf(result.system()).contains(each.system()))
					.max(Comparator.comparingDouble(speed));
		Optional<Result> tenth = alike.stream()
			.filter((each) -> each.size() > 0 && 10 * each.size() == result.size())
			.findAny();
		Optional<Result> other = measured.stream()
			.filter((each) -> each.isLike(result) && each.size() == result.size() && each.other() && !result.other())
			.findAny();
		return LINE.formatted(row.name, size, system, number(result.rate()), number(result.medianNanos() / 1e6),
				number(result.tailNanos() / 1e6), number(result.cpuNanos() / 1e3), number(result.allocated() / 1e3),
				number(result.written() / 1e3),
				peer.map((each) -> each.isLike(result) ? "size 0" : each.system()).orElse(""),
				ratio(result, peer, speed), ratio(result, peer, Result::cpuNanos),
				ratio(result, peer, Result::allocated), ratio(result, tenth, Result::cpuNanos),
				ratio(result, tenth, Result::allocated), ratio(result, other, speed));
	}

	private static String ratio(Result result, Optional<Result> base, ToDoubleFunction<Result> figure) {
		return base.filter((each) -> figure.applyAsDouble(each) > 0)
			.map((each) -> number(figure.applyAsDouble(result) / figure.applyAsDouble(each)))
			.orElse("");
	}

	private static String number(double value) {
		String format = (value >= 100 || value == 0) ? "%,.0f"
				: (value >= 10) ? "%.1f" : (value >= 0.1) ? "%.2f" : "%.4f";
		return String.format(Locale.ROOT, format, value);
	}

}
