package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

import io.submarine.cluster.ServerAddress;

/**
 * Settings of an instance: a server that finds the others under one DNS name.
 *
 * @param name the DNS name, with the port of all instances
 * @param voters how many instances vote, if there are as many
 * @param zone the machine or zone of this instance; empty if it is not known
 * @param ephemeral whether an instance that has left the name never returns with its disk
 * @param bootstrapDelay for how long all instances must have run before they begin a data
 * set
 * @param heartbeatTimeout after which silence a voter is lost, and its locks are free
 * @param stopTimeout how long a stop waits for other instances to take over
 * @param lookUp returns the addresses under the name, or none; may block
 */
public record InstanceSettings(ServerAddress name, int voters, String zone, boolean ephemeral, Duration bootstrapDelay,
		Duration heartbeatTimeout, Duration stopTimeout, Supplier<List<ServerAddress>> lookUp) {

	/** Each further voter makes all writes slower. */
	private static final int MAX_VOTERS = 9;

	private static final int MAX_ZONE_LENGTH = 253;

	private static final Duration MAX_BOOTSTRAP_DELAY = Duration.ofMinutes(10);

	/**
	 * Checks the settings.
	 * @throws IllegalArgumentException naming the setting and the rule it breaks
	 */
	public InstanceSettings {
		if (voters < 1 || voters > MAX_VOTERS) {
			throw new IllegalArgumentException("voters is %s, must be between 1 and %s".formatted(voters, MAX_VOTERS));
		}
		if (!bootstrapDelay.isZero()
				&& (bootstrapDelay.toSeconds() < 1 || bootstrapDelay.compareTo(MAX_BOOTSTRAP_DELAY) > 0)) {
			throw new IllegalArgumentException("bootstrap-delay is %s, must be 0 or between 1s and %sm, such as 40s"
				.formatted(bootstrapDelay, MAX_BOOTSTRAP_DELAY.toMinutes()));
		}
		if (zone.length() > MAX_ZONE_LENGTH) {
			throw new IllegalArgumentException(
					"zone has %s characters, at most %s".formatted(zone.length(), MAX_ZONE_LENGTH));
		}
	}

}
