package io.submarine.cluster.metadata;

import java.lang.reflect.Type;

import io.submarine.cluster.internal.json.CheckedJson;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.MapperBuilder;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.type.LogicalType;

/**
 * Stores values as JSON, with Jackson. Thread-safe.
 * <p>
 * Each value is read back before it is stored, and compared with the original field by
 * field. A value that would come back differently is refused: for example one with a
 * field that has no getter, or with a subclass in a field that has no
 * {@code @JsonTypeInfo}. Fields that are {@code transient} or have {@code @JsonIgnore}
 * are not compared.
 */
public final class JsonMetadataSerializer implements MetadataSerializer {

	private final CheckedJson json;

	/** Creates a serializer with the settings of {@link #mapperBuilder()}. */
	public JsonMetadataSerializer() {
		this(mapperBuilder().build());
	}

	/**
	 * Creates a serializer with a certain mapper. If its settings change, stored values
	 * must stay readable.
	 * @param mapper the mapper, preferably built with {@link #mapperBuilder()}
	 */
	public JsonMetadataSerializer(JsonMapper mapper) {
		this.json = new CheckedJson(mapper);
	}

	/**
	 * Creates a builder with settings for JSON that is stored or sent to other versions
	 * of the application, and so must stay readable for years. The settings of the web
	 * layer do not affect it.
	 * <ul>
	 * <li>Unknown fields are ignored. Missing ones are read as {@code null}, {@code 0} or
	 * {@code false}, so classes can gain and lose fields.</li>
	 * <li>A number that does not fit its type, such as 1.9 as a {@code Long}, is not
	 * read.</li>
	 * <li>A field that has a getter needs no setter, even if it is final.</li>
	 * <li>An enum constant is stored by its name, whatever its {@code toString()}
	 * says.</li>
	 * <li>Dates, times and durations are ISO 8601 text, and keep their offset and time
	 * zone.</li>
	 * <li>Of the Jackson modules on the class path, only the one for Kotlin is used:
	 * others come with new dependencies and may rename fields.</li>
	 * </ul>
	 * @return a new builder, to which modules and mix-ins may be added
	 */
	public static JsonMapper.Builder mapperBuilder() {
		return JsonMapper.builder()
			.addModules(MapperBuilder.findModules()
				.stream()
				.filter((module) -> module.getClass().getName().equals("tools.jackson.module.kotlin.KotlinModule"))
				.toList())
			.disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
					DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES, DeserializationFeature.ACCEPT_FLOAT_AS_INT)
			.enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
			.enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
			.withCoercionConfig(LogicalType.Boolean,
					(coercion) -> coercion.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail))
			.disable(EnumFeature.READ_ENUMS_USING_TO_STRING, EnumFeature.WRITE_ENUMS_USING_TO_STRING)
			.disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
			.enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID);
	}

	@Override
	public byte[] serialize(Object value) {
		return this.json.write(value);
	}

	@Override
	public byte[] serialize(Object value, Type type) {
		return this.json.write(value, type);
	}

	@Override
	public @Nullable Object deserialize(byte[] bytes, Type type) {
		return this.json.read(bytes, type);
	}

}
