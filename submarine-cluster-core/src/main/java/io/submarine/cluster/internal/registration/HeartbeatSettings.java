package io.submarine.cluster.internal.registration;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

/**
 * The times of a member's heartbeats.
 *
 * @param interval the time from one heartbeat to the next
 * @param timeout the time without heartbeats after which the cluster removes the member
 * @param callLimit the time limit of one attempt to register
 */
public record HeartbeatSettings(Duration interval, Duration timeout, Duration callLimit) {

	/** The settings that apply unless properties change them. */
	public static final HeartbeatSettings DEFAULT = new HeartbeatSettings(Duration.ofSeconds(3), Duration.ofSeconds(9),
			Duration.ofSeconds(5));

	private static final int USUAL_RATIO = 3;

	/** All heartbeats of an interval are sent at this number of moments. */
	private static final int MOMENTS = 30;

	/**
	 * Checks the times.
	 * @throws IllegalArgumentException with the name of the property that is out of its
	 * limits
	 */
	public HeartbeatSettings {
		if (interval.toMillis() < 1) {
			throw new IllegalArgumentException("heartbeat-interval is %s, must be at least 1 ms".formatted(interval));
		}
		if (timeout.compareTo(interval) <= 0) {
			throw new IllegalArgumentException(
					"heartbeat-timeout %s is not above heartbeat-interval %s: every member would be removed between two heartbeats"
						.formatted(timeout, interval));
		}
		if (callLimit.toMillis() < 1) {
			throw new IllegalArgumentException("the limit of a call is %s, must be at least 1 ms".formatted(callLimit));
		}
	}

	/**
	 * Returns the time from one heartbeat to the next: the interval or a little less. All
	 * processes send at the same few moments, as far as their clocks agree. So a server
	 * wakes up rarely and handles many heartbeats at once.
	 * @param wallMillis the wall clock
	 * @return nanoseconds
	 */
	public long nanosToNextHeartbeat(long wallMillis) {
		long moment = Math.max(1, this.interval.toMillis() / MOMENTS);
		long sinceMoment = Math.floorMod(wallMillis + this.interval.toMillis(), moment);
		return this.interval.minusMillis(sinceMoment).toNanos();
	}

	/**
	 * Checks for settings that are allowed but are probably a mistake.
	 * @return a warning; null if there is no reason for one
	 */
	public @Nullable String warning() {
		return (this.timeout.compareTo(this.interval.multipliedBy(USUAL_RATIO)) >= 0) ? null
				: "heartbeat-timeout %s is less than three times heartbeat-interval %s: a single lost heartbeat may remove a member"
					.formatted(this.timeout, this.interval);
	}

}
