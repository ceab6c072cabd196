package io.submarine.cluster.internal.properties;

import java.time.Duration;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings for rate limits with Bucket4j. The size limit under the same prefix is part of
 * {@code ClusterProperties}, because the servers enforce it.
 *
 * @param enabled Whether to provide a Bucket4j proxy manager when Bucket4j is on the
 * class path.
 * @param timeout Maximum time for which a call to a bucket waits for the cluster.
 * @param localFallback Whether to use a bucket in the instance's memory instead of
 * failing while the cluster is unavailable. Each instance then allows the full rate, even
 * for a limit that was used up.
 */
@ConfigurationProperties("submarine.cluster.rate-limits")
public record RateLimitProperties(@DefaultValue("true") boolean enabled, @DefaultValue("2s") Duration timeout,
		@DefaultValue("false") boolean localFallback) {

	public RateLimitProperties {
		Bounds.check(timeout.toMillis() >= 10 && timeout.compareTo(Duration.ofHours(1)) <= 0, "rate-limits.timeout",
				timeout.toMillis() + " ms", "be between 10 ms and 1 hour",
				"Specify a duration with a unit, such as '2s'.");
	}

}
