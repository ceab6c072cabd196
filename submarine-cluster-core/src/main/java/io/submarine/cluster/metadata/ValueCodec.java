package io.submarine.cluster.metadata;

import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.ExpiryTime;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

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

	private static final Logger logger = Loggers.get(ClusterMetadataOperations.class);

	/**
	 * Remembers a fingerprint of each set of unreadable entries, so that an application
	 * that polls a list does not log the same warning on every call.
	 */
	private final LogLimiter unreadableWarning = new LogLimiter();

	private final LogLimiter counterWarning = new LogLimiter();

	private final MetadataSerializer serializer;

	ValueCodec(MetadataSerializer serializer) {
		this.serializer = serializer;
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
			return ByteString.copyFrom(bytes);
		}
		try {
			// No defensive copy is needed, because the MetadataSerializer contract
			// forbids modifying the returned array.
			return UnsafeByteOperations
				.unsafeWrap((type != null) ? this.serializer.serialize(value, type) : this.serializer.serialize(value));
		}
		catch (RuntimeException ex) {
			throw new NotAppliedException(Reason.INVALID_REQUEST,
					"%s was not applied because a value of type %s cannot be serialized. Cause: %s".formatted(what,
							value.getClass().getName(), ex.getMessage()),
					ex);
		}
	}

	@SuppressWarnings("unchecked")
	<T> T read(String key, ByteString stored, ParameterizedTypeReference<T> reference) {
		byte[] bytes = stored.toByteArray();
		Type type = reference.getType();
		try {
			Object value = (type == byte[].class) ? bytes : this.serializer.deserialize(bytes, type);
			if (value == null) {
				throw new IllegalArgumentException("The deserialized value is null");
			}
			Class<?> raw = (type instanceof Class<?> plain) ? plain : ResolvableType.forType(type).toClass();
			return (T) ClassUtils.resolvePrimitiveIfNecessary(raw).cast(value);
		}
		catch (RuntimeException ex) {
			throw new ReadFailedException("The value of key '%s' (%s bytes) cannot be deserialized to %s. Cause: %s"
				.formatted(key, bytes.length, type.getTypeName(), ex.getMessage()), ex);
		}
	}

	<T> MetadataEntry<T> entry(Entry entry, ParameterizedTypeReference<T> type) {
		return new MetadataEntry<>(entry.getKey(), read(entry.getKey(), entry.getValue(), type),
				entry.getCreateRevision(), entry.getModRevision(), entry.getVersion(), entry.getLeaseId(),
				ExpiryTime.of(entry).orElse(null));
	}

	/**
	 * Converts the reply to a list query. Entries that cannot be deserialized are
	 * collected separately, so that one bad value does not make the entire list fail.
	 */
	<T> MetadataList<T> list(String what, QueryReply found, ParameterizedTypeReference<T> type) {
		List<MetadataEntry<T>> entries = new ArrayList<>(found.getList().getEntriesCount());
		SortedMap<String, ReadFailedException> unreadable = new TreeMap<>();
		long fingerprint = 0;
		for (Entry entry : found.getList().getEntriesList()) {
			try {
				entries.add(entry(entry, type));
			}
			catch (ReadFailedException ex) {
				fingerprint = 31 * fingerprint + entry.getModRevision();
				unreadable.put(entry.getKey(), ex);
			}
		}
		if (!unreadable.isEmpty() && isFirstOccurrence(fingerprint)) {
			logger.warn(
					"The result of {} omits {} of {} entries because their values cannot be deserialized. "
							+ "MetadataList.unreadable() contains the affected keys. First failure: {}",
					what, unreadable.size(), found.getList().getEntriesCount(),
					unreadable.values().iterator().next().getMessage());
		}
		return new MetadataList<>(entries, unreadable, found.getList().getMore(), found.getRevision(),
				Duration.ofMillis(found.getStalenessMillis()));
	}

	private boolean isFirstOccurrence(long fingerprint) {
		// A fingerprint is obsolete as soon as one of its entries changes, so old
		// fingerprints must not suppress new warnings permanently.
		if (this.unreadableWarning.isFull()) {
			this.unreadableWarning.reset();
		}
		return this.unreadableWarning.onceFor(fingerprint);
	}

	/**
	 * Logs a warning if the serializer cannot read counters. Only the first counter is
	 * checked, because counters are incremented at a high rate.
	 */
	void checkCounter(String key, long value) {
		if (this.counterWarning.once() && !canReadCounter(key, value)) {
			logger.warn("The counter '{}' is stored as decimal text, which the application's MetadataSerializer does "
					+ "not read correctly. The result of increment is correct, but reading a counter as a number "
					+ "fails or returns a wrong value. Read counters as byte[] and parse the text.", key);
		}
	}

	private boolean canReadCounter(String key, long value) {
		try {
			return read(key, ByteString.copyFromUtf8(Long.toString(value)),
					ParameterizedTypeReference.<Long>forType(Long.class)) == value;
		}
		catch (ReadFailedException ex) {
			return false;
		}
	}

}
