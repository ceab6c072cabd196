package io.submarine.cluster.internal.integration.locking;

import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.TemporalAccessor;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.util.ReflectionUtils;

/**
 * Converts the key of a {@code @ClusterLocked} method to a part of a lock's name. Equal
 * keys must have the same name on every instance and in every release of this library,
 * because their locks would otherwise not exclude each other. The {@code toString} method
 * of a record does not qualify, because it is unspecified, ambiguous and can be
 * overridden.
 */
final class KeyNames {

	/**
	 * Prevents an argument such as 1E999999999 from filling the heap with zeros.
	 */
	private static final int MAX_PLAIN_SCALE = 100;

	/** These subclasses of {@link Date} have no instant. Their module may be absent. */
	private static final Set<String> LOCAL_JDBC_TYPES = Set.of("java.sql.Date", "java.sql.Time");

	private KeyNames() {
	}

	/**
	 * Returns the name of a key.
	 * @throws IllegalArgumentException if the key or a part of it has an unsupported type
	 */
	@SuppressWarnings("JavaUtilDate") // Applications pass this class.
	static String of(Object key) {
		return switch (key) {
			case Enum<?> constant -> constant.name();
			case Number number -> ofNumber(number);
			case CharSequence _, Character _, Boolean _, UUID _, Duration _, Period _, ZoneId _ -> key.toString();
			// A JDBC driver can return the same time with each instance's own offset.
			case OffsetDateTime time -> time.toInstant().toString();
			case ZonedDateTime time -> time.toInstant().toString();
			case TemporalAccessor time when time.getClass().getPackageName().equals("java.time") -> time.toString();
			case Date time ->
				LOCAL_JDBC_TYPES.contains(time.getClass().getName()) ? time.toString() : time.toInstant().toString();
			case List<?> parts -> ofParts(parts.stream());
			case Record value -> value.getClass().getName() + ofParts(
					Stream.of(value.getClass().getRecordComponents()).map((component) -> read(component, value)));
			default -> throw new IllegalArgumentException(
					("The key is or contains a %s, which may not have the same name on every instance. Use a string, "
							+ "a number, a boolean, a UUID, an enum constant, a date or time, or a record or list of those.")
						.formatted(key.getClass().getName()));
		};
	}

	private static String ofNumber(Number key) {
		Number number = ((key instanceof Double || key instanceof Float) && Double.isFinite(key.doubleValue()))
				? new BigDecimal(key.toString()) : key;
		// A database returns the ID 7 as 7.00 if its column has a scale.
		return (number instanceof BigDecimal decimal && Math.abs((long) decimal.scale()) <= MAX_PLAIN_SCALE)
				? decimal.stripTrailingZeros().toPlainString() : number.toString();
	}

	private static String ofParts(Stream<? extends @Nullable Object> parts) {
		return parts.map(KeyNames::ofPart).collect(Collectors.joining(",", "(", ")"));
	}

	/** Quotes text, so that it cannot be mistaken for a separator or for {@code null}. */
	private static String ofPart(@Nullable Object part) {
		if (part instanceof CharSequence || part instanceof Character) {
			return "'" + part.toString().replace("'", "''") + "'";
		}
		return (part != null) ? of(part) : "null";
	}

	/** Reads the field, because an overridden accessor may hide a part of the value. */
	private static @Nullable Object read(RecordComponent component, Record value) {
		Field field = Objects.requireNonNull(ReflectionUtils.findField(value.getClass(), component.getName()));
		ReflectionUtils.makeAccessible(field);
		return ReflectionUtils.getField(field, value);
	}

}
