package io.submarine.cluster.internal.lock;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.internal.client.feed.FeedCursor;
import io.submarine.cluster.internal.client.feed.FeedFilter;
import io.submarine.cluster.internal.client.feed.FeedFollower;
import io.submarine.cluster.internal.client.feed.FeedFollower.Start;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.lock.ClusterLocks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reports ticket deletions from the change feed to lock waiters and lock holders. They
 * share one subscription, which is open only while it is needed. Accessed only on the
 * {@link LockCalls} executor.
 */
final class TicketFeed implements FeedFollower.Reader {

	private static final Logger logger = Loggers.get(ClusterLocks.class);

	private final LockCalls lockCalls;

	private final String prefix;

	private final Consumer<String> loseLease;

	/**
	 * The tickets to notify, by lock name.
	 */
	private final Map<String, Place> readers = new HashMap<>();

	private @Nullable FeedFollower follower;

	/**
	 * The change feed position at which the follower starts. The follower does not read
	 * an initial state, because each ticket lists the tickets of its own lock.
	 */
	private FeedCursor begin = FeedCursor.from(1);

	/**
	 * The first revision from which the subscription is guaranteed to report every
	 * deletion.
	 */
	private long completeFrom;

	TicketFeed(LockCalls lockCalls, String prefix, Consumer<String> loseLease) {
		this.lockCalls = lockCalls;
		this.prefix = prefix;
		this.loseLease = loseLease;
	}

	/**
	 * Registers a ticket to be notified of deletions. Call this method before storing the
	 * ticket. Otherwise a deletion that happens after the listing was read could be
	 * reported before the listing arrives, and would be missed.
	 */
	void add(String name, Place reader) {
		this.readers.put(name, reader);
	}

	void remove(String name, Place reader) {
		this.readers.remove(name, reader);
	}

	/**
	 * Starts reporting the deletions that follow the given listing position, and opens
	 * the subscription if necessary. Returns false if the subscription may have missed
	 * deletions since that position, in which case the caller must list the tickets
	 * again.
	 */
	boolean follow(FeedCursor listed) {
		if (this.follower == null) {
			this.completeFrom = listed.nextRevision();
			this.begin = listed;
			this.follower = new FeedFollower(this.lockCalls.client, "the locks", this.lockCalls, this);
			var _ = this.follower.start();
		}
		return listed.nextRevision() >= this.completeFrom;
	}

	/**
	 * Makes lock holders start following the change feed, and closes the subscription if
	 * no ticket needs it. Called at each lease renewal. Holders do not start following
	 * earlier, so that a lock that is held only briefly does not require a subscription.
	 */
	void review() {
		List.copyOf(this.readers.values()).forEach(Place::followIfHeld);
		if (this.readers.values().stream().noneMatch(Place::isFollowing)) {
			close();
		}
	}

	@Override
	public FeedFilter filter() {
		return FeedFilter.nothing().withEntries(this.prefix).withoutPuts();
	}

	@Override
	public CompletableFuture<Start> read() {
		return CompletableFuture.completedFuture(() -> this.begin);
	}

	boolean isUnused() {
		return this.readers.isEmpty() && this.follower == null;
	}

	void close() {
		if (this.follower != null) {
			this.follower.stop();
			this.follower = null;
		}
	}

	@Override
	public void onItems(List<FeedItem> items) {
		for (FeedItem item : items) {
			String key = item.getDeletion().getKey();
			Place reader = item.hasDeletion() ? this.readers.get(Ticket.nameOf(key)) : null;
			if (reader != null) {
				reader.deleted(key);
			}
		}
	}

	@Override
	public void onGap(FeedGap gap) {
		this.completeFrom = gap.toRevision() + 1;
		this.readers.values().stream().filter(Place::isFollowing).toList().forEach(Place::list);
	}

	@Override
	public void onReplaced(FeedGap gap, FeedCursor cursor) {
		this.loseLease.accept(LossReasons.REPLACED);
	}

	@Override
	public void onError(Throwable error, FeedCursor cursor) {
		this.loseLease.accept(LossReasons.STEP_FAILED);
		logger.error("Failed to process a lock release from the change feed. This instance gives up its locks, and "
				+ "waiting callers request their locks again.", error);
	}

	@Override
	public void onEnd(FeedCursor cursor) {
		close();
		this.loseLease.accept(LossReasons.STOPPED);
	}

	/**
	 * A ticket that needs to be notified of deletions, either because it is waiting for
	 * older tickets or because it holds the lock and must detect its own deletion.
	 */
	interface Place {

		/**
		 * Returns whether this ticket currently needs the change feed subscription.
		 */
		boolean isFollowing();

		void followIfHeld();

		void deleted(String key);

		/**
		 * Lists the lock's tickets again. Called when the subscription has missed
		 * deletions.
		 */
		void list();

	}

}
