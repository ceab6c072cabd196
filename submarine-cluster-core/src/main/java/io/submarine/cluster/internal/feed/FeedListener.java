package io.submarine.cluster.internal.feed;

import java.util.List;

import io.submarine.cluster.FeedGap;

/**
 * Receives what a {@link FeedSubscription} reads, one call at a time, in the order of the
 * revisions. A method may block: nothing further is requested before it returns.
 */
public interface FeedListener {

	/**
	 * Receives the changes that one command made.
	 * @param items the changes that the filter selects, at least one
	 */
	void onItems(List<FeedItem> items);

	/**
	 * Reports revisions that the cluster no longer retains, before the items that follow
	 * them.
	 * @param gap the missing revisions
	 */
	void onGap(FeedGap gap);

	/**
	 * Reports that the data of the cluster was replaced. Revisions that were read before
	 * cannot be compared with those that follow.
	 * @param gap all revisions of the new data so far
	 * @param cursor the position after them
	 */
	default void onReplaced(FeedGap gap, FeedCursor cursor) {
		onGap(gap);
	}

	/**
	 * Reports that a method of this listener threw. Reading continues with the next
	 * items: those that the method received are not repeated.
	 * @param error the error
	 * @param cursor the position before those items
	 */
	void onError(Throwable error, FeedCursor cursor);

	/**
	 * Reports that reading has ended because the client stopped or the executor rejected
	 * a task. This is the last call. It is not made after the subscription was closed.
	 * @param cursor the position from which a new subscription can continue
	 */
	default void onEnd(FeedCursor cursor) {
	}

}
