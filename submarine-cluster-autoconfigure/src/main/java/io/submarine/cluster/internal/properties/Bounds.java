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

	/** The component that uses the duration checks its minimum. */
	static void atMostHours(String property, @Nullable Duration value, long hours) {
		if (value != null && value.abs().compareTo(Duration.ofHours(hours)) > 0) {
			throw new ClusterStartException(
					"%s.%s is %s hours, but must be between 0 and %s.".formatted(ClusterProperties.PREFIX, property,
							value.toSeconds() / 3600.0, (hours == 1) ? "1 hour" : hours + " hours"),
					"Check the number and its unit, such as 's' for seconds or 'm' for minutes.");
		}
	}

}
