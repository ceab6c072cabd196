package io.submarine.cluster.internal.support.json;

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
 * Serializes values to JSON and verifies that they can be deserialized without losing
 * data.
 * <p>
 * Jackson silently omits fields without a getter when writing, and skips properties
 * without a setter when reading. Checking each class once would not be sufficient,
 * because the classes that occur in a value can vary at runtime. Each value is therefore
 * deserialized again and compared with the original.
 */
public final class CheckedJson {

	private final StoredFields fields = new StoredFields();

	private final JsonMapper mapper;

	/**
	 * A reader that parses floating-point numbers as {@code BigDecimal}. It is used for
	 * generic values, whose number types are only known to the eventual reader, so that
	 * no digits are lost before the comparison.
	 */
	private final ObjectReader exact;

	public CheckedJson(JsonMapper mapper) {
		this.mapper = mapper.rebuild()
			.addModule(new SimpleModule(StoredFields.class.getName()).setSerializerModifier(this.fields))
			.build();
		this.exact = this.mapper.reader().with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);
	}

	/**
	 * Serializes a value, assuming that readers will request the value's own class with
	 * the correct type arguments.
	 * @throws RuntimeException if the value cannot be serialized, or would be different
	 * after deserialization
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
	 * Serializes a value, assuming that readers will request exactly the given declared
	 * type.
	 * @throws RuntimeException if the value cannot be serialized, or would be different
	 * after deserialization
	 */
	public byte[] write(Object value, Type type) {
		JavaType declared = this.mapper.constructType(type);
		byte[] json = this.mapper.writerFor(declared).writeValueAsBytes(value);
		check(value, json, declared, false);
		return json;
	}

	/**
	 * Returns the class that a reader would request for the given value. General-purpose
	 * collections and maps are read as {@code List} and {@code Map}, because their
	 * implementation classes are often private and readers do not refer to them.
	 */
	private static Class<?> typeToRead(Object value) {

		Class<?> type = value.getClass();
		if (type.getTypeParameters().length > 0 || type.isAnonymousClass() || StoredFields.isJdkClass(type)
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
			throw new IllegalArgumentException(value.getClass().getSimpleName()
					+ " could not be deserialized from its own JSON. Cause: " + ex.getOriginalMessage(), ex);
		}
		String difference = new RoundTrip(this.mapper, this.fields, open).difference(value, copy);
		if (difference != null) {
			throw new IllegalArgumentException(difference);
		}
	}

	/**
	 * Deserializes a value.
	 * @throws RuntimeException if the JSON cannot be deserialized to the given type
	 */
	public @Nullable Object read(byte[] json, Type type) {
		try (JsonParser parser = new RangeCheck(this.mapper.createParser(json))) {
			return this.mapper.readValue(parser, this.mapper.constructType(type));
		}
	}

	/**
	 * A parser that rejects numbers outside the range of the target type. Without this
	 * check, Jackson would read 200 as the byte -56, and 1e300 as an infinite float.
	 */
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
				throw new InputCoercionException(this,
						"The number %s is out of range for type %s".formatted(getString(), type), currentToken(), type);
			}
		}

	}

}
