package io.submarine.cluster.internal.lock;

import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.lock.ClusterLock;

/** A non-blocking lock request for use in simulations. */
public final class LockRequest {

	private final LockQueues queues;

	private final Waiter waiter;

	public LockRequest(TicketLocks locks, String name, boolean wait) {
		this.queues = locks.queues;
		this.waiter = this.queues.enqueue(new Waiter(name, wait ? Waiter.Kind.WAITING : Waiter.Kind.NOW, ""));
	}

	/**
	 * Returns a future that completes with the lock, or with {@code null} if the lock is
	 * already held or the request was canceled.
	 */
	public CompletableFuture<? extends ClusterLock> result() {
		return this.waiter.result;
	}

	/** Releases the lock, or stops waiting for it. */
	public void end() {
		HeldLock lock = this.waiter.giveUp();
		if (lock != null) {
			var _ = lock.release();
		}
		else {
			var _ = this.queues.cancel(this.waiter);
		}
	}

}
