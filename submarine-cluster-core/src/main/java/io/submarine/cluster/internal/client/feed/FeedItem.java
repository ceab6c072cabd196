package io.submarine.cluster.internal.client.feed;

import java.time.Instant;

/**
 * A single change to the state of the cluster, as read from the change feed.
 * Implementations are immutable.
 */
public sealed interface FeedItem permits EntryPut, EntryDeleted, EventPublished, MemberChanged {

	/**
	 * Returns the revision, which is the position of this change in the sequence of all
	 * changes in the cluster.
	 * @return the revision, which starts at 1 and is unique for each item
	 */
	long revision();

	/**
	 * Returns the time of the change according to the Raft leader's clock. The time is
	 * intended for display. To order changes, use {@link #revision()}.
	 * @return the time, which is never earlier than the time of a change with a lower
	 * revision
	 */
	Instant time();

}
