package io.submarine.cluster.metadata;

import java.lang.reflect.Type;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.support.json.CheckedJson;
import io.submarine.cluster.internal.support.json.DefaultMapper;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * The default {@link MetadataSerializer}, which uses Jackson to store values as JSON.
 * This class is thread-safe.
 * <p>
 * To prevent silent data loss, the serializer deserializes each value again before it is
 * stored and compares the result with the original, field by field. If information would
 * be lost, the value is rejected. This happens, for example, if a field has no getter, or
 * if a field holds a subclass of its declared type and {@code @JsonTypeInfo} is missing.
 * It also happens if JSON cannot represent a part of the value, such as the comparator of
 * a sorted collection, the flags of a {@code Pattern} or the time zone of a
 * {@code Calendar}. Numbers and dates are compared by value, and collections by their
 * elements. Where the declared type is {@code Object}, a small {@code Long} is therefore
 * accepted and read as an {@code Integer}, a set or an array as a {@code List}, and a
 * time, a {@code UUID} or an enum constant as a {@code String}. A {@code Timestamp} keeps
 * its nanoseconds. Fields that are {@code transient} or annotated with
 * {@code @JsonIgnore} or {@code @Transient} are excluded from the comparison. With the
 * default mapper, the serializer omits the deserialization if it has proved that the
 * result would be the same. It can prove that for records and beans that have no Jackson
 * annotations, and whose constructors, getters and setters only access their fields.
 * <p>
 * Serialization stops at 4 MiB with a {@link NotAppliedException}, because the cluster
 * accepts no larger value or message. Deserialization fails if the requested class has
 * none of the properties of a JSON object, or if it would change a part of the value, as
 * when "007" is read as a number, a number as a time, a date and time as a date, or a
 * list with duplicates as a set. An untyped decimal number is read as a {@code Double},
 * or as a {@code BigDecimal} if a {@code Double} would change its digits. The exception
 * of a failed deserialization never quotes the value.
 */
public final class JsonMetadataSerializer implements MetadataSerializer {

	final CheckedJson json;

	/**
	 * Creates a serializer that uses the default settings of {@link #mapperBuilder()}.
	 */
	public JsonMetadataSerializer() {
		this(new DefaultMapper());
	}

	/**
	 * Creates a serializer that uses the given mapper. If you change the mapper's
	 * settings in a later release of your application, make sure that it can still read
	 * the values that are already stored.
	 * @param mapper the mapper to use, preferably created with {@link #mapperBuilder()}
	 */
	public JsonMetadataSerializer(JsonMapper mapper) {
		this.json = new CheckedJson(mapper);
	}

	/**
	 * Creates a mapper builder that is preconfigured for long-lived JSON. Stored values
	 * and events may be read years later and by other versions of the application, so
	 * these settings are independent of the Jackson configuration of the web layer:
	 * <ul>
	 * <li>Unknown properties are ignored, and missing properties are read as
	 * {@code null}, {@code 0} or {@code false}. You can therefore add fields to a class
	 * and remove fields from it.</li>
	 * <li>A number that does not fit the target type, such as 1.9 for a {@code Long},
	 * causes an error instead of being truncated.</li>
	 * <li>A field that has a getter does not need a setter, even if the field is
	 * final.</li>
	 * <li>A {@code Set} is read as a {@code LinkedHashSet}, which keeps the order.</li>
	 * <li>Enum constants are stored by name, regardless of their {@code toString()}
	 * method.</li>
	 * <li>Dates, times and durations are stored as ISO 8601 strings and retain their
	 * offset and time zone.</li>
	 * <li>Jackson modules on the class path are not registered, except for the Kotlin
	 * module. Otherwise, adding a dependency could introduce a module that renames
	 * properties.</li>
	 * </ul>
	 * @return a new builder, to which you can add modules and mix-ins
	 */
	public static JsonMapper.Builder mapperBuilder() {
		return DefaultMapper.settings();
	}

	@Override
	public byte[] serialize(Object value) {
		return bounded(this.json.write(value, null, CheckedJson.MAX_BYTES));
	}

	@Override
	public byte[] serialize(Object value, Type type) {
		return bounded(this.json.write(value, type, CheckedJson.MAX_BYTES));
	}

	private static byte[] bounded(byte @Nullable [] json) {
		if (json == null) {
			throw new NotAppliedException(Reason.LIMIT_EXCEEDED,
					"The JSON exceeds the limit of %s bytes".formatted(CheckedJson.MAX_BYTES), null);
		}
		return json;
	}

	@Override
	public @Nullable Object deserialize(byte[] bytes, Type type) {
		return this.json.readRelated(bytes, type);
	}

}
