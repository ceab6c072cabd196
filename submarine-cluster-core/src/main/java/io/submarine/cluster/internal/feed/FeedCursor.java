package io.submarine.cluster.internal.feed;

/**
 * A position in the feed. It is valid on every server of the cluster, and after a restart
 * of the reader.
 *
 * @param dataSet the data set that the revision belongs to; 0 if it is not known
 * @param nextRevision the first revision not yet read
 */
public record FeedCursor(long dataSet, long nextRevision) {

	/**
	 * Checks the revision.
	 * @throws IllegalArgumentException if the revision is not positive
	 */
	public FeedCursor {
		if (nextRevision < 1) {
			throw new IllegalArgumentException("revision %s is not positive".formatted(nextRevision));
		}
	}

	/**
	 * Returns the position before a revision.
	 * @param revision the first revision to read, from 1
	 * @return the cursor
	 * @throws IllegalArgumentException if the revision is not positive
	 */
	public static FeedCursor from(long revision) {
		return new FeedCursor(0, revision);
	}

	/**
	 * Returns the position after a revision.
	 * @param revision the last revision known; 0 to read from the beginning
	 * @return the cursor
	 * @throws IllegalArgumentException if the revision is negative
	 */
	public static FeedCursor after(long revision) {
		return new FeedCursor(0, revision + 1);
	}

	/**
	 * Returns the position with the same revision in a data set.
	 * @param other the data set
	 * @return the cursor
	 */
	public FeedCursor in(long other) {
		return new FeedCursor(other, this.nextRevision);
	}

}
