package io.submarine.cluster.internal.state;

import java.util.Comparator;

/**
 * The log time at which the entry with the given key expires. The natural order puts the
 * earliest expiry first.
 */
record Expiry(long atMillis, String key) implements Comparable<Expiry> {

	/**
	 * The maximum time to live of an entry, which is ten years.
	 */
	static final long MAX_TTL_MILLIS = 3_653L * 24 * 3_600 * 1_000;

	/**
	 * The maximum number of entries that one expiry command deletes, so that the command
	 * does not delay other commands for long.
	 */
	static final int BATCH = 1_000;

	private static final Comparator<Expiry> ORDER = Comparator.comparingLong(Expiry::atMillis)
		.thenComparing(Expiry::key);

	@Override
	public int compareTo(Expiry other) {
		return ORDER.compare(this, other);
	}

}
