package io.submarine.cluster.bridge.session;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.NotSerializableException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.concurrent.Loggers;
import io.submarine.cluster.internal.security.RateLimitedLog;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ConfigurableObjectInputStream;

/**
 * Converts session attributes to and from bytes with Java serialization, which is the
 * only format that all of Spring Security's types support without configuration.
 * Thread-safe.
 */
final class AttributeSerializer {

	/** Rejects an object graph before its deserialization overflows the stack. */
	static final int MAX_DEPTH = 200;

	private static final ObjectInputFilter LIMITS = ObjectInputFilter.Config.createFilter("maxdepth=" + MAX_DEPTH);

	private final RateLimitedLog log = new RateLimitedLog(Loggers.get(AttributeSerializer.class));

	private final @Nullable ClassLoader classLoader;

	AttributeSerializer(@Nullable ClassLoader classLoader) {
		this.classLoader = classLoader;
	}

	ByteString serialize(String name, Object value) {
		ByteArrayOutputStream bytes = new ByteArrayOutputStream(2048);
		try (ObjectOutputStream output = new ObjectOutputStream(bytes)) {
			output.writeObject(value);
		}
		catch (IOException ex) {
			throw new IllegalArgumentException(
					("Cannot serialize the session attribute '%s' of type %s (%s). The session is not saved. "
							+ "The attribute and all objects that it refers to must implement java.io.Serializable.")
						.formatted(name, value.getClass().getName(), describe(ex)));
		}
		return ByteString.copyFrom(bytes.toByteArray());
	}

	/**
	 * Returns the attribute, or logs a warning and returns {@code null} if it is
	 * unreadable.
	 */
	@Nullable Object deserialize(String name, ByteString bytes) {
		try (ObjectInputStream input = new ConfigurableObjectInputStream(bytes.newInput(), this.classLoader)) {
			// A stream's filter replaces the JVM-wide filter unless the two are merged.
			input.setObjectInputFilter(ObjectInputFilter.merge(LIMITS, input.getObjectInputFilter()));
			return input.readObject();
		}
		catch (IOException | ClassNotFoundException | RuntimeException | LinkageError ex) {
			this.log
				.warn(("Cannot deserialize the session attribute '%s' (%s). This instance treats such sessions as absent, "
						+ "so their users have to log in again. Check that the attribute's classes are compatible between your releases, "
						+ "that jdk.serialFilter allows them, and that the objects are nested at most %s levels deep.")
					.formatted(name, describe(ex), MAX_DEPTH));
			return null;
		}
	}

	/**
	 * Includes the exception's message only if it is known to consist of class names.
	 * Other messages can quote the contents of the attribute.
	 */
	private static String describe(Throwable failure) {
		boolean safe = failure instanceof ClassNotFoundException || failure instanceof InvalidClassException
				|| failure instanceof NotSerializableException || failure instanceof NoClassDefFoundError;
		return safe ? failure.toString() : failure.getClass().getName();
	}

}
