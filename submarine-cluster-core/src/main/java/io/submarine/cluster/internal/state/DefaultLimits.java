package io.submarine.cluster.internal.state;

import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.RequestLimits;

/**
 * The initial limits of a new cluster. Every server starts with these limits regardless
 * of its configuration properties, because servers with different limits would apply the
 * same commands differently. The configured limits are replicated through the Raft log
 * instead. For the same reason, future releases must not change these values.
 */
public final class DefaultLimits {

	private static final Limits LIMITS = Limits.newBuilder()
		.setMaxValueBytes(64L << 10)
		.setMaxStoreBytes(256L << 20)
		.setMaxTransactionOperations(RequestLimits.TRANSACTION_PARTS)
		.setFeedMaxItems(100_000)
		.setFeedMaxBytes(64L << 20)
		.setMaxLeases(100_000)
		.setMaxSessionWindow(1_024)
		.setReserveBytes(4L << 20)
		.setReserveLeases(10_000)
		.build();

	private DefaultLimits() {
	}

	/**
	 * Returns the limits that apply until other limits are configured.
	 * @return limits of 64 KiB per value, 256 MiB for the store, 256 operations per
	 * transaction, 100,000 items or 64 MiB for the change feed, 100,000 leases, 1,024
	 * cached results per session, and a reserve of 4 MiB and 10,000 leases
	 */
	public static Limits limits() {
		return LIMITS;
	}

}
