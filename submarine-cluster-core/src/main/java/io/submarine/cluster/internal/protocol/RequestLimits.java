package io.submarine.cluster.internal.protocol;

import java.time.Duration;

/**
 * The limits that no configuration can raise. The state machine enforces them, and a
 * caller checks them first, so that it never builds a request that exhausts its heap.
 */
public final class RequestLimits {

	/** The size of an HTTP session, and the highest setting for a value or an event. */
	public static final int VALUE_BYTES = 1 << 20;

	/** The size of a transaction, and of the entries that it reads. */
	public static final int TRANSACTION_BYTES = 8 << 20;

	/** The number of a transaction's conditions, and of the steps in each branch. */
	public static final int TRANSACTION_PARTS = 256;

	/** The number of keys in a list of keys that is not paged. */
	public static final int UNPAGED_KEYS = 10_000;

	/** The reason for rejecting a value or an event that exceeds {@link #VALUE_BYTES}. */
	public static final String VALUE_TOO_LARGE = "its size exceeds submarine.cluster.metadata.max-value-size "
			+ "(65536 bytes by default), and even the highest possible setting of " + VALUE_BYTES + " bytes";

	/**
	 * The period in which a connection may cancel {@link #CANCELLATIONS} open streams.
	 */
	public static final Duration CANCELLATION_WINDOW = Duration.ofSeconds(10);

	public static final int CANCELLATIONS = 500;

	private RequestLimits() {
	}

}
