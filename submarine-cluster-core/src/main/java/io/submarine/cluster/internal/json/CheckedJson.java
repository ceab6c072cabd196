package io.submarine.cluster.internal.json;

import java.lang.reflect.Type;
import java.util.Collection;
import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.exc.InputCoercionException;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * Writes only JSON that can be read back whole. Jackson leaves out what has no getter,
 * and skips what has no setter. Which class does so can depend on the value, so each
 * value is read back and compared with the original.
 */
public final class CheckedJson {

	private final StoredFields fields = new StoredFields();

	private final JsonMapper mapper;

	/** Keeps all digits of numbers whose type only a later reader knows. */
	private final ObjectReader exact;

	public CheckedJson(JsonMapper mapper) {
		this.mapper = mapper.rebuild()
			.addModule(new SimpleModule(StoredFields.class.getName()).setSerializerModifier(this.fields))
			.build();
		this.exact = this.mapper.reader().with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);
	}

	/**
	 * Writes a value for readers that name its type, with its type arguments.
	 * @throws RuntimeException if it cannot be written, or would not come back as it is
	 */
	public byte[] write(Object value) {
		byte[] json = this.mapper.writeValueAsBytes(value);
		if (!(value instanceof String || value instanceof Long || value instanceof Integer)) {
			Class<?> type = typeToRead(value);
			check(value, json, this.mapper.constructType(type),
					type.getTypeParameters().length > 0 || type == Object[].class);
		}
		return json;
	}

	/**
	 * Writes a value for readers that know only the given type.
	 * @throws RuntimeException if it cannot be written, or would not come back as it is
	 */
	public byte[] write(Object value, Type type) {
		JavaType declared = this.mapper.constructType(type);
		byte[] json = this.mapper.writerFor(declared).writeValueAsBytes(value);
		check(value, json, declared, false);
		return json;
	}

	/** The class of a collection is often private, and no reader names it. */
	private static Class<?> typeToRead(Object value) {

		Class<?> type = value.getClass();
		if (type.getTypeParameters().length > 0 || type.isAnonymousClass() || StoredFields.isOfTheJdk(type)
				|| type.getName().startsWith("kotlin.")) {
			if (value instanceof Collection) {
				return List.class;
			}
			if (value instanceof Map) {
				return Map.class;
			}
		}
		return RoundTrip.publicClass(value);
	}

	private void check(Object value, byte[] json, JavaType type, boolean open) {
		Object copy;
		try {
			copy = open ? this.exact.forType(type).readValue(json) : this.mapper.readValue(json, type);
		}
		catch (JacksonException ex) {
			throw new IllegalArgumentException(
					value.getClass().getSimpleName() + " could not be read back: " + ex.getOriginalMessage(), ex);
		}
		String difference = new RoundTrip(this.mapper, this.fields, open).difference(value, copy);
		if (difference != null) {
			throw new IllegalArgumentException(difference);
		}
	}

	/**
	 * Reads a value.
	 * @throws RuntimeException if the JSON is no value of that type
	 */
	public @Nullable Object read(byte[] json, Type type) {
		try (JsonParser parser = new RangeCheck(this.mapper.createParser(json))) {
			return this.mapper.readValue(parser, this.mapper.constructType(type));
		}
	}

	/** Jackson reads 200 as the byte -56, and 1e300 as an infinite float. */
	private static final class RangeCheck extends JsonParserDelegate {

		RangeCheck(JsonParser parser) {
			super(parser);
		}

		@Override
		public byte getByteValue() {
			byte value = super.getByteValue();
			check(value == getIntValue(), byte.class);
			return value;
		}

		@Override
		public float getFloatValue() {
			float value = super.getFloatValue();
			check(Float.isFinite(value), float.class);
			return value;
		}

		@Override
		public double getDoubleValue() {
			double value = super.getDoubleValue();
			check(Double.isFinite(value), double.class);
			return value;
		}

		private void check(boolean fits, Class<?> type) {
			if (!fits) {
				throw new InputCoercionException(this, "%s is out of the range of %s".formatted(getString(), type),
						currentToken(), type);
			}
		}

	}

}
