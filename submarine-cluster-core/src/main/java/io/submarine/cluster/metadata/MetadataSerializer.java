package io.submarine.cluster.metadata;

import java.lang.reflect.Type;

import org.jspecify.annotations.Nullable;

/**
 * Converts values to the bytes that are stored, and back. One serializer handles all
 * types except {@code byte[]}, which is stored unchanged. An implementation must be
 * thread-safe, must never take a class name from stored bytes, and must read the bytes
 * that earlier versions of the application wrote.
 */
public interface MetadataSerializer {

	/**
	 * Writes a value.
	 * @param value the value
	 * @return the bytes; the serializer must not change them later
	 * @throws RuntimeException if the value cannot be written, or could not be read back
	 * whole; it becomes the cause of an {@code INVALID_REQUEST}
	 */
	byte[] serialize(Object value);

	/**
	 * Writes a value whose readers use a known type, as in an update. The default
	 * implementation ignores the type.
	 * @param value the value
	 * @param type the type as which it is read
	 * @return as for {@link #serialize(Object)}
	 * @throws RuntimeException as for {@link #serialize(Object)}
	 */
	default byte[] serialize(Object value, Type type) {
		return serialize(value);
	}

	/**
	 * Reads a value.
	 * @param bytes a copy of the stored bytes
	 * @param type the type of the value
	 * @return a value of that type; {@code null} is reported as unreadable
	 * @throws RuntimeException if the bytes are not a value of that type; it becomes the
	 * cause of a {@link io.submarine.cluster.ReadFailedException}
	 */
	@Nullable Object deserialize(byte[] bytes, Type type);

}
