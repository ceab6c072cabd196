package io.submarine.cluster.bridge.integration;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import org.jspecify.annotations.Nullable;

import org.springframework.integration.support.locks.LockRegistry;

/**
 * Reentrant locks that belong to threads. A thread first takes a local lock, so the
 * threads of this process exclude each other even if the lock of the cluster is lost.
 */
final class ClusterLockRegistry implements LockRegistry<Lock> {

	private final ClusterLocks locks;

	/** Only the locks that threads hold or wait for, by name. */
	private final Map<String, InUse> inUse = new ConcurrentHashMap<>();

	ClusterLockRegistry(ClusterLocks locks) {
		this.locks = locks;
	}

	@Override
	public Lock obtain(Object key) {
		return new NamedLock("integration/" + key);
	}

	private static final class InUse {

		private final ReentrantLock local = new ReentrantLock(true);

		/** Calls that hold it or wait for it. Changed only inside the map's methods. */
		private int users;

		/** Guarded by the local lock. */
		private @Nullable ClusterLock held;

	}

	private final class NamedLock implements Lock {

		private final String name;

		NamedLock(String name) {
			this.name = name;
		}

		@Override
		public void lock() {
			tryUninterruptibly(Long.MAX_VALUE);
		}

		@Override
		public void lockInterruptibly() throws InterruptedException {
			tryLock(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
		}

		@Override
		public boolean tryLock() {
			return tryUninterruptibly(0);
		}

		private boolean tryUninterruptibly(long nanos) {
			boolean interrupted = false;
			try {
				while (true) {
					try {
						return tryLock(nanos, TimeUnit.NANOSECONDS);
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
				local = lock.local.tryLock(time, unit);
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

		private boolean lockInCluster(InUse lock, Duration wait) throws InterruptedException {
			if (lock.held == null) {
				lock.held = acquire(wait);
			}
			else if (!lock.held.isHeld()) {
				// After "false", a LockRegistryLeaderInitiator would never unlock.
				throw new NotAppliedException(Reason.LEASE_NOT_FOUND,
						"lock '%s' not acquired again: this thread has lost it, and must unlock it first"
							.formatted(this.name),
						null);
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
			if (lock == null || !lock.local.isHeldByCurrentThread()) {
				throw new IllegalMonitorStateException("this thread does not hold lock '%s'".formatted(this.name));
			}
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
			throw new UnsupportedOperationException("locks of a cluster have no conditions: watch an entry instead");
		}

	}

}
