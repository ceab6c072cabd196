package io.submarine.cluster.internal.lock;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.support.concurrent.BackOff;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.lock.ClusterLocks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The callers in this instance that are waiting for one lock. They share a single ticket
 * in the cluster-wide queue. Each {@link LockTurn} carries out the protocol steps for one
 * such ticket. Accessed only on the {@link LockCalls} executor.
 */
final class LockQueue implements LockTurn.Queue {

	private static final Logger logger = Loggers.get(ClusterLocks.class);

	private final String name;

	private final Owner owner;

	private final LockTurn.Context context;

	private final LockCalls lockCalls;

	private final Set<Waiter> waiters = new LinkedHashSet<>();

	private final BackOff backOff;

	/**
	 * Whether a step that precedes storing a ticket is in progress: checking whether the
	 * lock is free, obtaining the lease, or waiting to retry.
	 */
	private boolean preparing;

	private @Nullable LockTurn turn;

	private final LogLimiter failureWarning = new LogLimiter();

	LockQueue(String name, Owner owner, LockCalls lockCalls, LockStatistics statistics) {
		this.name = name;
		this.owner = owner;
		this.lockCalls = lockCalls;
		this.backOff = lockCalls.backOff();
		this.context = new LockTurn.Context(name, this, lockCalls, statistics, this.backOff, owner, owner::self);
	}

	void add(Waiter waiter) {
		this.waiters.add(waiter);
		Entry holder = (this.turn != null) ? this.turn.holder() : null;
		if (holder != null) {
			waiter.taken(holder);
		}
		advance();
	}

	void remove(Waiter waiter) {
		this.waiters.remove(waiter);
		advance();
	}

	void failAll(Throwable failure) {
		this.waiters.forEach((waiter) -> waiter.result.completeExceptionally(failure));
	}

	void leaseLost(LockLease lease, String why) {
		LockTurn lost = this.turn;
		if (lost != null && lost.lease == lease) {
			lost.lose(why);
			lost.end();
		}
	}

	void trustChanged() {
		if (this.turn != null) {
			this.turn.trustChanged();
		}
	}

	/**
	 * Starts over after a protocol step has thrown and the lease has been given up.
	 */
	void recover() {
		this.preparing = false;
		if (this.turn != null) {
			leaseLost(this.turn.lease, LossReasons.STEP_FAILED);
		}
		else {
			advance();
		}
	}

	@Override
	public @Nullable Waiter first() {
		for (Iterator<Waiter> all = this.waiters.iterator(); all.hasNext(); all.remove()) {
			Waiter next = all.next();
			if (!next.result.isDone()) {
				return next;
			}
		}
		return null;
	}

	/**
	 * Starts the next protocol step, unless a step is already in progress.
	 */
	private void advance() {
		if (this.turn != null) {
			this.turn.decide();
			return;
		}
		if (this.preparing) {
			return;
		}
		Waiter first = first();
		if (first == null) {
			this.owner.forget(this.name, this);
			return;
		}
		this.preparing = true;
		if (first.kind == Waiter.Kind.NOW) {
			lookFirst();
		}
		else {
			begin();
		}
	}

	/**
	 * Checks whether the lock is free before storing a ticket. If the lock is taken, a
	 * caller that does not want to wait then causes no Raft log entry.
	 */
	private void lookFirst() {
		this.lockCalls.when(this.context.listTickets(), (listing) -> {
			if (listing.tickets().isEmpty()) {
				begin();
			}
			else {
				taken(listing.tickets().getFirst());
				resume();
			}
		}, this::pause);
	}

	private void begin() {
		this.lockCalls.when(this.owner.lease(), (lease) -> {
			Waiter first = first();
			// After a recovery, two preparations can be in progress at the same time.
			if (this.turn == null && first != null && lease.isAlive()) {
				this.turn = new LockTurn(this.context, lease, first);
				this.turn.put();
			}
			resume();
		}, this::pause);
	}

	private void pause(Throwable failure) {
		failed(failure);
		this.preparing = first() != null;
		if (this.preparing) {
			this.lockCalls.retry(this::resume, this.backOff);
		}
		else {
			advance();
		}
	}

	private void resume() {
		this.preparing = false;
		advance();
	}

	@Override
	public boolean isCurrent(LockTurn other) {
		return other.equals(this.turn);
	}

	@Override
	public void continueWith(LockTurn next) {
		this.turn = next;
	}

	@Override
	public void ended() {
		this.turn = null;
		advance();
	}

	@Override
	public void refused(Throwable failure) {
		this.turn = null;
		pause(failure);
	}

	@Override
	public void succeeded() {
		this.backOff.succeeded();
		this.failureWarning.reset();
	}

	@Override
	public void taken(Entry holder) {
		this.waiters.forEach((waiter) -> waiter.taken(holder));
	}

	@Override
	public void failed(Throwable failure) {
		this.waiters.forEach((waiter) -> waiter.failed(failure));
		// Do not warn if the cluster is unavailable, because that condition and its
		// reason are logged elsewhere.
		if (first() != null && failure instanceof NotAppliedException rejected && rejected.reason() != Reason.NO_QUORUM
				&& this.lockCalls.client.view().status() == ClusterStatus.AVAILABLE && this.failureWarning.once()) {
			logger.warn("This instance cannot join the queue for lock '{}' and will keep retrying. Cause: {}",
					this.name, failure.getMessage());
		}
	}

	/** Provides what the queues of all locks share. */
	interface Owner extends HeldLock.Source {

		/**
		 * Returns the current lease, or requests a new lease if none exists yet or the
		 * current lease is lost.
		 */
		CompletableFuture<LockLease> lease();

		/** Returns the member ID of this instance. */
		String self();

		/** Discards a queue that has neither waiters nor a ticket. */
		void forget(String name, LockQueue queue);

	}

}
