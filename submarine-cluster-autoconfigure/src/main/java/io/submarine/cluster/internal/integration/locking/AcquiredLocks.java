package io.submarine.cluster.internal.integration.locking;

import io.submarine.cluster.internal.lock.ThreadLocks;
import io.submarine.cluster.internal.support.caller.CurrentTransaction;
import io.submarine.cluster.internal.support.caller.Frame;
import io.submarine.cluster.lock.ClusterLock;

import org.springframework.util.ClassUtils;

/**
 * Connects a newly acquired lock to the transactions and the JPA persistence contexts of
 * the acquiring thread. All blocking ways to acquire a lock pass through this class,
 * which is public only so that the auto-configuration and other integrations can refer to
 * it.
 */
public final class AcquiredLocks {

	private static final boolean TRANSACTIONS = isPresent("org.springframework.transaction.TransactionManager");

	static final boolean JPA = TRANSACTIONS && isPresent("jakarta.persistence.EntityManager")
			&& isPresent("org.springframework.orm.jpa.EntityManagerHolder");

	private AcquiredLocks() {
	}

	static boolean isPresent(String type) {
		return ClassUtils.isPresent(type, AcquiredLocks.class.getClassLoader());
	}

	/**
	 * Prepares the current thread for working under a lock.
	 * @param lock the lock that the thread has just acquired
	 */
	public static void register(ClusterLock lock) {
		protect(lock);
		if (JPA) {
			PersistenceContexts.watch(lock);
		}
	}

	/**
	 * Makes the commit of the current transaction, if there is one, depend on a lock.
	 * @param lock a lock that the thread acquires, reenters or closes
	 */
	public static void protect(ClusterLock lock) {
		Frame frame = CurrentTransaction.frame();
		if (frame != null) {
			CommitCheck.protect(frame, lock);
		}
	}

	/**
	 * Waits while a lock is in doubt. Inside a transaction, the wait has the same limit
	 * as that of a commit.
	 * @param lock a lock that the current thread works under
	 * @return whether the lock is held after the wait
	 */
	public static boolean awaitHeld(ClusterLock lock) {
		if (CurrentTransaction.frame() != null) {
			CommitCheck.limitDoubt(lock);
		}
		return ThreadLocks.awaitHeld(lock);
	}

}
