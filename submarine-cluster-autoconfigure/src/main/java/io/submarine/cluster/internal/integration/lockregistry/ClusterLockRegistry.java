package io.submarine.cluster.internal.integration.lockregistry;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

import io.submarine.cluster.LockTimeoutException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.integration.locking.AcquiredLocks;
import io.submarine.cluster.internal.lock.KeptLocks;
import io.submarine.cluster.internal.lock.LongWaits;
import io.submarine.cluster.internal.lock.ThreadLocks;
import io.submarine.cluster.internal.lock.TransactionWait;
import io.submarine.cluster.internal.support.caller.CurrentTransaction;
import io.submarine.cluster.internal.support.caller.Frame;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import org.jspecify.annotations.Nullable;

import org.springframework.integration.support.locks.LockRegistry;

/**
 * A Spring Integration {@link LockRegistry} whose locks are reentrant and owned by
 * threads. A thread acquires a local lock before it acquires the cluster lock, so the
 * threads of this instance still exclude each other if the cluster lock is lost.
 */
class ClusterLockRegistry implements LockRegistry<Lock> {

	private final ClusterLocks locks;

	/**
	 * The locks that threads currently hold or are waiting for, by name. Unused locks are
	 * removed.
	 */
	private final Map<String, InUse> inUse = new ConcurrentHashMap<>();

	private final LongWaits longWaits;

	ClusterLockRegistry(ClusterLocks locks) {
		this(locks, Scheduler.SYSTEM.newLoop("the lock registry", Scheduler.SYSTEM.newPool("cluster-lock-waits", 1)));
	}

	ClusterLockRegistry(ClusterLocks locks, Loop warnings) {
		this.longWaits = new LongWaits(warnings);
		this.locks = locks;
	}

	@Override
	public Lock obtain(Object key) {
		return new NamedLock("integration/" + key);
	}

	private static final class InUse {

		private final ReentrantLock local = new ReentrantLock(true);

		/**
		 * The number of lock calls that hold or are waiting for this lock. Modified only
		 * inside {@code compute} on the {@code inUse} map.
		 */
		private int users;

		/**
		 * The cluster lock, or null if it has not been acquired. Guarded by the local
		 * lock.
		 */
		private @Nullable ClusterLock held;

		/**
		 * The number of holds that have been unlocked, but wait for the end of a
		 * transaction. Guarded by the local lock.
		 */
		private int postponed;

	}

	private final class NamedLock implements Lock {

		private final String name;

		NamedLock(String name) {
			this.name = name;
		}

		@Override
		public void lock() {
			Duration limit = TransactionWait.limit();
			if (!tryUninterruptibly(limit.toNanos())) {
				throw timedOut(limit);
			}
		}

		@Override
		public void lockInterruptibly() throws InterruptedException {
			Duration limit = TransactionWait.limit();
			if (!tryLock(limit.toNanos(), TimeUnit.NANOSECONDS)) {
				throw timedOut(limit);
			}
		}

		private LockTimeoutException timedOut(Duration limit) {
			return TransactionWait.timedOut(this.name, limit, null, "tryLock with a timeout");
		}

		@Override
		public boolean tryLock() {
			return tryUninterruptibly(0);
		}

		private boolean tryUninterruptibly(long nanos) {
			long deadline = Clock.SYSTEM.nanoTime() + nanos;
			boolean interrupted = false;
			try {
				while (true) {
					try {
						return tryLock(deadline - Clock.SYSTEM.nanoTime(), TimeUnit.NANOSECONDS);
					}
					catch (InterruptedException ex) {
						interrupted = true;
					}
				}
			}
			finally {
				if (interrupted) {
					Thread.currentThread().interrupt();
				}
			}
		}

		@Override
		public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
			long deadline = Clock.SYSTEM.nanoTime() + Math.max(0, unit.toNanos(time));
			InUse lock = Objects.requireNonNull(addUsers(1));
			boolean local = false;
			boolean locked = false;
			try {
				local = lock.local.tryLock(0, unit) || awaitLocal(lock, time, unit);
				locked = local && lockInCluster(lock, Duration.ofNanos(deadline - Clock.SYSTEM.nanoTime()));
				return locked;
			}
			finally {
				if (local && !locked) {
					lock.local.unlock();
				}
				if (!locked) {
					addUsers(-1);
				}
			}
		}

		private boolean awaitLocal(InUse lock, long time, TimeUnit unit) throws InterruptedException {
			Loop.Task warning = ClusterLockRegistry.this.longWaits.watch(this.name,
					() -> "another thread of this instance, or by an instance that the other thread is waiting for");
			try {
				return lock.local.tryLock(time, unit);
			}
			finally {
				warning.cancel();
			}
		}

		private boolean lockInCluster(InUse lock, Duration wait) throws InterruptedException {
			if (lock.held == null) {
				lock.held = acquire(wait);
			}
			else if (!lock.held.isHeld()) {
				// Throw instead of returning false, because a
				// LockRegistryLeaderInitiator would never unlock the lost lock after a
				// false result. Do not wait for a lock that is in doubt, because this
				// exception is what stops the initiator's leader.
				throw new NotAppliedException(Reason.LEASE_NOT_FOUND,
						"Cannot reenter lock '%.400s' because this thread has lost it. Unlock it before acquiring it again."
							.formatted(this.name),
						null);
			}
			else {
				ThreadLocks.reenter(lock.held);
				AcquiredLocks.protect(lock.held);
			}
			return lock.held != null;
		}

		private @Nullable ClusterLock acquire(Duration wait) throws InterruptedException {
			try {
				return ClusterLockRegistry.this.locks.tryAcquire(this.name, wait);
			}
			catch (NotAppliedException ex) {
				if (ex.reason() == Reason.INTERRUPTED && Thread.interrupted()) {
					throw new InterruptedException(ex.getMessage());
				}
				throw ex;
			}
		}

		@Override
		public void unlock() {
			InUse lock = ClusterLockRegistry.this.inUse.get(this.name);
			if (lock == null || !lock.local.isHeldByCurrentThread() || lock.local.getHoldCount() == lock.postponed) {
				throw new IllegalMonitorStateException(
						"Cannot unlock lock '%.400s' because the current thread does not hold it".formatted(this.name));
			}
			ClusterLock held = Objects.requireNonNull(lock.held);
			AcquiredLocks.protect(held);
			Frame frame = CurrentTransaction.frame();
			if (frame != null && !ThreadLocks.wasLost(held)) {
				// Keep the local lock too. Another thread could otherwise take it and
				// wait for this transaction, which would deadlock when it locks again.
				lock.postponed++;
				KeptLocks.keep(frame, held, () -> {
					lock.postponed--;
					release(lock);
				});
			}
			else {
				release(lock);
			}
		}

		private void release(InUse lock) {
			if (lock.local.getHoldCount() == 1 && lock.held != null) {
				lock.held.close();
				lock.held = null;
			}
			lock.local.unlock();
			addUsers(-1);
		}

		private @Nullable InUse addUsers(int change) {
			return ClusterLockRegistry.this.inUse.compute(this.name, (key, present) -> {
				InUse lock = (present != null) ? present : new InUse();
				lock.users += change;
				return (lock.users > 0) ? lock : null;
			});
		}

		@Override
		public Condition newCondition() {
			throw new UnsupportedOperationException(
					"Cluster locks do not support conditions. To wait for a change, watch an entry in the "
							+ "key-value store instead.");
		}

	}

}
