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

	private static final String LINE = "%-19s %6s %-25s %9s %9s %9s %10s %10s %8s %6s %7s %6s %6s  %-9s %22s %7s %7s  %7s %7s  %20s";

	private FeatureTable() {
	}

	static String format(List<Row> rows, List<Result> results) {
		StringJoiner table = new StringJoiner("\n", "", "\n");
		table.add(LINE.formatted("Row", "Size", "System", "Ops/s", "p50 ms", "p99 ms", "CPU us", "Alloc KB", "Disk KB",
				"Trips", "Commits", "JIT %", "Idle %", "Peer", "x Speed", "x CPU", "x Alloc", "CPU 10x", "Mem 10x",
				"x Other"));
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
		if (!result.isMeasured()) {
			return "%-19s %6s %-25s %s".formatted(row.name, size, result.label(), result.problem());
		}
		List<Result> measured = all.stream().filter(Result::isMeasured).toList();
		List<Result> alike = measured.stream()
			.filter((each) -> each.isLike(result) && each.other() == result.other())
			.toList();
		List<Result> rivals = measured.stream().filter(result::tookTurnsWith).toList();
		// The cold row has a fixed rate, so only its latency can differ.
		ToDoubleFunction<Turn> speed = row.cold ? (turn) -> 1 / turn.medianNanos() : Turn::rate;
		Optional<Result> peer = row.peersOf(result.pass()).isEmpty()
				? alike.stream().filter((each) -> each.size() == 0 && result.size() > 0).findAny()
				: rivals.stream()
					.filter((each) -> result.api() != Api.PEER && row.peersOf(result.pass()).contains(each.system()))
					.max(Comparator.comparingDouble((each) -> median(each, speed)));
		Optional<Result> tenth = alike.stream()
			.filter((each) -> each.size() > 0 && 10 * each.size() == result.size())
			.findAny();
		Optional<Result> other = rivals.stream()
			.filter((each) -> each.isLike(result) && each.other() && !result.other())
			.findAny();
		ToDoubleFunction<Result> cpu = (each) -> each.perCall((turn) -> turn.used().cpuNanos());
		ToDoubleFunction<Result> allocated = (each) -> each.perCall((turn) -> turn.used().allocated());
		return LINE.formatted(row.name, size, result.label(), number(result.perSecond(Turn::calls)),
				number(median(result, Turn::medianNanos) / 1e6), number(median(result, Turn::tailNanos) / 1e6),
				number(cpu.applyAsDouble(result) / 1e3), number(allocated.applyAsDouble(result) / 1e3),
				number(result.perCall((turn) -> turn.used().written()) / 1e3), perCall(result, Traffic::roundTrips),
				perCall(result, Traffic::flushes), percentOfCore(result, (turn) -> turn.used().compilerNanos()),
				percentOfCore(result, Turn::idleNanos),
				peer.map((each) -> each.isLike(result) ? "size 0" : each.system()).orElse(""),
				speedRatio(result, peer, speed), ratio(result, peer, cpu), ratio(result, peer, allocated),
				ratio(result, tenth, cpu), ratio(result, tenth, allocated), speedRatio(result, other, speed));
	}

	/** Two sizes do not take turns, so their ratio has no spread. */
	private static String speedRatio(Result result, Optional<Result> base, ToDoubleFunction<Turn> speed) {
		return base.filter(result::tookTurnsWith)
			.map((each) -> Ratio.of(result.rounds(speed), each.rounds(speed)).format())
			.orElseGet(() -> ratio(result, base, (each) -> median(each, speed)));
	}

	private static String ratio(Result result, Optional<Result> base, ToDoubleFunction<Result> figure) {
		return base.filter((each) -> figure.applyAsDouble(each) > 0)
			.map((each) -> number(figure.applyAsDouble(result) / figure.applyAsDouble(each)))
			.orElse("");
	}

	private static double median(Result result, ToDoubleFunction<Turn> figure) {
		return Numbers.median(result.rounds(figure));
	}

	private static String perCall(Result result, ToDoubleFunction<Traffic> count) {
		boolean counted = result.turns().stream().anyMatch((turn) -> !turn.traffic().equals(Traffic.NONE));
		return counted
				? String.format(Locale.ROOT, "%.2f", result.perCall((turn) -> count.applyAsDouble(turn.traffic())))
				: "";
	}

	private static long percentOfCore(Result result, ToDoubleFunction<Turn> nanos) {
		return Math.round(result.perSecond(nanos) / 1e7);
	}

	private static String number(double value) {
		String format = (value >= 100 || value == 0) ? "%,.0f"
				: (value >= 10) ? "%.1f" : (value >= 0.1) ? "%.2f" : "%.4f";
		return String.format(Locale.ROOT, format, value);
	}

}
