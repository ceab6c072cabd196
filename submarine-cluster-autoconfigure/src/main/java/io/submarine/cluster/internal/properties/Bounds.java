package io.submarine.cluster.internal.properties;

import java.time.Duration;

import io.submarine.cluster.ClusterStartException;
import org.jspecify.annotations.Nullable;

/**
 * Rejects values that can only be mistakes, such as a wrong unit, before a calculation
 * can overflow with them.
 */
final class Bounds {

	private Bounds() {
	}

	/**
	 * Fails startup unless a value is valid.
	 * @param rule completes the sentence "The property is ..., but must"
	 */
	static void check(boolean valid, String property, Object value, String rule, String action) {
		if (!valid) {
			throw new ClusterStartException(
					"%s.%s is %s, but must %s.".formatted(ClusterProperties.PREFIX, property, value, rule), action);
		}
	}

	/** The component that uses the duration checks its minimum. */
	static void atMostHours(String property, @Nullable Duration value, long hours) {
		if (value != null) {
			check(value.abs().compareTo(Duration.ofHours(hours)) <= 0, property, value.toSeconds() / 3600.0 + " hours",
					"be between 0 and " + ((hours == 1) ? "1 hour" : hours + " hours"),
					"Check the number and its unit, such as 's' for seconds or 'm' for minutes.");
		}
	}

}
