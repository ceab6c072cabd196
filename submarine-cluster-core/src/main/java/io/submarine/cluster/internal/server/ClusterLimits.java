package io.submarine.cluster.internal.server;

import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.Quotas;
import io.submarine.cluster.internal.state.DefaultLimits;

/**
 * Derives the limits of a cluster from the configuration and from the size of the heap.
 */
public final class ClusterLimits {

	/**
	 * The ratio between the maximum heap size and the default size limit of the key-value
	 * store. The rest of the heap is needed for the change feed, the transient entries,
	 * the application and the garbage collector, and for loading a snapshot while the
	 * previous state is still in use.
	 */
	private static final int HEAP_PER_STORE = 4;

	/**
	 * The ratio between the size limit of the key-value store and the size limit of the
	 * change feed, as in the default limits of a new cluster.
	 */
	public static final int STORE_PER_FEED = 4;

	private ClusterLimits() {
	}

	/** Returns the size of the largest key-value store that fits into this JVM's heap. */
	public static long storeShare() {
		return Math.min(DefaultLimits.limits().getMaxStoreBytes(), Runtime.getRuntime().maxMemory() / HEAP_PER_STORE);
	}

	/** Returns the limits that this JVM would choose if it were the only server. */
	public static Limits ofThisProcess(Limits configured) {
		return derive(configured, storeShare(), storeShare() / STORE_PER_FEED);
	}

	/**
	 * Completes the configured limits with the given sizes. Every quota is set, so that
	 * it returns to its default when its property is removed.
	 */
	public static Limits derive(Limits configured, long storeBytes, long feedBytes) {
		Limits sized = Limits.newBuilder()
			.setMaxStoreBytes(storeBytes)
			.setFeedMaxBytes(feedBytes)
			.mergeFrom(configured)
			.build();
		return sized.toBuilder()
			.setSessionsBytes(Quotas.maxBytes(Quota.SESSIONS, sized))
			.setAnonymousSessionsBytes(Quotas.maxBytes(Quota.ANONYMOUS_SESSIONS, sized))
			.setRateLimitsBytes(Quotas.maxBytes(Quota.RATE_LIMITS, sized))
			.setTasksBytes(Quotas.maxTaskBytes(sized))
			.build();
	}

}
