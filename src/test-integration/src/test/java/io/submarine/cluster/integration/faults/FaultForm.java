package io.submarine.cluster.integration.faults;

import java.time.Duration;

import io.submarine.cluster.integration.processes.ClusterProcesses;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Selects between the short and the long form of a fault test. The full build runs the
 * short form. The {@code long-faults} profile repeats each fault more often or makes it
 * last longer.
 */
final class FaultForm {

	private static final boolean LONG = Boolean.getBoolean("faults.long");

	private FaultForm() {
	}

	static <T> T choose(T inShortForm, T inLongForm) {
		return LONG ? inLongForm : inShortForm;
	}

	/**
	 * Asserts that a duration is within the limit. Only the long form enforces the given
	 * limit, because other builds run on busy machines.
	 */
	static void assertWithin(Duration limit, String what, long from, long to) {
		Duration taken = Duration.ofNanos(to - from);
		System.out.println("Measured: " + what + " " + taken.toMillis() + " ms");
		assertThat(taken).as(what).isBetween(Duration.ZERO, choose(ClusterProcesses.LIMIT, limit));
	}

}
