package io.submarine.cluster.internal.support.json;

import java.sql.Timestamp;
import java.time.Instant;
import java.util.Date;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.jdk.JavaUtilDateSerializer;

/**
 * Stores a {@link Timestamp} with all of its digits. Databases return microseconds, but
 * Jackson writes and reads only milliseconds. Other dates keep Jackson's format.
 */
@SuppressWarnings("JavaUtilDate") // Applications store these classes.
final class ExactTimestamps extends ValueSerializerModifier {

	private static final long serialVersionUID = 1L;

	/** A runtime that is built with jlink may lack the module {@code java.sql}. */
	private static final boolean AVAILABLE = ModuleLayer.boot().findModule("java.sql").isPresent();

	private static final Pattern PRECISE = Pattern.compile("[-+\\d]+T[\\d:]+\\.\\d{4,9}Z");

	@Override
	public ValueSerializer<?> modifySerializer(SerializationConfig config, BeanDescription.Supplier bean,
			ValueSerializer<?> serializer) {
		return (serializer.getClass() != JavaUtilDateSerializer.class) ? serializer : new JavaUtilDateSerializer() {

			@Override
			public void serialize(Date date, JsonGenerator generator, SerializationContext context) {
				if (extraNanos(date) != 0) {
					generator.writeString(date.toInstant().toString());
				}
				else {
					super.serialize(date, generator, context);
				}
			}

		};
	}

	/**
	 * Returns the timestamp if the text has more digits than Jackson would keep. Also a
	 * {@code Date} is then read as a timestamp, as Hibernate loads it.
	 */
	static @Nullable Object read(String text, Class<?> type) {
		return (AVAILABLE && (type == Date.class || type == Timestamp.class) && PRECISE.matcher(text).matches())
				? Timestamp.from(Instant.parse(text)) : null;
	}

	static boolean isSameTime(Date first, Date second) {
		return first.getTime() == second.getTime() && extraNanos(first) == extraNanos(second);
	}

	/** Returns the nanoseconds within the millisecond. */
	static int extraNanos(Date date) {
		return (AVAILABLE && date instanceof Timestamp timestamp) ? timestamp.getNanos() % 1_000_000 : 0;
	}

}
