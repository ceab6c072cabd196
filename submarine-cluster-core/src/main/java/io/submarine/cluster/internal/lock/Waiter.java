package io.submarine.cluster.internal.lock;

import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.protocol.Entry;
import org.jspecify.annotations.Nullable;

/**
 * A caller that is waiting for a lock. Granting the lock, giving up and failing all race
 * to complete {@link #result}, and the first completion determines the outcome.
 */
final class Waiter {

	final String name;

	final String storedName;

	final Kind kind;

	final String purpose;

	/**
	 * Completes when the cluster has reported that another caller holds the lock, or when
	 * {@link #result} completes. For an election candidate, it also completes when a
	 * request fails.
	 */
	final CompletableFuture<Void> answered = new CompletableFuture<>();

	/**
	 * Completes with the lock, or with null if the caller stops waiting without acquiring
	 * it.
	 */
	final CompletableFuture<@Nullable HeldLock> result = new CompletableFuture<>();

	/**
	 * The ticket of the most recently reported lock holder.
	 */
	volatile @Nullable Entry holder;

	Waiter(String name, Kind kind, String purpose) {
		this.name = name;
		this.storedName = Ticket.storedName(name);
		this.kind = kind;
		this.purpose = purpose;
		var _ = this.result.whenComplete((lock, failure) -> this.answered.complete(null));
	}

	String holderName() {
		Entry ticket = this.holder;
		return (ticket != null) ? Ticket.of(ticket).holder() : "another caller";
	}

	void taken(Entry by) {
		this.holder = by;
		if (this.kind == Kind.NOW) {
			this.result.complete(null);
		}
		this.answered.complete(null);
	}

	/**
	 * Handles a failed request. The wait fails only if the cluster has not yet responded
	 * to this waiter. Election candidates, and callers that are already waiting for
	 * another holder, keep waiting.
	 */
	void failed(Throwable failure) {
		if (this.kind == Kind.CANDIDATE) {
			this.answered.complete(null);
		}
		else if (!this.answered.isDone()) {
			this.result.completeExceptionally(failure);
		}
	}

	/**
	 * Stops waiting. Returns the lock if it has already been granted, otherwise null.
	 */
	@Nullable HeldLock giveUp() {
		this.result.complete(null);
		return this.result.isCompletedExceptionally() ? null : this.result.join();
	}

	NotAppliedException notAcquired(Throwable cause) {
		return notAcquired((cause instanceof NotAppliedException rejected) ? rejected.reason() : Reason.NO_QUORUM,
				cause.getMessage(), cause);
	}

	NotAppliedException notAcquired(Reason reason, @Nullable String why, Throwable cause) {
		return new NotAppliedException(reason, "Lock '%.400s' was not acquired. Cause: %s".formatted(this.name, why),
				cause);
	}

	enum Kind {

		/**
		 * Acquires the lock only if it is free, without waiting for other holders.
		 */
		NOW,

		/**
		 * Waits for other holders to release the lock.
		 */
		WAITING,

		/**
		 * An election candidate, which waits for other holders and also keeps waiting if
		 * the cluster is initially unavailable.
		 */
		CANDIDATE

	}

}
