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
import io.submarine.cluster.internal.client.feed.EventMessage;
import io.submarine.cluster.internal.client.feed.EventPublished;
import io.submarine.cluster.internal.protocol.RequestLimits;
import io.submarine.cluster.internal.support.json.CheckedJson;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;

/**
 * Serializes events to JSON and deserializes them. The class to instantiate is determined
 * only by the event's registered type name. Within the payload, only declared subtypes
 * are allowed, so a sender cannot cause arbitrary classes to be instantiated.
 * Thread-safe.
 */
final class ClusterEventCodec {

	private static final int MAX_NAME = 128;

	private static final Pattern NAME = Pattern.compile("[a-z0-9]+([.-][a-z0-9]+)*");

	/**
	 * The allowlist of classes that may be deserialized, by event type name.
	 */
	private final Map<String, Class<?>> types = new ConcurrentSkipListMap<>();

	/**
	 * The event type name for each payload class, including subclasses of annotated
	 * classes.
	 */
	private final Map<Class<?>, String> names = new ConcurrentHashMap<>();

	private final CheckedJson json;

	/**
	 * Creates a codec that uses a copy of the given mapper. The copy ignores unknown
	 * properties, because an instance that runs a newer version of the application may
	 * send additional properties.
	 */
	ClusterEventCodec(Collection<Class<?>> types, JsonMapper mapper) {
		types.forEach(this::register);
		this.json = new CheckedJson(mapper,
				(builder) -> builder.disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
					.deactivateDefaultTyping()
					.polymorphicTypeValidator(new DeclaredSubtypes()));
	}

	/**
	 * Adds the event type of the given class to the allowlist. The class is trusted
	 * because application code refers to it. Returns the event type name, or {@code null}
	 * if neither the class nor any of its supertypes is annotated with
	 * {@link ClusterEventType}.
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
					("The event type name '%s' of %s is invalid. A name must consist of words of lowercase "
							+ "letters and digits, separated by '.' or '-', and can have at most %s characters.")
						.formatted(name, type.getName(), MAX_NAME));
		}
		Class<?> other = this.types.putIfAbsent(name, type);
		if (other != null && other != type) {
			throw new IllegalArgumentException(
					("The event type name '%s' is used by both %s and %s. Change the name in one of the "
							+ "@ClusterEventType annotations.")
						.formatted(name, other.getName(), type.getName()));
		}
		this.names.put(payload, name);
		return name;
	}

	Set<String> types() {
		return this.types.keySet();
	}

	/**
	 * Returns the payload class of an event type, or {@code null} if the type is not
	 * registered on this instance.
	 */
	@Nullable Class<?> payloadOf(String type) {
		return this.types.get(type);
	}

	EventMessage write(String id, String origin, Object payload) {
		String type;
		byte[] bytes;
		try {
			type = register(payload.getClass());
			if (type == null) {
				throw new IllegalArgumentException(
						"%s is not annotated with @ClusterEventType".formatted(payload.getClass().getName()));
			}
			bytes = this.json.write(payload, Objects.requireNonNull(this.types.get(type)), RequestLimits.VALUE_BYTES);
		}
		catch (RuntimeException ex) {
			throw new NotAppliedException(Reason.INVALID_REQUEST,
					"The event was not published. Cause: " + ex.getMessage(), ex);
		}
		if (bytes == null) {
			throw new NotAppliedException(Reason.LIMIT_EXCEEDED,
					"The event was not published because %s.".formatted(RequestLimits.VALUE_TOO_LARGE), null);
		}
		return new EventMessage(id, type, origin, bytes);
	}

	ClusterEvent<?> read(EventPublished event) {
		Class<?> type = this.types.get(event.type());
		if (type == null) {
			throw unreadable(event, "the event type is not registered on this instance", null);
		}
		Object payload;
		try {
			payload = this.json.read(event.payload(), type);
		}
		catch (RuntimeException ex) {
			throw unreadable(event, "%s: %s".formatted(type.getName(), ex.getMessage()), ex);
		}
		if (payload == null) {
			throw unreadable(event, "the payload is null", null);
		}
		return withPayload(event, payload);
	}

	private static UnreadableEventException unreadable(EventPublished event, String reason, @Nullable Throwable cause) {
		return new UnreadableEventException("Cannot read the payload of event %s of type '%s' from '%s': %s"
			.formatted(event.id(), event.type(), event.origin(), reason), cause);
	}

	/**
	 * Returns the event with its raw JSON bytes as the payload.
	 */
	static ClusterEvent<byte[]> readRaw(EventPublished event) {
		return withPayload(event, event.payload());
	}

	private static <T> ClusterEvent<T> withPayload(EventPublished event, T payload) {
		return new ClusterEvent<>(event.id(), event.type(), event.origin(),
				event.target().isEmpty() ? null : event.target(), event.revision(), event.time(), payload);
	}

	/**
	 * Thrown when an event's payload cannot be deserialized to the class of its event
	 * type. Delivery is not retried, because another attempt would fail in the same way.
	 */
	static final class UnreadableEventException extends RuntimeException {

		private static final long serialVersionUID = 1L;

		UnreadableEventException(String message, @Nullable Throwable cause) {
			super(message, cause);
		}

	}

}
