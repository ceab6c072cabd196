package io.submarine.cluster.internal.lock;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.lease.LeaseCommands;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.support.caller.CurrentTransaction;
import io.submarine.cluster.internal.support.caller.Frame;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Moment;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;

/**
 * The {@link LockQueue} of each lock that this instance holds or waits for, and the lease
 * that their tickets share. Any thread can enqueue, withdraw or cancel a waiter. All
 * other work runs on the {@link LockCalls} executor.
 */
final class LockQueues implements LockQueue.Owner {

	private static final Logger logger = Loggers.get(ClusterLocks.class);

	final LockCalls lockCalls;

	final LockStatistics statistics = new LockStatistics();

	final Duration ttl;

	private final Supplier<String> self;

	/** Whether new waiters fail immediately. */
	volatile boolean stopped;

	volatile boolean closed;

	volatile @Nullable Consumer<ClusterLock> onClosing;

	private final Map<String, LockQueue> queues = new HashMap<>();

	private @Nullable LockLease lease;

	private @Nullable CompletableFuture<LockLease> granting;

	LockQueues(LockCalls lockCalls, Supplier<String> self, Duration ttl) {
		this.lockCalls = lockCalls;
		this.self = self;
		this.ttl = ttl;
		lockCalls.recovery = this::recover;
	}

	@Override
	public void closing(HeldLock lock) {
		Frame frame = CurrentTransaction.frame();
		if (frame != null) {
			KeptLocks.keep(frame, lock);
		}
		Consumer<ClusterLock> callback = this.onClosing;
		if (callback != null) {
			callback.accept(lock);
		}
	}

	@Override
	public boolean isClosed() {
		return this.closed;
	}

	Waiter enqueue(Waiter waiter) {
		this.lockCalls.execute(() -> {
			if (this.stopped) {
				waiter.result.completeExceptionally(stoppedFailure());
			}
			else {
				this.queues
					.computeIfAbsent(waiter.storedName,
							(name) -> new LockQueue(name, this, this.lockCalls, this.statistics))
					.add(waiter);
			}
		});
		return waiter;
	}

	/**
	 * Stops waiting for a lock and removes the waiter from its queue. Returns the lock if
	 * it has already been granted, otherwise null.
	 */
	@Nullable HeldLock withdraw(Waiter waiter) {
		HeldLock lock = waiter.giveUp();
		this.lockCalls.execute(() -> {
			LockQueue queue = this.queues.get(waiter.storedName);
			if (queue != null) {
				queue.remove(waiter);
			}
		});
		return lock;
	}

	/**
	 * Stops waiting for a lock, and releases the lock if it has already been granted.
	 * Does not block.
	 */
	CompletableFuture<?> cancel(Waiter waiter) {
		HeldLock lock = withdraw(waiter);
		return (lock != null) ? lock.release() : CompletableFuture.completedFuture(true);
	}

	@Override
	public void forget(String name, LockQueue queue) {
		this.queues.remove(name, queue);
	}

	@Override
	public String self() {
		return this.self.get();
	}

	@Override
	public CompletableFuture<LockLease> lease() {
		if (this.lease != null && this.lease.isAlive()) {
			return CompletableFuture.completedFuture(this.lease);
		}
		if (this.granting == null || this.granting.isDone()) {
			Moment sentAt = this.lockCalls.loop.clock().now();
			CompletableFuture<Reply> grant = this.lockCalls.client.write("The request to grant a lease for locks",
					LeaseCommands.grant(this.ttl), this.lockCalls.timeout);
			this.granting = grant.thenApplyAsync((reply) -> {
				LockLease granted = new LockLease(this.lockCalls, reply.getLease().getId(), this.ttl, sentAt,
						this::leaseLost);
				this.lease = granted;
				granted.start(this::trustChanged);
				return granted;
			}, this.lockCalls);
		}
		return this.granting;
	}

	private void trustChanged() {
		List.copyOf(this.queues.values()).forEach(LockQueue::trustChanged);
	}

	private void leaseLost(LockLease ended, String why) {
		List.copyOf(this.queues.values()).forEach((queue) -> queue.leaseLost(ended, why));
	}

	/**
	 * Gives up the lease after a protocol step has thrown, for example because the heap
	 * was exhausted. The step may have left a ticket that nothing will ever delete, which
	 * would block the lock on all instances for as long as the lease is renewed.
	 */
	private void recover() {
		if (this.lease != null) {
			this.lease.lose(LossReasons.STEP_FAILED);
		}
		List.copyOf(this.queues.values()).forEach(LockQueue::recover);
	}

	void failWaiters() {
		this.queues.values().forEach((queue) -> queue.failAll(stoppedFailure()));
	}

	void endAll() {
		failWaiters();
		if (this.lease != null && this.statistics.held.get() > 0) {
			logger.warn(
					"This instance is shutting down while it still holds locks that were not closed. Other "
							+ "instances can acquire those locks when the lease expires, within {} ms.",
					this.ttl.toMillis());
			this.lease.lose(LossReasons.STOPPED);
		}
		else if (this.lease != null) {
			this.lease.end(LossReasons.STOPPED);
		}
	}

	private static NotAppliedException stoppedFailure() {
		return new NotAppliedException(Reason.SERVER_UNAVAILABLE, LossReasons.STOPPED, null);
	}

}
