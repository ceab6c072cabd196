package io.submarine.cluster.bridge.locking;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.submarine.cluster.internal.caller.CallSiteWarning;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityNotFoundException;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.TransientObjectException;
import org.hibernate.UnresolvableObjectException;
import org.hibernate.engine.spi.CascadeStyle;
import org.hibernate.engine.spi.CascadingActions;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.EntityType;
import org.hibernate.type.Type;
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
				String obstacle = HIBERNATE ? Sessions.refresh(holder.getEntityManager(), lock) : OTHER_PROVIDER;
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
		static @Nullable String refresh(EntityManager manager, ClusterLock lock) {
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
			EntityCollections collections = new EntityCollections(session, entities);
			List<String> versioned = entities.stream()
				.map((entity) -> persister(session, entity))
				.filter(EntityPersister::isVersioned)
				.map(EntityPersister::getEntityName)
				.toList();
			String obstacle = null;
			for (Object entity : entities) {
				Class<?> type = Hibernate.getClass(entity);
				Set<String> refreshed = new HashSet<>();
				collectRefreshedTypes(persister(session, entity), refreshed);
				if (!Collections.disjoint(refreshed, versioned)) {
					// The caller may have compared the version, for example with an ETag.
					obstacle = "refreshing %s would bypass its @Version check or that of an associated entity"
						.formatted(type.getName());
				}
				else if (manager.contains(entity) && !refreshOrDetach(session, entity, collections)) {
					obstacle = "%s refers to a deleted or detached entity (it is now detached too, so load it again to change it)"
						.formatted(type.getName());
				}
			}
			collections.reload(lock);
			return obstacle;
		}

		private static EntityPersister persister(Session session, Object entity) {
			return session.unwrap(SessionImplementor.class).getEntityPersister(null, Hibernate.unproxy(entity));
		}

		/**
		 * Collects the names of the entity types that a refresh can overwrite. This
		 * depends on the mapping and not on the loaded objects, because Hibernate also
		 * joins lazy associations that cascade.
		 */
		private static void collectRefreshedTypes(EntityPersister persister, Set<String> names) {
			if (names.add(persister.getEntityName())) {
				Type[] types = persister.getPropertyTypes();
				for (int i = 0; i < types.length; i++) {
					followCascade(persister.getFactory(), types[i], persister.getPropertyCascadeStyles()[i], names);
				}
			}
		}

		private static void followCascade(SessionFactoryImplementor factory, Type type, CascadeStyle style,
				Set<String> names) {
			if (!style.doCascade(CascadingActions.REFRESH)) {
				return;
			}
			if (type instanceof CollectionType collection) {
				followCascade(factory, collection.getElementType(factory), style, names);
			}
			else if (type instanceof ComponentType embedded) {
				for (int i = 0; i < embedded.getSubtypes().length; i++) {
					followCascade(factory, embedded.getSubtypes()[i], embedded.getCascadeStyle(i), names);
				}
			}
			else if (type instanceof EntityType association) {
				EntityPersister target = association.getAssociatedEntityPersister(factory);
				collectRefreshedTypes(target, names);
				target.getSubclassEntityNames()
					.forEach((name) -> collectRefreshedTypes(factory.getMappingMetamodel().getEntityDescriptor(name),
							names));
			}
		}

		/**
		 * Returns false if the entity had to be detached although its row still exists,
		 * which happens if the refresh cascades to a deleted or detached entity.
		 */
		private static boolean refreshOrDetach(Session session, Object entity, EntityCollections collections) {
			Object id = session.getIdentifier(entity);
			try {
				collections.refresh(entity);
				return true;
			}
			catch (EntityNotFoundException | UnresolvableObjectException | TransientObjectException
					| IllegalArgumentException ex) {
				// A lookup under the lock must not find the stale object.
				session.detach(entity);
				return session.find(Hibernate.getClass(entity), id) == null;
			}
		}

	}

}
