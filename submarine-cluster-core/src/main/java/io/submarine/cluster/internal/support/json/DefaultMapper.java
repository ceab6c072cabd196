package io.submarine.cluster.internal.support.json;

import java.util.LinkedHashSet;
import java.util.Set;

import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.MapperBuilder;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.type.LogicalType;

/**
 * A mapper whose class proves that the application has not changed its settings.
 * {@link PlainValues} can predict the behavior of only such a mapper.
 */
public final class DefaultMapper extends JsonMapper {

	private static final long serialVersionUID = 1L;

	public DefaultMapper() {
		super(settings());
	}

	/** Returns the settings that {@code JsonMetadataSerializer} documents. */
	public static JsonMapper.Builder settings() {
		return JsonMapper.builder()
			.addModules(MapperBuilder.findModules()
				.stream()
				.filter((module) -> module.getClass().getName().equals("tools.jackson.module.kotlin.KotlinModule"))
				.toList())
			.disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
					DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES, DeserializationFeature.ACCEPT_FLOAT_AS_INT)
			.addModule(new SimpleModule("ordered-sets").addAbstractTypeMapping(Set.class, LinkedHashSet.class))
			.enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
			.enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
			.withCoercionConfig(LogicalType.Boolean,
					(coercion) -> coercion.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail))
			.disable(EnumFeature.READ_ENUMS_USING_TO_STRING, EnumFeature.WRITE_ENUMS_USING_TO_STRING)
			.disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
			.enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID);
	}

}
