package io.submarine.cluster.metadata;

import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.QueryReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.ParameterizedTypeReference;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** Converts values to bytes and back, and reports the values that cannot be converted. */
final class ValueCodec {

	static final ParameterizedTypeReference<byte[]> BYTES = ParameterizedTypeReference.forType(byte[].class);

	private static final Logger logger = LoggerFactory.getLogger(ClusterMetadataOperations.class);

	private static final int MAX_REPORTED = 1_000;

	/**
	 * The sets of unreadable values that were logged, so that a list that is polled logs
	 * once.
	 */
	private final Set<Long> reported = new HashSet<>();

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
					what + " not applied: null is no value; delete the entry instead", null);
		}
		if (value instanceof byte[] bytes) {
			return ByteString.copyFrom(bytes);
		}
		try {
			// The contract of the serializer forbids it to change this array.
			return UnsafeByteOperations
				.unsafeWrap((type != null) ? this.serializer.serialize(value, type) : this.serializer.serialize(value));
		}
		catch (RuntimeException ex) {
			throw new NotAppliedException(Reason.INVALID_REQUEST,
					"%s not applied: a value of %s cannot be serialized: %s".formatted(what, value.getClass().getName(),
							ex.getMessage()),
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
				throw new IllegalArgumentException("it is null");
			}
			Class<?> raw = (type instanceof Class<?> plain) ? plain : ResolvableType.forType(type).toClass();
			return (T) ClassUtils.resolvePrimitiveIfNecessary(raw).cast(value);
		}
		catch (RuntimeException ex) {
			throw new ReadFailedException("the value of '%s' (%s bytes) cannot be read as %s: %s".formatted(key,
					bytes.length, type.getTypeName(), ex.getMessage()), ex);
		}
	}

	<T> MetadataEntry<T> entry(Entry entry, ParameterizedTypeReference<T> type) {
		return new MetadataEntry<>(entry.getKey(), read(entry.getKey(), entry.getValue(), type),
				entry.getCreateRevision(), entry.getModRevision(), entry.getVersion(), entry.getLeaseId());
	}

	/** An entry that cannot be read does not hide the others. */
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
		if (!unreadable.isEmpty() && isNews(fingerprint)) {
			logger.warn("{} leaves out {} of {} entries: see MetadataList.unreadable(). The first: {}", what,
					unreadable.size(), found.getList().getEntriesCount(),
					unreadable.values().iterator().next().getMessage());
		}
		return new MetadataList<>(entries, unreadable, found.getList().getMore(), found.getRevision(),
				Duration.ofMillis(found.getStalenessMillis()));
	}

	private synchronized boolean isNews(long fingerprint) {
		if (this.reported.size() == MAX_REPORTED) {
			this.reported.clear();
		}
		return this.reported.add(fingerprint);
	}

}
