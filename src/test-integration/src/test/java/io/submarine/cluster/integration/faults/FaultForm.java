package io.submarine.cluster.integration.faults;

import java.time.Duration;

import io.submarine.cluster.integration.processes.ClusterProcesses;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The full build runs a short form of a fault. The profile {@code long-faults} repeats it
 * more often, or lets it last longer.
 */
final class FaultForm {

	private static final boolean LONG = Boolean.getBoolean("faults.long");

	private FaultForm() {
	}

	static <T> T choose(T inShortForm, T inLongForm) {
		return LONG ? inLongForm : inShortForm;
	}

	/** Checks a time in the long form only: other builds run on busy machines. */
	static void assertWithin(Duration limit, String what, long from, long to) {
		Duration taken = Duration.ofNanos(to - from);
		System.out.println("Measured: " + what + " " + taken.toMillis() + " ms");
		assertThat(taken).as(what).isBetween(Duration.ZERO, choose(ClusterProcesses.LIMIT, limit));
	}

}
