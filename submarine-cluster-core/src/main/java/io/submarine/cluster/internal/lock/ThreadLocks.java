package io.submarine.cluster.internal.lock;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

import io.submarine.cluster.internal.support.concurrent.CallScope;
import io.submarine.cluster.lock.ClusterLock;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which locks protect the work of each thread, so that a database transaction can
 * be rolled back if one of those locks is lost.
 * <p>
 * The lock of a job or locked method protects the thread during that call. A lock that
 * the thread has acquired protects it until the lock is closed or detached, or until the
 * {@link CallScope} ends.
 */
public final class ThreadLocks {

	private ThreadLocks() {
	}

	/**
	 * Makes a lock protect the current thread during a call, even if the lock is
	 * detached. Returns the action to run after that call.
	 */
	public static Runnable bind(@Nullable ClusterLock lock) {
		return (lock != null) ? CallScope.attach(lock) : () -> {
		};
	}

	/**
	 * Makes a lock protect the current thread again, which reenters it in a later scope.
	 */
	public static void reenter(ClusterLock lock) {
		if (lock instanceof HeldLock held && !all().contains(lock)) {
			held.attach();
		}
	}

	/** Returns a new set with the locks that protect the current thread. */
	public static Set<ClusterLock> all() {
		Set<ClusterLock> locks = new LinkedHashSet<>(CallScope.attached(ClusterLock.class));
		// The thread of a test can outlive many applications. A lock that one of them has
		// left open must not roll back the transactions of other requests.
		locks.removeIf((lock) -> lock instanceof HeldLock held && held.hasOutlivedItsApplication());
		ClusterLock.current().ifPresent(locks::add);
		return locks;
	}

	static boolean holds(HeldLock.Name name) {
		return all().stream()
			.anyMatch((lock) -> lock instanceof HeldLock held && held.isHeld() && held.name().equals(name));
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
