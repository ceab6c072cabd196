package io.submarine.cluster.bridge.locking;

import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.internal.caller.CallSiteWarning;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityNotFoundException;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.UnresolvableObjectException;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;
import org.hibernate.type.ComponentType;
import org.jspecify.annotations.Nullable;

import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Refreshes the JPA entities that a thread loaded before it acquired a lock. Otherwise,
 * the persistence context would return their old state under the lock, and the thread
 * would overwrite the changes of the previous holder. Requires spring-orm and JPA on the
 * classpath.
 * <p>
 * Clearing or replacing the persistence context would be cheaper, but would detach the
 * caller's entities. Lazy loading would then fail, and changes to an entity that was
 * passed to the locked method would silently not be saved.
 */
final class StaleEntities {

	/**
	 * Limits the time that is spent under the lock, because each entity costs a query.
	 */
	private static final int MAX_ENTITIES = 50;

	private static final boolean HIBERNATE = AcquiredLocks.isPresent("org.hibernate.Session");

	private static final String OTHER_PROVIDER = "the JPA provider is not Hibernate 7 or later";

	private static final CallSiteWarning WARNING = new CallSiteWarning(ClusterLocks.class);

	private StaleEntities() {
	}

	static void refresh(ClusterLock lock) {
		for (Object resource : List.copyOf(TransactionSynchronizationManager.getResourceMap().values())) {
			if (resource instanceof EntityManagerHolder holder && holder.getEntityManager().isOpen()) {
				String obstacle = HIBERNATE ? Sessions.refresh(holder.getEntityManager()) : OTHER_PROVIDER;
				if (obstacle != null) {
					WARNING.log(("JPA entities that were loaded before %s was acquired may be stale, and cannot be "
							+ "refreshed because %s. Changing such an entity can overwrite or conflict with an update "
							+ "by the previous lock holder. Acquire the lock before you start the transaction or load "
							+ "entities, and set spring.jpa.open-in-view=false in a web application.")
						.formatted(lock, obstacle));
				}
			}
		}
	}

	/**
	 * Contains the code that needs Hibernate. JPA itself cannot list the entities of a
	 * persistence context.
	 */
	private static final class Sessions {

		private static final boolean SUPPORTED = ClassUtils.hasMethod(Session.class, "getManagedEntities");

		/**
		 * Returns the reason why stale entities may remain, or null if none remain.
		 */
		static @Nullable String refresh(EntityManager manager) {
			if (!SUPPORTED || !(manager.getDelegate() instanceof Session session)) {
				return OTHER_PROVIDER;
			}
			int count = session.getStatistics().getEntityCount();
			if (count == 0) {
				return null;
			}
			if (TransactionSynchronizationManager.isActualTransactionActive() || session.isJoinedToTransaction()) {
				// The transaction may read from a snapshot, and refreshing a deleted row
				// would mark the transaction as rollback-only.
				return "a transaction is already active";
			}
			if (count > MAX_ENTITIES) {
				return "the persistence context contains %s entities, which exceeds the limit of %s".formatted(count,
						MAX_ENTITIES);
			}
			if (session.isDirty()) {
				return "the persistence context contains unsaved changes";
			}
			List<?> entities = session.getManagedEntities()
				.stream()
				.filter((entity) -> entity != null && Hibernate.isInitialized(entity))
				.toList();
			String firstObstacle = null;
			for (Object entity : entities) {
				String obstacle = obstacle(
						session.unwrap(SessionImplementor.class).getEntityPersister(null, Hibernate.unproxy(entity)));
				if (obstacle == null) {
					refreshOrDetach(session, entity);
				}
				else if (firstObstacle == null) {
					firstObstacle = obstacle;
				}
			}
			return firstObstacle;
		}

		/**
		 * Returns why a refresh of this entity type could break correct code, or null if
		 * it is safe.
		 */
		private static @Nullable String obstacle(EntityPersister type) {
			if (type.isVersioned()) {
				// The caller may have compared the version, for example with an ETag.
				return "refreshing %s would bypass its @Version check".formatted(type.getEntityName());
			}
			// A refresh replaces collections and embeddables, so changes through a
			// reference
			// that the caller already holds would not be saved.
			boolean affectsOtherObjects = type.hasCascades() || Stream.of(type.getPropertyTypes())
				.anyMatch((property) -> property instanceof CollectionType || property instanceof ComponentType);
			return affectsOtherObjects
					? "%s has a collection, an embeddable or a cascading association".formatted(type.getEntityName())
					: null;
		}

		private static void refreshOrDetach(Session session, Object entity) {
			try {
				session.refresh(entity);
			}
			catch (EntityNotFoundException | UnresolvableObjectException ex) {
				// The row was deleted, so a lookup under the lock must not find the
				// object.
				session.detach(entity);
			}
		}

	}

}
