package io.submarine.cluster.internal.client.feed;

import java.util.List;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.internal.protocol.FeedItem;

/**
 * Callback for the changes that a {@link FeedSubscription} reads. The methods are called
 * one at a time and in revision order. They may block, in which case the subscription
 * requests no further changes until the method returns.
 */
public interface FeedListener {

	/**
	 * Called with the changes that a single command made.
	 * @param items the changes that match the filter, never empty. The listener must
	 * ignore kinds of changes that it does not know, because a newer release can add them
	 */
	void onItems(List<FeedItem> items);

	/**
	 * Called when revisions were skipped because the cluster no longer retains them. The
	 * call is made before the items that follow the gap are delivered.
	 * @param gap the range of missing revisions
	 */
	void onGap(FeedGap gap);

	/**
	 * Called when the data of the cluster has been replaced. Revisions that were read
	 * before this call cannot be compared with the revisions that follow.
	 * @param gap the range of all revisions of the new data so far
	 * @param cursor the position after the gap
	 */
	default void onReplaced(FeedGap gap, FeedCursor cursor) {
		onGap(gap);
	}

	/**
	 * Called when another method of this listener has thrown an exception. Reading
	 * continues with the next items. The items that were passed to the failed method are
	 * not redelivered.
	 * @param error the exception that was thrown
	 * @param cursor the position before the items that were passed to the failed method
	 */
	void onError(Throwable error, FeedCursor cursor);

	/**
	 * Called when the subscription has ended because the client stopped. No further calls
	 * follow. This method is not called after the subscription has been closed
	 * explicitly.
	 * @param cursor the position from which a new subscription can resume
	 */
	default void onEnd(FeedCursor cursor) {
	}

}
