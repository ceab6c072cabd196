package io.submarine.cluster.benchmark.run;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

import io.submarine.cluster.benchmark.client.LatencyHistogram;
import io.submarine.cluster.benchmark.run.TransactionSystem.Costs;
import io.submarine.cluster.benchmark.run.TransactionSystem.Measurement;

/** The rounds of all systems with one number of callers, as a Markdown table. */
final class TransactionTable {

	private final Map<String, List<Measurement>> systems = new LinkedHashMap<>();

	private final List<String> lines = new ArrayList<>();

	void add(String system, Measurement measurement) {
		this.systems.computeIfAbsent(system, (name) -> new ArrayList<>()).add(measurement);
	}

	long transactions(String system) {
		return this.systems.get(system).stream().mapToLong((each) -> each.round().count()).sum();
	}

	String render(String title) {
		this.lines.clear();
		row(title, (system) -> system);
		this.lines.add("|---".repeat(1 + this.systems.size()) + "|");
		row("Transactions per second", (system) -> median(system, TransactionRound::commitsPerSecond));
		row("Divided by the peer's", (system) -> ratio(system, TransactionRound::commitsPerSecond));
		row("Transaction, p50 and p99 (ms)", (system) -> percentiles(system, TransactionRound::addDurationsTo));
		taskRow("Tasks run per second", (system) -> median(system, TransactionRound::runsPerSecond));
		taskRow("Divided by the peer's", (system) -> ratio(system, TransactionRound::runsPerSecond));
		taskRow("Commit to start, p50 and p99 (ms)",
				(system) -> percentiles(system, TransactionRound::addStartDelaysTo));
		taskRow("Backlog after the last commit", (system) -> median(system, TransactionRound::backlog));
		taskRow("Time to drain it (ms)", (system) -> median(system, TransactionRound::drainMillis));
		row("Round trips per transaction", (system) -> decimal(2, each(system, Costs::roundTrips)));
		row("Flushes per transaction", (system) -> decimal(2, each(system, Costs::flushes)));
		row("CPU of the instances (us)", (system) -> decimal(0, each(system, Costs::instanceNanos) / 1e3));
		row("CPU of PostgreSQL (us)", (system) -> decimal(0, each(system, Costs::databaseNanos) / 1e3));
		row("CPU of the proxy (us)", (system) -> decimal(0, each(system, Costs::proxyNanos) / 1e3));
		return String.join("\n", this.lines);
	}

	private void row(String title, Function<String, String> cell) {
		StringBuilder line = new StringBuilder("| %-33s |".formatted(title));
		this.systems.keySet().forEach((system) -> line.append(" %19s |".formatted(cell.apply(system))));
		this.lines.add(line.toString());
	}

	private void taskRow(String title, Function<String, String> cell) {
		row(title, (system) -> system.equals(TransactionSystem.INSERT) ? "" : cell.apply(system));
	}

	private double[] rounds(String system, ToDoubleFunction<TransactionRound> figure) {
		return this.systems.get(system).stream().map(Measurement::round).mapToDouble(figure).toArray();
	}

	private String median(String system, ToDoubleFunction<TransactionRound> figure) {
		return decimal(0, Numbers.median(rounds(system, figure)));
	}

	private String ratio(String system, ToDoubleFunction<TransactionRound> figure) {
		if (system.equals(TransactionSystem.PEER) || !this.systems.containsKey(TransactionSystem.PEER)) {
			return "";
		}
		return Ratio.of(rounds(system, figure), rounds(TransactionSystem.PEER, figure)).format();
	}

	private String percentiles(String system, BiConsumer<TransactionRound, LatencyHistogram> times) {
		LatencyHistogram histogram = new LatencyHistogram();
		this.systems.get(system).forEach((each) -> times.accept(each.round(), histogram));
		return String.format(Locale.ROOT, "%.1f, %.1f", histogram.percentile(0.5) / 1e6,
				histogram.percentile(0.99) / 1e6);
	}

	private double each(String system, ToLongFunction<Costs> cost) {
		return (double) this.systems.get(system).stream().map(Measurement::costs).mapToLong(cost).sum()
				/ transactions(system);
	}

	private static String decimal(int digits, double value) {
		return String.format(Locale.ROOT, "%." + digits + "f", value);
	}

}
