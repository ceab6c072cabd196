package io.submarine.cluster.internal.database;

import java.util.Comparator;
import java.util.Locale;

/**
 * The position of a log entry, which shows how recent a Raft log or a backup is.
 * Positions are ordered by data set, and then by term and index as in a Raft election.
 */
public record LogPosition(long dataSet, long term, long index) implements Comparable<LogPosition> {

	/**
	 * The position of an empty log or a missing backup, which precedes all others.
	 */
	public static final LogPosition NONE = new LogPosition(0, 0, 0);

	private static final Comparator<LogPosition> ORDER = Comparator.comparingLong(LogPosition::dataSet)
		.thenComparingLong(LogPosition::term)
		.thenComparingLong(LogPosition::index);

	private static final int DIGITS = 19;

	/**
	 * Parses the result of {@link #toString}.
	 * @throws IllegalArgumentException if the text is not a log position
	 */
	public static LogPosition parse(String text) {
		if (text.length() != 3 * DIGITS) {
			throw new IllegalArgumentException("'%s' is not a log position".formatted(text));
		}
		return new LogPosition(Long.parseLong(text.substring(0, DIGITS)),
				Long.parseLong(text.substring(DIGITS, 2 * DIGITS)), Long.parseLong(text.substring(2 * DIGITS)));
	}

	public boolean exists() {
		return !equals(NONE);
	}

	public boolean isAfter(LogPosition other) {
		return compareTo(other) > 0;
	}

	/**
	 * Returns the following position in the same term.
	 */
	public LogPosition next() {
		return new LogPosition(this.dataSet, this.term, this.index + 1);
	}

	@Override
	public int compareTo(LogPosition other) {
		return ORDER.compare(this, other);
	}

	/**
	 * Returns 57 digits, which sort in the order of the positions in every collation.
	 */
	@Override
	public String toString() {
		return String.format(Locale.ROOT, "%019d%019d%019d", this.dataSet, this.term, this.index);
	}

}
