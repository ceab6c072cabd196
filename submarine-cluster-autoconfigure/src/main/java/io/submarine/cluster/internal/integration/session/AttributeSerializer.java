package io.submarine.cluster.internal.integration.session;

import java.io.IOException;
import java.io.InvalidClassException;
import java.io.NotSerializableException;
import java.util.concurrent.atomic.LongAdder;

import com.google.protobuf.ByteString;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;

import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.StringUtils;

/**
 * Converts session attributes to and from bytes, and reports failures without revealing
 * the contents of an attribute. Thread-safe.
 */
final class AttributeSerializer {

	private static final int MAX_QUOTED_LENGTH = 500;

	private static final String LOGIN_FAILURE = "SPRING_SECURITY_LAST_EXCEPTION";

	private final RateLimitedLog log = new RateLimitedLog(Loggers.get(AttributeSerializer.class));

	private final RateLimitedLog omissionLog = new RateLimitedLog(Loggers.get(AttributeSerializer.class));

	private final LongAdder unreadable = new LongAdder();

	private final AttributeFormat format;

	AttributeSerializer(AttributeFormat format) {
		this.format = format;
	}

	/**
	 * Returns whether a value is the exception of a failed login and cannot be stored.
	 * Spring Security's Jackson modules support only a few of its exceptions. Rejecting
	 * the session would cause status 500, and so reveal that an account is locked.
	 */
	boolean omits(String name, Object value) {
		if (!LOGIN_FAILURE.equals(name)) {
			return false;
		}
		try {
			this.format.write(value, true);
			return false;
		}
		catch (IOException | ClassNotFoundException | RuntimeException | StackOverflowError ex) {
			this.omissionLog
				.warn(("The reason for a failed login is not stored in the session, because %s cannot be serialized and read again (%s). "
						+ "If your login page shows that reason, make your session serializer or deserialization filter accept the exception.")
					.formatted(value.getClass().getName(), describe(ex)));
			return true;
		}
	}

	ByteString serialize(String name, Object value) {
		return serialize(name, value, true);
	}

	/** Returns bytes that are only compared, and therefore do not need a trial read. */
	ByteString snapshot(String name, Object value) {
		return serialize(name, value, false);
	}

	private ByteString serialize(String name, Object value, boolean verify) {
		try {
			return ByteString.copyFrom(this.format.write(value, verify));
		}
		catch (NotAppliedException ex) {
			throw new IllegalArgumentException("The session is not saved because its attribute '%s' is too large: %s."
				.formatted(name, ex.getMessage()), ex);
		}
		catch (IOException | ClassNotFoundException | RuntimeException | StackOverflowError ex) {
			throw new IllegalArgumentException(
					("Cannot serialize the session attribute '%s' of type %s in a form that can be read again (%s). The session is not saved. "
							+ "The attribute and all objects that it refers to must implement java.io.Serializable and pass the "
							+ "deserialization limits and filters, or be supported by your own session serializer. This also applies to flash attributes.")
						.formatted(name, value.getClass().getName(), describe(ex)));
		}
	}

	/**
	 * Returns the attribute, or logs a warning and returns {@code null} if it is
	 * unreadable.
	 */
	@Nullable Object deserialize(String name, ByteString bytes) {
		try {
			return this.format.read(bytes.toByteArray());
		}
		catch (IOException | ClassNotFoundException | RuntimeException | LinkageError | StackOverflowError ex) {
			this.unreadable.increment();
			this.log.warn(
					("Cannot deserialize the session attribute '%s' (%s). The attribute is kept for instances that can read it. "
							+ "Check that the attribute's classes are compatible between your releases, "
							+ "and that all instances use the same serializer and deserialization filters.")
						.formatted(printable(name), printable(describe(ex))));
			return null;
		}
	}

	long unreadable() {
		return this.unreadable.sum();
	}

	/** Prevents a forged name of an attribute or class from adding lines to the log. */
	private static String printable(String text) {
		return StringUtils.truncate(text, MAX_QUOTED_LENGTH).replaceAll("\\p{Cntrl}", "?");
	}

	/**
	 * Includes the exception's message only if it is known to consist of class names or
	 * limits. Other messages can quote the contents of the attribute.
	 */
	private static String describe(Throwable thrown) {
		Throwable failure = NestedExceptionUtils.getMostSpecificCause(thrown);
		boolean safe = failure instanceof ClassNotFoundException || failure instanceof InvalidClassException
				|| failure instanceof NotSerializableException || failure instanceof NoClassDefFoundError
				|| (failure instanceof NotAppliedException rejected
						&& rejected.reason() == NotAppliedException.Reason.LIMIT_EXCEEDED);
		return safe ? failure.toString() : failure.getClass().getName();
	}

}
