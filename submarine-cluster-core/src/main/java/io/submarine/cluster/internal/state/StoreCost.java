package io.submarine.cluster.internal.state;

/**
 * What entries, member statuses and results of sessions count towards the limit of the
 * store: their encoded size, and a fixed amount each for the objects that hold them in
 * memory. All servers have to compute the same, so it changes only with the format level.
 */
final class StoreCost {

	/** The memory that a small entry takes beyond its encoded size, as measured. */
	static final long OVERHEAD = 192;

	private StoreCost() {
	}

	static long of(long encodedBytes, long count) {
		return encodedBytes + count * OVERHEAD;
	}

}
