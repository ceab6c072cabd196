package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.database.DatabaseSettings;
import io.submarine.cluster.internal.database.RegistryPoller;
import org.jspecify.annotations.Nullable;

/**
 * The settings of an instance that finds the other instances through DNS or a database.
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
 * @param database the poller of the database in database mode, or {@code null} with DNS
 * discovery
 */
public record InstanceSettings(ServerAddress name, int voters, String zone, boolean ephemeral, Duration bootstrapDelay,
		Duration heartbeatTimeout, Duration stopTimeout, Supplier<List<ServerAddress>> lookUp,
		@Nullable RegistryPoller database) {

	/**
	 * The longest time that a shutdown spends on a handover in database mode. The rest of
	 * the platform's grace period is needed for the final backup.
	 */
	private static final Duration MAX_HANDOVER = Duration.ofSeconds(10);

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
					"server-count is %s, but it must be between 1 and %s".formatted(voters, MAX_VOTERS));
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

	/**
	 * Creates the settings for DNS discovery.
	 */
	public InstanceSettings(ServerAddress name, int voters, String zone, boolean ephemeral, Duration bootstrapDelay,
			Duration heartbeatTimeout, Duration stopTimeout, Supplier<List<ServerAddress>> lookUp) {
		this(name, voters, zone, ephemeral, bootstrapDelay, heartbeatTimeout, stopTimeout, lookUp, null);
	}

	/**
	 * Returns whether a database arbitrates and holds backups of the data.
	 */
	public boolean hasDatabase() {
		return this.database != null;
	}

	/**
	 * Creates the settings for database mode. The server starts and stops the poller.
	 */
	public static InstanceSettings ofDatabase(RegistryPoller database, int voters, String zone,
			Duration heartbeatTimeout) {
		return new InstanceSettings(DatabaseSettings.NAME, voters, zone, true, Duration.ZERO, heartbeatTimeout,
				MAX_HANDOVER, database::addresses, database);
	}

}
