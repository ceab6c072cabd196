package io.submarine.cluster.internal.integration.locking;

import io.submarine.cluster.internal.support.caller.CallSiteWarning;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import jakarta.persistence.EntityManager;
import org.hibernate.FlushMode;
import org.hibernate.Session;

import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaSystemException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Handles the two ways in which JPA moves database access out of a lock: a persistence
 * context returns entities that it read earlier, and it delays writes until the commit.
 * Requires spring-orm and JPA on the classpath.
 */
final class PersistenceContexts {

	private static final boolean HIBERNATE = AcquiredLocks.isPresent("org.hibernate.Session");

	private static final CallSiteWarning WARNING = new CallSiteWarning(ClusterLocks.class);

	private PersistenceContexts() {
	}

	/**
	 * Logs a warning if the thread may have loaded entities before it acquired the lock,
	 * and makes Hibernate reject a lost update. The entities are deliberately left alone.
	 * Refreshing or detaching them would silently discard changes to objects that the
	 * application still refers to, and a refresh would also bypass optimistic locking.
	 */
	static void watch(ClusterLock lock) {
		for (Object resource : TransactionSynchronizationManager.getResourceMap().values()) {
			if (resource instanceof EntityManagerHolder holder && mayContainEntities(holder.getEntityManager())) {
				if (HIBERNATE) {
					StaleEntities.watch(holder.getEntityManager());
				}
				WARNING
					.log("JPA entities that were loaded before {} was acquired may be stale. Changing such an entity "
							+ "can overwrite or conflict with an update by the previous lock holder, even if you query the "
							+ "entity again. Acquire the lock before you start the transaction or load entities, and set "
							+ "spring.jpa.open-in-view=false in a web application.", lock);
			}
		}
	}

	private static boolean mayContainEntities(EntityManager manager) {
		return manager.isOpen() && !(HIBERNATE && Sessions.isEmpty(manager));
	}

	/**
	 * Executes the statements that JPA would otherwise execute inside the commit. Other
	 * kinds of transactions are not flushed, because Spring would pass the call to
	 * persistence contexts that are already closed or are not part of the transaction.
	 */
	static void flush(PlatformTransactionManager manager, TransactionStatus transaction) {
		if (transaction.isReadOnly() || transaction.isRollbackOnly() || !flushesAtCommit(manager)) {
			return;
		}
		try {
			transaction.flush();
		}
		catch (TransactionException ex) {
			// An entity listener can throw this type. Spring would mistake it for a
			// failure of the commit itself, and would not roll back.
			throw new JpaSystemException(ex);
		}
	}

	private static boolean flushesAtCommit(PlatformTransactionManager manager) {
		return manager instanceof ResourceTransactionManager local
				&& TransactionSynchronizationManager
					.getResource(local.getResourceFactory()) instanceof EntityManagerHolder holder
				&& !(HIBERNATE && Sessions.isFlushedManually(holder.getEntityManager()));
	}

	/**
	 * Contains the code that needs Hibernate, which is an optional dependency.
	 */
	private static final class Sessions {

		static boolean isEmpty(EntityManager manager) {
			return manager.getDelegate() instanceof Session session && session.getStatistics().getEntityCount() == 0;
		}

		static boolean isFlushedManually(EntityManager manager) {
			return manager.getDelegate() instanceof Session session
					&& session.getHibernateFlushMode() == FlushMode.MANUAL;
		}

	}

}
