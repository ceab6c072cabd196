package io.submarine.cluster.integration.faults;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;

import io.submarine.cluster.integration.faults.Fault.Trait;

/**
 * Measures how much of a run of {@link RandomDatabaseFaultsTests} has tested a deployment
 * of two instances, in which the database decides which server continues.
 */
final class TwoServerCoverage {

	/** The number of rounds in which each fault has had its intended effect. */
	private final Map<Fault, Integer> rounds = new EnumMap<>(Fault.class);

	private final long begunNanos = System.nanoTime();

	private long changedNanos = this.begunNanos;

	private long nanosWithTwo;

	private boolean hasTwo;

	void sizeChanged(boolean hasTwo) {
		long now = System.nanoTime();
		this.nanosWithTwo += this.hasTwo ? now - this.changedNanos : 0;
		this.changedNanos = now;
		this.hasTwo = hasTwo;
	}

	/** Returns the percentage of the time so far with exactly two instances. */
	long percentOfTime() {
		sizeChanged(this.hasTwo);
		return 100 * this.nanosWithTwo / (this.changedNanos - this.begunNanos);
	}

	/**
	 * Records a round with a single fault. The round counts only if a server has taken
	 * over after the injection, except for a slow link, which need not cause a takeover.
	 */
	void add(Fault fault, long takeovers) {
		if (takeovers > 0 || fault == Fault.SLOW_LINK) {
			this.rounds.merge(fault, 1, Integer::sum);
		}
	}

	/** Returns those of the given faults for two servers that no round has covered. */
	List<Fault> missing(List<Fault> faults) {
		return faults.stream()
			.filter((fault) -> fault.has(Trait.TWO_SERVERS) && !this.rounds.containsKey(fault))
			.toList();
	}

	@Override
	public String toString() {
		return "%s%% of the time with two instances, covering %s".formatted(percentOfTime(), this.rounds);
	}

}
