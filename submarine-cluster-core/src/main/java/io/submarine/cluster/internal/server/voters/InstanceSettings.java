package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

import io.submarine.cluster.ServerAddress;

/**
 * The settings of an instance that uses DNS discovery to find the other instances.
 *
 * @param name the DNS name, together with the cluster port that all instances use
 * @param voters the desired number of voters, which is reached if enough instances are
 * running
 * @param zone the machine or availability zone of this instance, or an empty string if it
 * is unknown
 * @param ephemeral whether storage is ephemeral, which means that an instance that has
 * disappeared from DNS never comes back with its data
 * @param bootstrapDelay how long every instance must have been running before the
 * instances may create a new data set
 * @param heartbeatTimeout how long an instance may be unresponsive before it is treated
 * as a lost voter and its locks are released
 * @param stopTimeout how long a graceful shutdown waits for other instances to take over
 * @param lookUp resolves the DNS name and returns its addresses, or an empty list if
 * there are none; may block
 */
public record InstanceSettings(ServerAddress name, int voters, String zone, boolean ephemeral, Duration bootstrapDelay,
		Duration heartbeatTimeout, Duration stopTimeout, Supplier<List<ServerAddress>> lookUp) {

	/**
	 * The upper limit for the number of voters. Every additional voter slows down all
	 * writes.
	 */
	private static final int MAX_VOTERS = 9;

	private static final int MAX_ZONE_LENGTH = 253;

	private static final Duration MAX_BOOTSTRAP_DELAY = Duration.ofMinutes(10);

	/**
	 * Validates the settings.
	 * @throws IllegalArgumentException if a setting is invalid; the message names the
	 * setting and the allowed values
	 */
	public InstanceSettings {
		if (voters < 1 || voters > MAX_VOTERS) {
			throw new IllegalArgumentException(
					"voters is %s, but it must be between 1 and %s".formatted(voters, MAX_VOTERS));
		}
		if (!bootstrapDelay.isZero()
				&& (bootstrapDelay.toSeconds() < 1 || bootstrapDelay.compareTo(MAX_BOOTSTRAP_DELAY) > 0)) {
			throw new IllegalArgumentException(
					"bootstrap-delay is %s, but it must be either 0 or between 1s and %sm (for example, 40s)"
						.formatted(bootstrapDelay, MAX_BOOTSTRAP_DELAY.toMinutes()));
		}
		if (zone.length() > MAX_ZONE_LENGTH) {
			throw new IllegalArgumentException(
					"zone is %s characters long, but the maximum is %s".formatted(zone.length(), MAX_ZONE_LENGTH));
		}
	}

}
