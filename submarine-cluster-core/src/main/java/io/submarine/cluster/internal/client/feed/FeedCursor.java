package io.submarine.cluster.internal.client.feed;

import com.google.common.base.Preconditions;

/**
 * A position in the change feed. A cursor is valid on every server of the cluster and
 * remains valid after the reader restarts.
 *
 * @param history the ID of the history that the revision belongs to, or 0 if unknown
 * @param nextRevision the first revision that has not been read yet
 */
public record FeedCursor(long history, long nextRevision) {

	/**
	 * Validates the revision.
	 * @throws IllegalArgumentException if the revision is not positive
	 */
	public FeedCursor {
		Preconditions.checkArgument(nextRevision > 0, "The revision must be positive, but is %s", nextRevision);
	}

	/**
	 * Returns a cursor that starts reading at the given revision.
	 * @param revision the first revision to read, at least 1
	 * @return the cursor
	 * @throws IllegalArgumentException if the revision is not positive
	 */
	public static FeedCursor from(long revision) {
		return new FeedCursor(0, revision);
	}

	/**
	 * Returns a cursor that starts reading after the given revision.
	 * @param revision the last revision that the reader has seen, or 0 to read from the
	 * beginning
	 * @return the cursor
	 * @throws IllegalArgumentException if the revision is negative
	 */
	public static FeedCursor after(long revision) {
		return new FeedCursor(0, revision + 1);
	}

	/**
	 * Returns a cursor with the same revision as this cursor and the given history ID.
	 * @param other the history ID of the new cursor
	 * @return the new cursor
	 */
	public FeedCursor in(long other) {
		return new FeedCursor(other, this.nextRevision);
	}

}
