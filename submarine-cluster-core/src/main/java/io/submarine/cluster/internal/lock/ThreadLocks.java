package io.submarine.cluster.internal.lock;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

import io.submarine.cluster.internal.support.caller.CallingThread;
import io.submarine.cluster.lock.ClusterLock;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which locks protect the work of each thread, so that a database transaction can
 * be rolled back if one of those locks is lost.
 * <p>
 * A <em>bound</em> lock is known to protect everything that the thread does, like the
 * lock of a job. A lock that the thread has merely <em>acquired</em> may have been stored
 * or passed to another thread, while the acquiring thread has returned to its pool.
 */
public final class ThreadLocks {

	// The sets are synchronized because any thread can close a lock.

	private static final ThreadLocal<Set<ClusterLock>> BOUND = ThreadLocal.withInitial(ThreadLocks::newSet);

	private static final ThreadLocal<Set<ClusterLock>> ACQUIRED = ThreadLocal.withInitial(ThreadLocks::newSet);

	private ThreadLocks() {
	}

	private static Set<ClusterLock> newSet() {
		return Collections.synchronizedSet(new LinkedHashSet<>());
	}

	/**
	 * Binds a lock to the current thread, and returns the action that undoes this call.
	 */
	public static Runnable bind(@Nullable ClusterLock lock) {
		Set<ClusterLock> bound = BOUND.get();
		boolean added = lock != null && bound.add(lock);
		return () -> {
			if (added) {
				bound.remove(lock);
			}
		};
	}

	public static void bindUntilClosed(ClusterLock lock) {
		addUntilClosed(BOUND.get(), lock);
	}

	static void addAcquired(ClusterLock lock) {
		if (!ACQUIRED.get().contains(lock)) {
			addUntilClosed(ACQUIRED.get(), lock);
		}
	}

	/**
	 * Returns the lock with the given key prefix that the current thread has closed in a
	 * transaction that is still open, after opening the lock again.
	 */
	static @Nullable ClusterLock reopen(LockCalls cluster, String prefix) {
		for (ClusterLock lock : new ArrayList<>(ACQUIRED.get())) {
			if (lock instanceof HeldLock held && held.reopen(cluster, prefix)) {
				return lock;
			}
		}
		return null;
	}

	public static void removeAcquired(ClusterLock lock) {
		ACQUIRED.get().remove(lock);
	}

	private static void addUntilClosed(Set<ClusterLock> locks, ClusterLock lock) {
		if (lock instanceof HeldLock held) {
			locks.add(lock);
			held.onClosed(() -> locks.remove(lock));
		}
	}

	/**
	 * Returns the bound locks of the current thread, including
	 * {@link ClusterLock#current()}.
	 */
	private static List<ClusterLock> bound() {
		List<ClusterLock> locks = new ArrayList<>(BOUND.get());
		ClusterLock.current().ifPresent(locks::add);
		return locks;
	}

	/**
	 * Returns the open locks that the current thread has acquired, except for locks that
	 * are bound or are known to protect asynchronous work.
	 */
	public static List<ClusterLock> acquired() {
		List<ClusterLock> locks = new ArrayList<>(ACQUIRED.get());
		locks.removeAll(bound());
		locks.removeIf(CallingThread::isHandedOver);
		return locks;
	}

	/**
	 * Returns a new set with the bound and the acquired locks of the current thread.
	 */
	public static Set<ClusterLock> all() {
		Set<ClusterLock> locks = new LinkedHashSet<>(bound());
		locks.addAll(acquired());
		return locks;
	}

	/**
	 * Returns a future that completes when a lock is no longer in doubt, with whether the
	 * lock has protected all work so far. A lock that is not confirmed within
	 * {@link SettlingLock#MAX_DOUBT} is lost. The future may complete on a thread that
	 * must not block.
	 */
	public static CompletableFuture<Boolean> whenSettled(ClusterLock lock) {
		return (lock instanceof SettlingLock held) ? held.whenSettled()
				: CompletableFuture.completedFuture(lock.isHeld());
	}

	/**
	 * Blocking variant of {@link #whenSettled}. An interrupt during the wait makes the
	 * loss final.
	 */
	public static boolean awaitSettled(ClusterLock lock) {
		if (!(lock instanceof SettlingLock held)) {
			return lock.isHeld();
		}
		CompletableFuture<Boolean> settled = held.whenSettled();
		try {
			return settled.get();
		}
		catch (InterruptedException ex) {
			held.giveUp("a thread was interrupted while it was waiting for the cluster to confirm the lock");
			Thread.currentThread().interrupt();
			return false;
		}
		catch (ExecutionException ex) {
			throw new IllegalStateException("Failed to wait for the confirmation of " + lock, ex);
		}
	}

	/**
	 * Waits while a lock is in doubt, and returns whether it is then held.
	 */
	public static boolean awaitHeld(ClusterLock lock) {
		return awaitSettled(lock) && lock.isHeld();
	}

	/**
	 * Returns whether a lock was permanently lost while it was open. The result is false
	 * for a lock that is in doubt or was closed in time. Other implementations, such as
	 * mocks, are treated as lost whenever they are not held.
	 */
	public static boolean wasLost(ClusterLock lock) {
		return (lock instanceof SettlingLock held) ? held.wasLost() : !lock.isHeld();
	}

}
