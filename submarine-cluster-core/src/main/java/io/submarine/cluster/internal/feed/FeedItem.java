package io.submarine.cluster.internal.feed;

import java.time.Instant;

/** One change of the cluster's state. Immutable. */
public sealed interface FeedItem permits EntryPut, EntryDeleted, EventPublished, MemberChanged {

	/**
	 * Returns the position of the change among all changes of the cluster.
	 * @return the revision, from 1; no two items have the same
	 */
	long revision();

	/**
	 * Returns the time of the change by the leader's clock. It is meant for people:
	 * programs order changes by {@link #revision()}.
	 * @return a time that is never earlier than that of a lower revision
	 */
	Instant time();

}
