package io.submarine.cluster.bridge.locking;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionEventListener;
import org.hibernate.collection.spi.PersistentCollection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.util.ReflectionUtils;

/**
 * Keeps the collections of entities usable across a refresh. Hibernate detaches each
 * collection of a refreshed entity and replaces it with a lazy one, although the
 * application may still refer to the old collection or rely on it being loaded.
 */
final class EntityCollections {

	private static final Logger logger = LoggerFactory.getLogger(ClusterLocks.class);

	private final List<Attribute> lazy = new ArrayList<>();

	private final List<Attribute> loaded = new ArrayList<>();

	private final Session session;

	EntityCollections(Session session, List<?> entities) {
		this.session = session;
		for (Object entity : entities) {
			Object owner = Hibernate.unproxy(entity);
			// Fields are accessed directly because setters can have side effects.
			ReflectionUtils.doWithFields(owner.getClass(), (field) -> {
				if (field.get(owner) instanceof PersistentCollection<?> collection) {
					(collection.wasInitialized() ? this.loaded : this.lazy)
						.add(new Attribute(owner, field, collection));
				}
			}, (field) -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible());
		}
	}

	/**
	 * Refreshes an entity without detaching the collections that were not loaded, which
	 * cannot be stale. Hibernate detaches only the collections that it finds in the
	 * fields, and reuses those that remain in the persistence context.
	 */
	void refresh(Object entity) {
		List<Attribute> hidden = this.lazy.stream().filter((attribute) -> !attribute.isReplaced()).toList();
		hidden.forEach((attribute) -> attribute.set(null));
		try {
			this.session.refresh(entity);
		}
		finally {
			for (Attribute attribute : hidden) {
				if (attribute.get() == null) {
					attribute.set(attribute.original());
				}
			}
		}
	}

	/**
	 * Loads the replacements of the collections that had been loaded, and arranges for
	 * changes to the old collections to be reported when the session ends.
	 */
	void reload(ClusterLock lock) {
		List<Attribute> replaced = this.loaded.stream()
			.filter((attribute) -> attribute.isReplaced() && this.session.contains(attribute.owner()))
			.toList();
		if (!replaced.isEmpty()) {
			replaced.forEach((attribute) -> Hibernate.initialize(attribute.get()));
			this.session.addEventListeners(new LostChanges(replaced, lock.toString()));
		}
	}

	private record Attribute(Object owner, Field field, PersistentCollection<?> original) {

		@Nullable Object get() {
			return ReflectionUtils.getField(this.field, this.owner);
		}

		void set(@Nullable Object value) {
			ReflectionUtils.setField(this.field, this.owner, value);
		}

		@SuppressWarnings("ReferenceEquality") // Calling equals would load the
												// collection.
		boolean isReplaced() {
			return get() != this.original;
		}

	}

	private record LostChanges(List<Attribute> replaced, String lock) implements SessionEventListener {

		@Override
		public void end() {
			for (Attribute attribute : this.replaced) {
				if (attribute.original().isDirty()) {
					logger.error("A change to the collection {}.{} was not saved, because it was made through a "
							+ "reference that was obtained before {} was acquired. Acquiring a lock replaces loaded "
							+ "collections, so get the collection from its entity again afterward.",
							attribute.owner().getClass().getName(), attribute.field().getName(), this.lock);
				}
			}
		}

	}

}
