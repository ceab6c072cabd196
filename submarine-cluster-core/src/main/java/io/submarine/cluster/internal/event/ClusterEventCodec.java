package io.submarine.cluster.internal.event;

import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.internal.feed.EventMessage;
import io.submarine.cluster.internal.feed.EventPublished;
import io.submarine.cluster.internal.json.CheckedJson;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;

import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;

/**
 * Writes events as JSON and reads them. Only the registered name of an event's type
 * decides which class is instantiated: class names in the JSON are ignored. Thread-safe.
 */
final class ClusterEventCodec {

	private static final int MAX_NAME = 128;

	private static final Pattern NAME = Pattern.compile("[a-z0-9]+([.-][a-z0-9]+)*");

	/** The allow-list: classes by the names of their types. */
	private final Map<String, Class<?>> types = new ConcurrentSkipListMap<>();

	/** The names of types by the classes of payloads, subclasses included. */
	private final Map<Class<?>, String> names = new ConcurrentHashMap<>();

	private final CheckedJson json;

	/**
	 * Uses a copy of the mapper, which ignores unknown properties: a newer member may
	 * send them.
	 */
	ClusterEventCodec(Collection<Class<?>> types, JsonMapper mapper) {
		types.forEach(this::register);
		this.json = new CheckedJson(mapper.rebuild()
			.disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
			.deactivateDefaultTyping()
			// Allows no class, even if a payload asks for class names in its JSON.
			.polymorphicTypeValidator(BasicPolymorphicTypeValidator.builder().build())
			.build());
	}

	/**
	 * Adds the type of a class to the allow-list, because code of the application names
	 * the class. Returns the name of the type; {@code null} if neither the class nor a
	 * supertype is annotated.
	 */
	@Nullable String register(Class<?> payload) {
		String known = this.names.get(payload);
		if (known != null) {
			return known;
		}
		MergedAnnotation<ClusterEventType> annotation = MergedAnnotations.from(payload, SearchStrategy.TYPE_HIERARCHY)
			.get(ClusterEventType.class);
		if (!(annotation.getSource() instanceof Class<?> type)) {
			return null;
		}
		String name = annotation.getString(MergedAnnotation.VALUE);
		if (name.length() > MAX_NAME || !NAME.matcher(name).matches()) {
			throw new IllegalArgumentException(
					"event type '%s' of %s: a name is words of lower-case letters and digits, joined by '.' or '-', of at most %s characters"
						.formatted(name, type.getName(), MAX_NAME));
		}
		Class<?> other = this.types.putIfAbsent(name, type);
		if (other != null && other != type) {
			throw new IllegalArgumentException("event type '%s' is the name of both %s and %s: rename one of them"
				.formatted(name, other.getName(), type.getName()));
		}
		this.names.put(payload, name);
		return name;
	}

	Set<String> types() {
		return this.types.keySet();
	}

	/**
	 * The class of a type's payloads; {@code null} if the type is not registered here.
	 */
	@Nullable Class<?> payloadOf(String type) {
		return this.types.get(type);
	}

	EventMessage write(String id, String origin, Object payload) {
		try {
			String type = register(payload.getClass());
			if (type == null) {
				throw new IllegalArgumentException(
						"%s has no @ClusterEventType".formatted(payload.getClass().getName()));
			}
			return new EventMessage(id, type, origin,
					this.json.write(payload, Objects.requireNonNull(this.types.get(type))));
		}
		catch (RuntimeException ex) {
			throw new NotAppliedException(Reason.INVALID_REQUEST, "event not published: " + ex.getMessage(), ex);
		}
	}

	ClusterEvent<?> read(EventPublished event) {
		Class<?> type = this.types.get(event.type());
		if (type == null) {
			throw unreadable(event, "its type is not registered here", null);
		}
		Object payload;
		try {
			payload = this.json.read(event.payload(), type);
		}
		catch (RuntimeException ex) {
			throw unreadable(event, "%s: %s".formatted(type.getName(), ex.getMessage()), ex);
		}
		if (payload == null) {
			throw unreadable(event, "it is null", null);
		}
		return withPayload(event, payload);
	}

	private static UnreadableEventException unreadable(EventPublished event, String reason, @Nullable Throwable cause) {
		return new UnreadableEventException("the payload of event %s of type '%s' from '%s' cannot be read: %s"
			.formatted(event.id(), event.type(), event.origin(), reason), cause);
	}

	/** Returns the event with its JSON as payload. */
	static ClusterEvent<byte[]> readRaw(EventPublished event) {
		return withPayload(event, event.payload());
	}

	private static <T> ClusterEvent<T> withPayload(EventPublished event, T payload) {
		return new ClusterEvent<>(event.id(), event.type(), event.origin(),
				event.target().isEmpty() ? null : event.target(), event.revision(), event.time(), payload);
	}

	/** The payload cannot be read as its type. Another attempt would fail, too. */
	static final class UnreadableEventException extends RuntimeException {

		private static final long serialVersionUID = 1L;

		UnreadableEventException(String message, @Nullable Throwable cause) {
			super(message, cause);
		}

	}

}
