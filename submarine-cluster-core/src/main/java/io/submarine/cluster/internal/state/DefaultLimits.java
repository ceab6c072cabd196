package io.submarine.cluster.internal.state;

import io.submarine.cluster.internal.protocol.Limits;

/**
 * The limits of a new cluster. Every server begins with these, whatever its properties
 * say: servers with different limits would apply the same commands differently. The
 * configured limits come through the log. For the same reason a later release must not
 * change these.
 */
public final class DefaultLimits {

	private static final Limits LIMITS = Limits.newBuilder()
		.setMaxValueBytes(64L << 10)
		.setMaxStoreBytes(256L << 20)
		.setMaxTransactionOperations(128)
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
	 * Returns the limits of a cluster before any are configured.
	 * @return values of 64 KiB, a store of 256 MiB, transactions of 128 operations, a
	 * feed of 100,000 items or 64 MiB, 100,000 leases, 1,024 results per session, a
	 * reserve of 4 MiB and 10,000 leases
	 */
	public static Limits limits() {
		return LIMITS;
	}

}
