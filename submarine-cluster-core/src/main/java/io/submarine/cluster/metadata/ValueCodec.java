package io.submarine.cluster.metadata;

import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.ExpiryTime;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.RequestLimits;
import io.submarine.cluster.internal.support.json.UnreadableValueException;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ParameterizedTypeReference;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * Serializes and deserializes values with the {@link MetadataSerializer}, and translates
 * its failures to {@link NotAppliedException} for writes and {@link ReadFailedException}
 * for reads.
 */
final class ValueCodec {

	static final ParameterizedTypeReference<byte[]> BYTES = ParameterizedTypeReference.forType(byte[].class);

	private final MetadataSerializer serializer;

	/** Merges JSON, also on behalf of another serializer. */
	private final JsonMetadataSerializer standard;

	private volatile boolean countersChecked;

	ValueCodec(MetadataSerializer serializer) {
		this.serializer = serializer;
		this.standard = (serializer instanceof JsonMetadataSerializer json) ? json : new JsonMetadataSerializer();
	}

	ByteString write(String what, @Nullable Object value) {
		return write(what, value, null);
	}

	ByteString write(String what, @Nullable Object value, @Nullable Type type) {
		if (value == null) {
			throw new NotAppliedException(Reason.INVALID_REQUEST,
					what + " was not applied because the value is null. To remove the entry, use delete instead.",
					null);
		}
		if (value instanceof byte[] bytes) {
			return ByteString.copyFrom(checkSize(what, bytes));
		}
		byte[] bytes;
		try {
			bytes = this.standard.equals(this.serializer)
					? this.standard.json.write(value, type, RequestLimits.VALUE_BYTES)
					: (type != null) ? this.serializer.serialize(value, type) : this.serializer.serialize(value);
		}
		catch (RuntimeException ex) {
			if (ex instanceof NotAppliedException rejected && rejected.reason() == Reason.LIMIT_EXCEEDED) {
				throw tooLarge(what);
			}
			throw new NotAppliedException(Reason.INVALID_REQUEST,
					"%s was not applied because a value of type %s cannot be serialized. Cause: %s".formatted(what,
							value.getClass().getName(), ex.getMessage()),
					ex);
		}
		return wrap(what, bytes);
	}

	/** Returns whether the recorded JSON is what this codec would have written. */
	boolean canStore(AddedValue added) {
		return added.verified() && this.standard.equals(this.serializer) && this.standard.json.hasDefaultMapper();
	}

	static ByteString wrap(String what, byte @Nullable [] bytes) {
		// No defensive copy is needed, because the MetadataSerializer contract forbids
		// modifying the returned array.
		return UnsafeByteOperations.unsafeWrap(checkSize(what, bytes));
	}

	private static byte[] checkSize(String what, byte @Nullable [] bytes) {
		if (bytes == null || bytes.length > RequestLimits.VALUE_BYTES) {
			throw tooLarge(what);
		}
		return bytes;
	}

	private static NotAppliedException tooLarge(String what) {
		return new NotAppliedException(Reason.LIMIT_EXCEEDED,
				"%s was not applied because the value is too large: %s.".formatted(what, RequestLimits.VALUE_TOO_LARGE),
				null);
	}

	/**
	 * Returns the changed value together with the properties of the stored value that the
	 * type does not know.
	 */
	ByteString keepUnknown(String what, ByteString stored, ByteString changed, Type type) {
		if (type == byte[].class) {
			return changed;
		}
		try {
			return UnsafeByteOperations.unsafeWrap(this.standard.equals(this.serializer)
					? this.standard.json.keepUnknown(stored.toByteArray(), changed.toByteArray(), type)
					: this.standard.json.keepUnknown(stored.toByteArray(), changed.toByteArray(),
							(bytes) -> this.serializer.serialize(deserialize(bytes, type), type)));
		}
		catch (RuntimeException ex) {
			throw new NotAppliedException(Reason.INVALID_REQUEST,
					"%s was not applied because the stored value has properties that %s does not know, and they cannot be kept. %s"
						.formatted(what, type.getTypeName(), ex.getMessage()),
					ex);
		}
	}

	@SuppressWarnings("unchecked")
	<T> T read(String key, ByteString stored, ParameterizedTypeReference<T> reference) {
		byte[] bytes = stored.toByteArray();
		Type type = reference.getType();
		try {
			return (T) ((type == byte[].class) ? bytes : deserialize(bytes, type));
		}
		catch (UnreadableValueException ex) {
			throw new ReadFailedException("The value of key '%s' (%s bytes) cannot be deserialized to %s. Cause: %s"
				.formatted(key, bytes.length, type.getTypeName(), ex.getMessage()), ex);
		}
	}

	private Object deserialize(byte[] bytes, Type type) {
		return UnreadableValueException.guard(() -> {
			Class<?> raw = (type instanceof Class<?> plain) ? plain : ResolvableType.forType(type).toClass();
			return ClassUtils.resolvePrimitiveIfNecessary(raw).cast(this.serializer.deserialize(bytes, type));
		});
	}

	<T> MetadataEntry<T> entry(Entry entry, ParameterizedTypeReference<T> type) {
		return new MetadataEntry<>(entry.getKey(), read(entry.getKey(), entry.getValue(), type),
				entry.getCreateRevision(), entry.getModRevision(), entry.getVersion(), entry.getLeaseId(),
				ExpiryTime.of(entry).orElse(null));
	}

	<T> MetadataList<T> list(String what, QueryReply found, List<Entry> stored, ParameterizedTypeReference<T> type,
			ReadOptions options) {
		Comparator<String> order = options.descending ? Comparator.reverseOrder() : null;
		List<MetadataEntry<T>> entries = new ArrayList<>(stored.size());
		SortedMap<String, ReadFailedException> unreadable = new TreeMap<>(order);
		for (Entry entry : stored) {
			try {
				entries.add(entry(entry, type));
			}
			catch (ReadFailedException ex) {
				if (!options.skipUnreadable) {
					throw new ReadFailedException(
							"%s failed. To get the other entries, pass ReadOptions.skipUnreadable(). %s".formatted(what,
									ex.getMessage()),
							ex.getCause());
				}
				unreadable.put(entry.getKey(), ex);
			}
		}
		if (order != null) {
			// Servers reverse only pages.
			entries.sort(Comparator.comparing(MetadataEntry::key, order));
		}
		return new MetadataList<>(entries, unreadable, found.getList().getMore(), found.getRevision(),
				Duration.ofMillis(found.getStalenessMillis()));
	}

	/**
	 * Verifies that the serializer does not mistake a counter, which is decimal text, for
	 * another number. A serializer that rejects counters is safe.
	 */
	void checkCounters(String what) {
		// A binary format may accept only certain lengths.
		if (!this.countersChecked && LongStream.of(1, 1234, 12345678).anyMatch(this::misreadsCounter)) {
			throw new NotAppliedException(Reason.INVALID_REQUEST,
					what + " was not applied because counters are stored as decimal text, which the application's "
							+ "MetadataSerializer would read as a different number. Use update instead.",
					null);
		}
		this.countersChecked = true;
	}

	private boolean misreadsCounter(long value) {
		try {
			return read("counter", ByteString.copyFromUtf8(Long.toString(value)),
					ParameterizedTypeReference.<Long>forType(Long.class)) != value;
		}
		catch (ReadFailedException ex) {
			return false;
		}
	}

}
