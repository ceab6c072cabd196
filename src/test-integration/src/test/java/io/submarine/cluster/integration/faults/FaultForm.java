package io.submarine.cluster.integration.faults;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

import org.springframework.boot.convert.DurationStyle;

/**
 * Selects between the short and the long form of a fault test. The full build runs the
 * short form. The {@code long-faults} profile repeats each fault more often or makes it
 * last longer.
 */
final class FaultForm {

	private static final boolean LONG = Boolean.getBoolean("faults.long");

	private static final long SHORT_FORM_SEED = 10;

	private FaultForm() {
	}

	static <T> T choose(T inShortForm, T inLongForm) {
		return LONG ? inLongForm : inShortForm;
	}

	/** Returns the seed of a random test, which is the same in every short form. */
	static long seed() {
		return Long.getLong("faults.seed", choose(SHORT_FORM_SEED, System.currentTimeMillis()));
	}

	/** Returns the time after which a random test starts no further round. */
	static Duration duration(String byDefault) {
		return DurationStyle.detectAndParse(System.getProperty("faults.duration", byDefault), ChronoUnit.SECONDS);
	}

}
