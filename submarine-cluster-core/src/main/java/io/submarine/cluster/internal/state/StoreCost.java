package io.submarine.cluster.internal.state;

/**
 * Calculates how many bytes entries, member statuses and cached session results count
 * toward the store size limit. The cost of each one is its encoded size plus a fixed
 * overhead for the objects that hold it in memory. All servers must calculate the same
 * value, so the formula may only change together with the format level.
 */
final class StoreCost {

	/**
	 * The measured heap usage of a small entry in addition to its encoded size, in bytes.
	 */
	static final long OVERHEAD = 192;

	private StoreCost() {
	}

	static long of(long encodedBytes, long count) {
		return encodedBytes + count * OVERHEAD;
	}

}
