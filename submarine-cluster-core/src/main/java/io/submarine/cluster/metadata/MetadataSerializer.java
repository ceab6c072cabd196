package io.submarine.cluster.metadata;

import java.lang.reflect.Type;

import org.jspecify.annotations.Nullable;

/**
 * Strategy interface for converting values to and from the bytes that are stored in the
 * key-value store. A single serializer handles all value types except {@code byte[]},
 * which is stored unchanged. The default implementation is
 * {@link JsonMetadataSerializer}.
 * <p>
 * Implementations must be thread-safe and must be able to read the bytes written by
 * earlier versions of the application. They must never use a class name found in the
 * stored bytes to decide which class to instantiate. If the bytes are JSON, an update
 * keeps the stored properties that the serializer ignores. With any other format, the
 * value's class itself has to keep the fields that it does not know.
 */
public interface MetadataSerializer {

	/**
	 * Serializes a value.
	 * @param value the value to serialize
	 * @return the serialized bytes. The array is used without being copied, so the
	 * serializer must not modify it afterward
	 * @throws RuntimeException if the value cannot be serialized, or could not be
	 * deserialized again without losing data. The exception becomes the cause of a
	 * {@link io.submarine.cluster.NotAppliedException} with the reason
	 * {@code INVALID_REQUEST}
	 */
	byte[] serialize(Object value);

	/**
	 * Serializes a value that will be deserialized to a known type, as is the case for
	 * {@link ClusterMetadataOperations#update}. The default implementation ignores the
	 * type and calls {@link #serialize(Object)}.
	 * @param value the value to serialize
	 * @param type the type that the value will be deserialized to
	 * @return the serialized bytes, which the serializer must not modify afterward
	 * @throws RuntimeException under the same conditions as {@link #serialize(Object)}
	 */
	default byte[] serialize(Object value, Type type) {
		return serialize(value);
	}

	/**
	 * Deserializes a stored value.
	 * @param bytes a copy of the stored bytes
	 * @param type the type to deserialize the value to
	 * @return a value of the given type. A {@code null} result is treated as a
	 * deserialization failure
	 * @throws RuntimeException if the bytes cannot be deserialized to the given type. The
	 * exception becomes the cause of a {@link io.submarine.cluster.ReadFailedException}
	 */
	@Nullable Object deserialize(byte[] bytes, Type type);

}
