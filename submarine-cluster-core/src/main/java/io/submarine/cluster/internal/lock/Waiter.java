package io.submarine.cluster.internal.lock;

import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.internal.protocol.Entry;
import org.jspecify.annotations.Nullable;

/** A caller that wants a lock. The first to complete its result decides the outcome. */
final class Waiter {

	final String name;

	final String storedName;

	final Kind kind;

	final String purpose;

	/** Completes when the lock is known to be taken, or with the result. */
	final CompletableFuture<Void> answered = new CompletableFuture<>();

	/** The lock; null if the caller goes without it. */
	final CompletableFuture<@Nullable HeldLock> result = new CompletableFuture<>();

	/** The ticket that holds the lock, as last reported. */
	volatile @Nullable Entry holder;

	/** The thread that waits; null if none does. */
	volatile @Nullable Thread thread;

	/** Whether its thread has acquired the lock before, and has not closed it. */
	volatile boolean nested;

	Waiter(String name, Kind kind, String purpose) {
		this.name = name;
		this.storedName = Ticket.storedName(name);
		this.kind = kind;
		this.purpose = purpose;
		var unused = this.result.whenComplete((lock, failure) -> this.answered.complete(null));
	}

	void taken(Entry by) {
		this.holder = by;
		if (this.kind == Kind.NOW) {
			this.result.complete(null);
		}
		this.answered.complete(null);
	}

	/** Only a caller that has had no answer yet gives up. */
	void failed(Throwable failure) {
		if (this.kind == Kind.CANDIDATE) {
			this.answered.complete(null);
		}
		else if (!this.answered.isDone()) {
			this.result.completeExceptionally(failure);
		}
	}

	/** Ends the wait. Returns the lock if it was granted before. */
	@Nullable HeldLock giveUp() {
		this.result.complete(null);
		return this.result.isCompletedExceptionally() ? null : this.result.join();
	}

	enum Kind {

		/** Wants the lock only if it is free. */
		NOW,

		/** Waits for other holders. */
		WAITING,

		/** Waits for other holders, and for a cluster that does not answer at first. */
		CANDIDATE

	}

}
