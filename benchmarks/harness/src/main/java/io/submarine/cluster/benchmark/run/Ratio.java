package io.submarine.cluster.benchmark.run;

import java.util.Locale;
import java.util.stream.IntStream;

/**
 * The ratio between two systems that have taken turns, with its spread over the rounds.
 */
record Ratio(double median, double lowest, double highest) {

	/** Divides the figures of the same round, so that the machine's drift cancels out. */
	static Ratio of(double[] own, double[] base) {
		if (own.length == 0 || own.length != base.length) {
			throw new IllegalArgumentException(
					"Cannot compare %s rounds with %s rounds".formatted(own.length, base.length));
		}
		double[] ratios = IntStream.range(0, own.length).mapToDouble((i) -> own[i] / base[i]).sorted().toArray();
		return new Ratio(Numbers.median(ratios), ratios[0], ratios[ratios.length - 1]);
	}

	String format() {
		return String.format(Locale.ROOT, (this.median >= 0.1) ? "%.2f (%.2f to %.2f)" : "%.3f (%.3f to %.3f)",
				this.median, this.lowest, this.highest);
	}

}
