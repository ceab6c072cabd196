package io.submarine.cluster.internal.server;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.Quotas;
import io.submarine.cluster.internal.state.ClusterState;

/**
 * Warns that a quota is evicting entries. A quota can stay full for a long time, so the
 * warning is repeated at most every ten minutes. Only the thread of the state machine
 * uses this class.
 */
final class EvictionWarnings {

	private static final long INTERVAL_MILLIS = TimeUnit.MINUTES.toMillis(10);

	private final Map<Quota, Long> nextMillis = new EnumMap<>(Quota.class);

	private final Consumer<String> log;

	EvictionWarnings(Consumer<String> log) {
		this.log = log;
	}

	void applied(ClusterState before, ClusterState after) {
		for (Quota quota : Quotas.ALL) {
			if (after.evictions(quota) > before.evictions(quota)
					&& after.timeMillis() >= this.nextMillis.getOrDefault(quota, 0L)) {
				this.nextMillis.put(quota, after.timeMillis() + INTERVAL_MILLIS);
				this.log
					.accept(("The quota '%s' has reached its limit of %s bytes, so the cluster is evicting entries of the "
							+ "application that uses the most. %s Unless the cause is a flood of requests, increase %s and the heap size on every server.")
						.formatted(Quotas.label(quota), Quotas.maxBytes(quota, after.limits()), consequence(quota),
								Quotas.property(quota.name())));
			}
		}
	}

	private static String consequence(Quota quota) {
		return switch (quota) {
			case SESSIONS -> "The users of evicted sessions have to log in again.";
			case RATE_LIMITS -> "The consumption of evicted buckets is retained with less precision.";
			default -> "The visitors of evicted sessions lose their session data, such as a login in progress.";
		};
	}

}
