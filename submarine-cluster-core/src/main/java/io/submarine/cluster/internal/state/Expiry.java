package io.submarine.cluster.internal.state;

import java.util.Comparator;

/** The time at which an entry expires, by the time of the log. The earliest is first. */
record Expiry(long atMillis, String key) implements Comparable<Expiry> {

	/** Ten years. */
	static final long MAX_TTL_MILLIS = 3_653L * 24 * 3_600 * 1_000;

	/** The number of entries that one command deletes: it must not delay others. */
	static final int BATCH = 1_000;

	private static final Comparator<Expiry> ORDER = Comparator.comparingLong(Expiry::atMillis)
		.thenComparing(Expiry::key);

	@Override
	public int compareTo(Expiry other) {
		return ORDER.compare(this, other);
	}

}
