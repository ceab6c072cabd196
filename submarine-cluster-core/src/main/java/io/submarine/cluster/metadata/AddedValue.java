package io.submarine.cluster.metadata;

import java.lang.ref.SoftReference;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.protocol.RequestLimits;
import io.submarine.cluster.internal.support.json.CheckedJson;
import io.submarine.cluster.internal.support.json.DefaultMapper;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.BeanUtils;
import org.springframework.core.ResolvableType;

/**
 * The content that an object had when it was added to a {@link Transaction}. The
 * serializer is unknown until the commit, so the content is recorded as default JSON. If
 * the commit needs another format, it has to serialize the object itself, and fails if
 * the object has changed.
 *
 * @param object the application's object
 * @param json the recorded content, or {@code null} if the object has no default JSON
 * @param verified whether the JSON is known to survive the round trip
 * @param type the {@link #typeWithProperties type} of a value that is stored
 */
@SuppressWarnings("ArrayRecordComponent") // This record is never compared.
record AddedValue(Object object, byte @Nullable [] json, boolean verified, @Nullable ResolvableType type) {

	/** A strong reference would keep the classes of a restarted application loaded. */
	private static volatile SoftReference<CheckedJson> recorder = new SoftReference<>(null);

	/** Records a value, which the default serializer can then store as it is. */
	static AddedValue ofValue(Object value) {
		try {
			byte[] json = recorder().write(value, null, RequestLimits.VALUE_BYTES);
			return new AddedValue(value, json, true, (json != null) ? typeWithProperties(value) : null);
		}
		catch (RuntimeException ex) {
			byte[] json = uncheckedJson(value);
			return new AddedValue(value, json, false, (json != null) ? typeWithProperties(value) : null);
		}
	}

	/** Records an event or the data of a task. */
	static AddedValue of(Object object) {
		return new AddedValue(object, uncheckedJson(object), false, null);
	}

	private static byte @Nullable [] uncheckedJson(Object object) {
		try {
			return recorder().writeUnchecked(object, null, RequestLimits.VALUE_BYTES);
		}
		catch (RuntimeException ex) {
			// The serializer of the commit either supports the object or reports it.
			return null;
		}
	}

	private static CheckedJson recorder() {
		CheckedJson json = recorder.get();
		if (json == null) {
			json = new CheckedJson(new DefaultMapper());
			recorder = new SoftReference<>(json);
		}
		return json;
	}

	/**
	 * Returns the type as which the caller has read a value, or {@code null} if a value
	 * of that type cannot have unknown properties.
	 */
	static @Nullable ResolvableType typeWithProperties(@Nullable Object value) {
		if (value instanceof Map<?, ?> map) {
			ResolvableType values = elementType(map.values());
			return (values != null)
					? ResolvableType.forClassWithGenerics(Map.class, ResolvableType.forClass(String.class), values)
					: null;
		}
		if (value instanceof Collection<?> collection) {
			ResolvableType elements = elementType(collection);
			return (elements != null) ? ResolvableType.forClassWithGenerics(List.class, elements) : null;
		}
		return (value == null || BeanUtils.isSimpleProperty(value.getClass())) ? null
				: ResolvableType.forClass(value.getClass());
	}

	private static @Nullable ResolvableType elementType(Collection<?> elements) {
		// Elements of different classes are untyped, so one simple element decides.
		return elements.stream()
			.takeWhile((element) -> element == null || !BeanUtils.isSimpleProperty(element.getClass()))
			.map(AddedValue::typeWithProperties)
			.filter(Objects::nonNull)
			.findFirst()
			.orElse(null);
	}

	void checkUnchanged(String what) {
		if (this.json != null && !recorder().describes(this.json, this.object)) {
			throw new NotAppliedException(Reason.INVALID_REQUEST,
					"%s was not applied because a %s was changed after it had been added to the transaction. Add a separate object in each step."
						.formatted(what, this.object.getClass().getName()),
					null);
		}
	}

}
