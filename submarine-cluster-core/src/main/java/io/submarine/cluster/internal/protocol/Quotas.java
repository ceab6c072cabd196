package io.submarine.cluster.internal.protocol;

import java.util.List;
import java.util.Locale;

/**
 * The sizes and properties of the quotas for transient entries.
 */
public final class Quotas {

	/**
	 * The quotas that a transient entry can have.
	 */
	public static final List<Quota> ALL = List.of(Quota.SESSIONS, Quota.ANONYMOUS_SESSIONS, Quota.RATE_LIMITS);

	private Quotas() {
	}

	/**
	 * Returns the size of a quota in bytes. If the limits do not specify it, the size is
	 * a fraction of the store size limit. The state machine depends on these fractions,
	 * so they may only change together with the format level.
	 */
	public static long maxBytes(Quota quota, Limits limits) {
		long configured = switch (quota) {
			case SESSIONS -> limits.getSessionsBytes();
			case ANONYMOUS_SESSIONS -> limits.getAnonymousSessionsBytes();
			case RATE_LIMITS -> limits.getRateLimitsBytes();
			case NO_QUOTA, UNRECOGNIZED -> throw new IllegalArgumentException(quota + " is not a quota");
		};
		return (configured != 0) ? configured
				: Math.max(1, limits.getMaxStoreBytes() / ((quota == Quota.RATE_LIMITS) ? 8 : 2));
	}

	/**
	 * Returns the size of the quota for tasks, whose default is a fraction too.
	 */
	public static long maxTaskBytes(Limits limits) {
		return (limits.getTasksBytes() != 0) ? limits.getTasksBytes() : limits.getMaxStoreBytes() / 4;
	}

	/**
	 * Returns the name under which the console and the meters show a quota.
	 */
	public static String label(Quota quota) {
		return quota.name().toLowerCase(Locale.ROOT).replace('_', '-');
	}

	/**
	 * Returns the property that configures the quota with the given name, or the name
	 * itself if only a newer release knows that quota.
	 */
	public static String property(String name) {
		return switch (name) {
			case "SESSIONS" -> "submarine.cluster.sessions.max-size";
			case "ANONYMOUS_SESSIONS" -> "submarine.cluster.sessions.anonymous-max-size";
			case "RATE_LIMITS" -> "submarine.cluster.rate-limits.max-size";
			default -> name;
		};
	}

}
