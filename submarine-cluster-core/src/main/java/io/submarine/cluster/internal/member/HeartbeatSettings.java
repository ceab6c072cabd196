package io.submarine.cluster.internal.member;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

/**
 * The timing settings for the heartbeats and the registration of a member.
 *
 * @param interval the time between two heartbeats
 * @param timeout the time without heartbeats after which the cluster removes the member
 * @param callTimeout the timeout for a single registration request
 */
public record HeartbeatSettings(Duration interval, Duration timeout, Duration callTimeout) {

	/**
	 * The default settings, which apply unless they are overridden by configuration
	 * properties.
	 */
	public static final HeartbeatSettings DEFAULT = new HeartbeatSettings(Duration.ofSeconds(3), Duration.ofSeconds(9),
			Duration.ofSeconds(5));

	private static final int USUAL_RATIO = 3;

	/**
	 * The number of evenly spaced time slots per heartbeat interval. All instances align
	 * their heartbeats to these slots.
	 */
	private static final int SLOTS = 30;

	/**
	 * Validates the settings.
	 * @throws IllegalArgumentException if a value is out of range, with a message that
	 * names the property
	 */
	public HeartbeatSettings {
		if (interval.toMillis() < 1) {
			throw new IllegalArgumentException(("submarine.cluster.heartbeat-interval, which defaults to one third of "
					+ "submarine.cluster.heartbeat-timeout, must be at least 1 ms, but is %s")
				.formatted(interval));
		}
		if (timeout.compareTo(interval) <= 0) {
			throw new IllegalArgumentException(("submarine.cluster.heartbeat-timeout (%s) must be greater than "
					+ "submarine.cluster.heartbeat-interval (%s). Otherwise, every member would be removed "
					+ "between two heartbeats.")
				.formatted(timeout, interval));
		}
		if (callTimeout.toMillis() < 1) {
			throw new IllegalArgumentException(
					"submarine.cluster.operation-timeout must be at least 1 ms, but is %s".formatted(callTimeout));
		}
	}

	/**
	 * Returns the delay until the next heartbeat, which is the heartbeat interval or
	 * slightly less. The delay is rounded down so that all instances send their
	 * heartbeats in the same few time slots, as far as their system clocks agree. A
	 * server therefore wakes up less often and handles many heartbeats together.
	 * @param wallMillis the current system time in milliseconds
	 * @return the delay in nanoseconds
	 */
	public long nanosToNextHeartbeat(long wallMillis) {
		long slot = Math.max(1, this.interval.toMillis() / SLOTS);
		long sinceSlot = Math.floorMod(wallMillis + this.interval.toMillis(), slot);
		return this.interval.minusMillis(sinceSlot).toNanos();
	}

	/**
	 * Returns a warning if the settings are valid but are probably a mistake.
	 * @return the warning message, or {@code null} if there is nothing to warn about
	 */
	public @Nullable String warning() {
		return (this.timeout.compareTo(this.interval.multipliedBy(USUAL_RATIO)) >= 0) ? null
				: ("submarine.cluster.heartbeat-timeout (%s) is less than three times "
						+ "submarine.cluster.heartbeat-interval (%s), so a single lost heartbeat may cause a "
						+ "member to be removed. Increase the timeout or decrease the interval.")
					.formatted(this.timeout, this.interval);
	}

}
