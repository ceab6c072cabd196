package io.submarine.cluster.internal.integration.locking;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

import jakarta.persistence.EntityManager;
import jakarta.persistence.OptimisticLockException;
import org.hibernate.LockMode;
import org.hibernate.SessionEventListener;
import org.hibernate.annotations.DynamicInsert;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.jspecify.annotations.Nullable;

/**
 * Fails a flush that would overwrite another writer's update with an entity that was
 * loaded before a lock was acquired. Only the rows of changed entities are read again.
 * Requires Hibernate on the classpath.
 */
final class StaleEntities implements SessionEventListener {

	private static final long serialVersionUID = 1L;

	private static final String PROPERTY = StaleEntities.class.getName();

	private final transient SessionImplementor session;

	/**
	 * The state in which each entity was loaded. Hibernate replaces that array when it
	 * refreshes or updates the entity.
	 */
	private final transient IdentityHashMap<Object, Object[]> loadedBeforeLock = new IdentityHashMap<>();

	private StaleEntities(SessionImplementor session) {
		this.session = session;
	}

	/** Watches the entities that a persistence context contains now. */
	static void watch(EntityManager manager) {
		if (!(manager.getDelegate() instanceof SessionImplementor session)) {
			return;
		}
		StaleEntities check = (StaleEntities) session.getProperties().get(PROPERTY);
		if (check == null) {
			check = new StaleEntities(session);
			session.setProperty(PROPERTY, check);
			session.addEventListeners(check);
		}
		check.loadedBeforeLock.clear();
		for (Map.Entry<Object, EntityEntry> each : session.getPersistenceContextInternal()
			.reentrantSafeEntityEntries()) {
			EntityEntry entry = each.getValue();
			// A version, or the row lock of an earlier write, already protects a row.
			if (entry.isExistsInDatabase() && entry.getLoadedState() != null && !entry.getPersister().isVersioned()
					&& entry.getLockMode() != LockMode.WRITE) {
				check.loadedBeforeLock.put(each.getKey(), entry.getLoadedState());
			}
		}
	}

	@Override
	@SuppressWarnings("ReferenceEquality") // A refresh replaces the array.
	public void flushStart() {
		for (Object entity : new ArrayList<>(this.loadedBeforeLock.keySet())) {
			Object[] loaded = this.loadedBeforeLock.get(entity);
			EntityEntry entry = this.session.getPersistenceContextInternal().getEntry(entity);
			if (entry == null || loaded == null || entry.getStatus() != Status.MANAGED
					|| entry.getLoadedState() != loaded) {
				this.loadedBeforeLock.remove(entity);
			}
			else if (entry.getPersister()
				.findDirty(entry.getPersister().getValues(entity), loaded, entity, this.session) != null) {
				compareWithRow(entry.getPersister(), entry.getId(), loaded);
				this.loadedBeforeLock.remove(entity);
			}
		}
	}

	@Override
	public void partialFlushStart() {
		flushStart();
	}

	private void compareWithRow(EntityPersister type, Object id, Object[] loaded) {
		Object[] row = type.getDatabaseSnapshot(id, this.session);
		for (int i = 0; row != null && i < loaded.length; i++) {
			// The database can have filled in a column that the insert has left out.
			boolean defaulted = loaded[i] == null && (type.getMappedClass().isAnnotationPresent(DynamicInsert.class)
					|| !type.getPropertyInsertability()[i]);
			if (type.getPropertyTypes()[i] instanceof BasicType && type.getPropertyUpdateability()[i] && !defaulted
					&& differs(loaded[i], row[i])) {
				throw new OptimisticLockException(
						("The entity %s with the ID %s was not saved, because it was loaded before a "
								+ "cluster lock was acquired, and its attribute '%s' has since changed in the database. Load or refresh "
								+ "the entity while you hold the lock, and set spring.jpa.open-in-view=false in a web application.")
							.formatted(type.getEntityName(), id, type.getPropertyNames()[i]));
			}
		}
	}

	/**
	 * Returns whether two values certainly differ. A database rounds or pads some values,
	 * such as timestamps, so they can differ from what this session has written earlier.
	 */
	private static boolean differs(@Nullable Object loaded, @Nullable Object stored) {
		if (loaded instanceof BigDecimal before && stored instanceof BigDecimal now) {
			return before.subtract(now).abs().compareTo(now.ulp()) >= 0;
		}
		if (loaded instanceof String before) {
			return !before.stripTrailing().equals(Objects.toString(stored, "").stripTrailing());
		}
		boolean exact = loaded == null || loaded instanceof Integer || loaded instanceof Long || loaded instanceof Short
				|| loaded instanceof Boolean || loaded instanceof Enum || loaded instanceof UUID;
		return exact && !Objects.equals(loaded, stored);
	}

}
