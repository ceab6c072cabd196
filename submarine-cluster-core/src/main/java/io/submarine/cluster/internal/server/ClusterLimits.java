package io.submarine.cluster.internal.server;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;

import com.google.protobuf.Descriptors.FieldDescriptor;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.Quotas;
import io.submarine.cluster.internal.state.DefaultLimits;

/**
 * Decides the limits of a cluster in both modes. Each server derives the limits that it
 * wants from its configuration and its heap, and a limit changes only as far as all
 * servers agree. One server can therefore neither take memory from the others nor
 * overload them.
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
	private static final int STORE_PER_FEED = 4;

	/**
	 * A heap may lack a fifth of the size that the limits call for, because the same
	 * options yield different sizes with other garbage collectors or on other machines.
	 */
	private static final int TOLERANCE_DIVISOR = 5;

	private ClusterLimits() {
	}

	/** Returns the size of the largest key-value store that fits into this JVM's heap. */
	public static long storeShare() {
		return storeShare(Runtime.getRuntime().maxMemory());
	}

	/** Returns the size of the largest key-value store that fits into a heap. */
	public static long storeShare(long heapBytes) {
		return heapBytes / HEAP_PER_STORE;
	}

	/**
	 * Returns the limits that a server would choose if it were alone. Every quota is set,
	 * so that it returns to its default when its property is removed.
	 * @param configured the server's properties, with 0 for a size that is not set
	 */
	public static Limits wanted(Limits configured, long storeShare) {
		long storeBytes = Math.min(DefaultLimits.limits().getMaxStoreBytes(), storeShare);
		Limits sized = Limits.newBuilder()
			.setMaxStoreBytes(storeBytes)
			.setFeedMaxBytes(storeBytes / STORE_PER_FEED)
			.mergeFrom(configured)
			.build();
		return sized.toBuilder()
			.setSessionsBytes(Quotas.maxBytes(Quota.SESSIONS, sized))
			.setAnonymousSessionsBytes(Quotas.maxBytes(Quota.ANONYMOUS_SESSIONS, sized))
			.setRateLimitsBytes(Quotas.maxBytes(Quota.RATE_LIMITS, sized))
			.setTasksBytes(Quotas.maxTaskBytes(sized))
			.build();
	}

	/**
	 * Returns whether servers have chosen the given limits, as opposed to the defaults
	 * that a cluster has until its first server runs.
	 */
	public static boolean areChosen(Limits limits) {
		return limits.getSessionsBytes() != 0;
	}

	/** Returns the first limits of a cluster, which are the lowest of all wishes. */
	public static Limits first(Limits defaults, Collection<Limits> wishes) {
		return defaults.toBuilder().mergeFrom(next(Limits.getDefaultInstance(), wishes)).build();
	}

	/**
	 * Returns the next limits of a cluster. A limit rises only if all servers want a
	 * higher one, and falls only if all want a lower one. It then moves to the nearest
	 * wish.
	 * @param wishes the limits that each server wants. A value of 0 stands for the
	 * current limit, for example if the server's release does not know that limit
	 */
	public static Limits next(Limits current, Collection<Limits> wishes) {
		List<Limits> distinct = wishes.stream()
			.map((wish) -> current.toBuilder().mergeFrom(wish).build())
			.distinct()
			.toList();
		if (distinct.size() <= 1) {
			// The first use of protobuf reflection is slow, and would delay the startup.
			return distinct.isEmpty() ? current : distinct.getFirst();
		}
		Limits.Builder next = current.toBuilder();
		for (FieldDescriptor field : Limits.getDescriptor().getFields()) {
			List<Number> values = distinct.stream()
				.map((wish) -> (Number) wish.getField(field))
				.sorted(Comparator.comparingLong(Number::longValue))
				.toList();
			long present = ((Number) current.getField(field)).longValue();
			if (values.getFirst().longValue() > present) {
				next.setField(field, values.getFirst());
			}
			else if (values.getLast().longValue() < present) {
				next.setField(field, values.getLast());
			}
		}
		return next.build();
	}

	/**
	 * Returns the size of the largest key-value store that a server accepts. A server
	 * with a configured size accepts any store, because it could otherwise not join in
	 * order to lower the limit.
	 * @param configured the server's properties, or {@code null} if it has no opinion
	 */
	public static long capacity(@Nullable Limits configured, long storeShare) {
		return (configured == null || configured.getMaxStoreBytes() != 0) ? Long.MAX_VALUE : storeShare;
	}

	/**
	 * Explains why a server must not join a cluster, or returns {@code null} if its heap
	 * is large enough.
	 * @param capacity the server's {@link #capacity}
	 * @param storeBytes the size that the cluster's key-value store can reach
	 */
	public static @Nullable String heapProblem(long capacity, long storeBytes) {
		if (capacity >= storeBytes - storeBytes / TOLERANCE_DIVISOR) {
			return null;
		}
		return ("the heap of %s MB is too small for the limits of the cluster, whose key-value store of up to %s MB "
				+ "needs a heap of %s MB. Increase the heap size (-Xmx). To lower the limits instead, set "
				+ "submarine.cluster.metadata.max-store-size=%sMB and submarine.cluster.feed.max-size=%sMB on all servers")
			.formatted((capacity * HEAP_PER_STORE) >> 20, storeBytes >> 20, (storeBytes * HEAP_PER_STORE) >> 20,
					capacity >> 20, (capacity / STORE_PER_FEED) >> 20);
	}

}
