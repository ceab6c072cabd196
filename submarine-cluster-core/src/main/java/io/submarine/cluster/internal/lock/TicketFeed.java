package io.submarine.cluster.internal.lock;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.internal.feed.EntryDeleted;
import io.submarine.cluster.internal.feed.FeedCursor;
import io.submarine.cluster.internal.feed.FeedFilter;
import io.submarine.cluster.internal.feed.FeedFollower;
import io.submarine.cluster.internal.feed.FeedFollower.Start;
import io.submarine.cluster.internal.feed.FeedItem;
import io.submarine.cluster.lock.ClusterLocks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports deleted tickets to those that wait for a lock or hold one. It is one
 * subscription for all of them, because a connection has few streams, and is open only
 * while it is needed. Confined to the executor of {@link LockCalls}.
 */
final class TicketFeed implements FeedFollower.Reader {

	private static final Logger logger = LoggerFactory.getLogger(ClusterLocks.class);

	private final LockCalls lockCalls;

	private final String prefix;

	private final Consumer<String> loseLease;

	/** By the names of their locks. */
	private final Map<String, Place> readers = new HashMap<>();

	private @Nullable FeedFollower follower;

	/** Where the follower begins: each ticket reads its own server list. */
	private FeedCursor begin = FeedCursor.from(1);

	/** The subscription misses no deletion from this revision on. */
	private long completeFrom;

	TicketFeed(LockCalls lockCalls, String prefix, Consumer<String> loseLease) {
		this.lockCalls = lockCalls;
		this.prefix = prefix;
		this.loseLease = loseLease;
	}

	/** Call this before the put: the list may be older than deletions that follow it. */
	void add(String name, Place reader) {
		this.readers.put(name, reader);
	}

	void remove(String name, Place reader) {
		this.readers.remove(name, reader);
	}

	/** Reports the deletions after a list. Returns false if a newer list is needed. */
	boolean follow(FeedCursor listed) {
		if (this.follower == null) {
			this.completeFrom = listed.nextRevision();
			this.begin = listed;
			this.follower = new FeedFollower(this.lockCalls.client, "the locks", this.lockCalls, this);
			var unused = this.follower.start();
		}
		return listed.nextRevision() >= this.completeFrom;
	}

	/**
	 * Called periodically. Holders begin to follow only now, so that a lock that is held
	 * for a moment costs no subscription.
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
			if (item instanceof EntryDeleted deleted) {
				Place reader = this.readers.get(Ticket.nameOf(deleted.key()));
				if (reader != null) {
					reader.deleted(deleted.key());
				}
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
		this.loseLease.accept(LockLease.REPLACED);
	}

	@Override
	public void onError(Throwable error, FeedCursor cursor) {
		logger.error("The release of a lock was not handled. This is a bug in the library: please report it", error);
	}

	@Override
	public void onEnd(FeedCursor cursor) {
		close();
		this.loseLease.accept(LockLease.STOPPED);
	}

	/**
	 * A ticket that may have to wait for others, or may be deleted while it holds its
	 * lock.
	 */
	interface Place {

		/** Whether it depends on the subscription. */
		boolean isFollowing();

		void followIfHeld();

		void deleted(String key);

		/** Lists the tickets again, because deletions were missed. */
		void list();

	}

}
