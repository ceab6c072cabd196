package io.submarine.tutorial;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.tutorial.Comparison.Measurement;

/** Formats the results for one number of replicas as Markdown tables. */
final class Report {

	private Report() {
	}

	/** Returns a Markdown table with one row for each event. */
	static String summary(List<Comparison> comparisons) {
		return "| Event | This library | ShedLock and Spring Session JDBC |\n|---|---|---|\n" + comparisons.stream()
			.map((each) -> row(each.event().title, effects(each.library()), effects(each.alternative())))
			.collect(Collectors.joining());
	}

	private static String effects(Measurement measurement) {
		RequestCounts requests = measurement.requests();
		RunCounts runs = measurement.runs();
		String effects = Stream
			.of(unlessZero(seconds(measurement.millisUntilReady()), "ready in %s s"),
					unlessZero(seconds(requests.longestOutageMillis()), "down for %s s"),
					unlessZero(requests.failed(), "%s failed"), unlessZero(requests.logouts(), "%s logged out"),
					unlessZero(runs.missed(), "%s missed"), unlessZero(runs.repeated(), "%s repeated"),
					unlessZero(runs.rolledBackOnKilled(), "%s killed"),
					unlessZero(runs.rolledBackOnHealthy(), "%s rolled back"))
			.flatMap(Optional::stream)
			.collect(Collectors.joining(", "));
		return effects.isEmpty() ? "No effect" : Character.toUpperCase(effects.charAt(0)) + effects.substring(1);
	}

	private static Optional<String> unlessZero(long value, String format) {
		return (value != 0) ? Optional.of(format.formatted(value)) : Optional.empty();
	}

	private static long seconds(long millis) {
		return (millis + 500) / 1000;
	}

	static String details(List<Comparison> comparisons) {
		return row("Event", "Side", "Successful requests", "Failed on a ready replica",
				"Interrupted by a kill or the database", "No ready replica", "Logouts", "Longest outage (ms)",
				"Slowest request (ms)", "Until ready (ms)", "Of which after bean creation (ms)", "Missed runs",
				"Repeated runs", "Rolled back, healthy instance", "Rolled back, killed instance") + "|---".repeat(15)
				+ "|\n"
				+ comparisons.stream()
					.map((each) -> figures(each.event(), "Library", each.library())
							+ figures(each.event(), "Alternative", each.alternative()))
					.collect(Collectors.joining());
	}

	private static String figures(Event event, String side, Measurement measurement) {
		RequestCounts requests = measurement.requests();
		RunCounts runs = measurement.runs();
		return row(event.title, side, requests.succeeded(), requests.failed(), requests.interrupted(),
				requests.unrouted(), requests.logouts(), requests.longestOutageMillis(), requests.slowestMillis(),
				measurement.millisUntilReady(), measurement.millisAfterBeans(), runs.missed(), runs.repeated(),
				runs.rolledBackOnHealthy(), runs.rolledBackOnKilled());
	}

	private static String row(Object... cells) {
		return Stream.of(cells).map(String::valueOf).collect(Collectors.joining(" | ", "| ", " |\n"));
	}

}
