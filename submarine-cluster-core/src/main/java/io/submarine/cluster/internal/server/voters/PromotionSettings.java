package io.submarine.cluster.internal.server.voters;

import java.time.Duration;

/**
 * The settings with which the Raft leader promotes and removes voters in database mode.
 *
 * @param voters the desired number of voters, which is reached if enough instances are
 * running
 * @param zone the machine or availability zone of this instance, or an empty string if it
 * is unknown
 * @param heartbeatTimeout how long an instance may be unresponsive before it is treated
 * as a lost voter and its locks are released
 * @param shutdownTimeout how long a graceful shutdown waits for running requests and jobs
 */
public record PromotionSettings(int voters, String zone, Duration heartbeatTimeout, Duration shutdownTimeout) {

	/**
	 * The longest time that a shutdown spends on a handover in database mode. The rest of
	 * the platform's grace period is needed for the final backup. Only the last voter may
	 * wait longer (see {@code LastVoterLimits}).
	 */
	public static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(10);

	/**
	 * Spring's default timeout for a phase of the shutdown, which is also the default
	 * grace period of Kubernetes and Amazon ECS.
	 */
	public static final Duration DEFAULT_SHUTDOWN_TIMEOUT = Duration.ofSeconds(30);

	/**
	 * The upper limit for the number of voters. Every additional voter slows down all
	 * writes.
	 */
	private static final int MAX_VOTERS = 9;

	private static final int MAX_ZONE_LENGTH = 253;

	/**
	 * Validates the settings.
	 * @throws IllegalArgumentException if a setting is invalid; the message names the
	 * setting and the allowed values
	 */
	public PromotionSettings {
		if (voters < 1 || voters > MAX_VOTERS) {
			throw new IllegalArgumentException(
					"server-count is %s, but it must be between 1 and %s".formatted(voters, MAX_VOTERS));
		}
		if (zone.length() > MAX_ZONE_LENGTH) {
			throw new IllegalArgumentException(
					"zone is %s characters long, but the maximum is %s".formatted(zone.length(), MAX_ZONE_LENGTH));
		}
	}

}
