package io.submarine.cluster.internal.integration.scheduling;

import java.time.Duration;
import java.util.Objects;

import io.submarine.cluster.ClusterStartException;
import org.jspecify.annotations.Nullable;

import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.util.StringValueResolver;

/**
 * Resolves and validates the attributes of an annotation.
 *
 * @param subject names the annotation and its method
 * @param resolver resolves placeholders
 */
record Attributes(String subject, StringValueResolver resolver) {

	String text(String value) {
		return Objects.requireNonNullElse(this.resolver.resolveStringValue(value), "");
	}

	int number(String name, int value, int min, int max) {
		if (value < min || value > max) {
			throw invalid("The attribute %s is %s, but must be from %s to %s.".formatted(name, value, min, max));
		}
		return value;
	}

	Duration duration(String name, String value, int minMillis) {
		String text = text(value);
		String problem = "The attribute %s is '%s', but must be a duration of at least %s ms, such as 10s."
			.formatted(name, text, minMillis);
		try {
			Duration duration = DurationFormatterUtils.detectAndParse(text);
			if (duration.compareTo(Duration.ofMillis(minMillis)) < 0) {
				throw invalid(problem);
			}
			return duration;
		}
		catch (IllegalArgumentException ex) {
			throw invalid(problem);
		}
	}

	@Nullable Duration timeout(String value) {
		return text(value).isEmpty() ? null : duration("timeout", value, 1);
	}

	ClusterStartException invalid(String problem) {
		return new ClusterStartException(this.subject + " is invalid. " + problem,
				"Correct the annotation or its method.");
	}

}
