package io.submarine.cluster.integration.faults;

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

}
