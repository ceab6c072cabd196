package io.submarine.cluster.internal.support.json;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.LocalDate;
import java.time.temporal.Temporal;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.UnaryOperator;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.InputCoercionException;
import tools.jackson.core.util.ByteArrayBuilder;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

import org.springframework.util.ReflectionUtils;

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

	/**
	 * The size at which serialization is abandoned, so that a huge value cannot exhaust
	 * the heap. No feature accepts anything larger.
	 */
	public static final int MAX_BYTES = 4 << 20;

	private final StoredFields fields = new StoredFields();

	/** Large values take turns, because a copy takes many times the size of its JSON. */
	private final Semaphore largeCheck = new Semaphore(1);

	private final JsonMapper mapper;

	public CheckedJson(JsonMapper mapper) {
		this.mapper = mapper.rebuild()
			.addModule(new SimpleModule(StoredFields.class.getName()).setSerializerModifier(this.fields))
			.build();
	}

	/**
	 * Serializes a value.
	 * @param declared the type that readers will request, or {@code null} if they will
	 * request the value's own class with the correct type arguments
	 * @param limit the size at which to give up, at most {@link #MAX_BYTES}
	 * @return the JSON, or {@code null} if it would exceed the limit
	 * @throws RuntimeException if the value cannot be serialized, or would be different
	 * after deserialization
	 */
	public byte @Nullable [] write(Object value, @Nullable Type declared, int limit) {
		BoundedOutput output = new BoundedOutput(limit);
		try {
			((declared != null) ? writerFor(declared) : this.mapper.writer()).writeValue(output, value);
		}
		catch (RuntimeException ex) {
			if (output.size > limit) {
				return null;
			}
			throw ex;
		}
		byte[] json = output.bytes.toByteArray();
		if (declared != null) {
			check(value, json, declared, false);
		}
		else if (!(value instanceof String || value instanceof Long || value instanceof Integer)) {
			Class<?> type = typeToRead(value);
			check(value, json, type, type.getTypeParameters().length > 0 || type == Object[].class);
		}
		return json;
	}

	private ObjectWriter writerFor(Type type) {
		return this.mapper.writerFor(this.mapper.constructType(type));
	}

	/**
	 * Returns the changed JSON together with the properties of the stored JSON that the
	 * type does not know. If the stored JSON is not a value of the type, the caller is
	 * replacing it, and the changed JSON is returned as it is.
	 * @throws RuntimeException if the properties cannot be kept
	 */
	public byte[] keepUnknown(byte[] stored, byte[] changed, Type type) {
		Object known;
		try {
			known = readRelated(stored, type);
		}
		catch (RuntimeException ex) {
			return changed;
		}
		if (known == null || Arrays.equals(stored, writerFor(type).writeValueAsBytes(known))) {
			return changed;
		}
		JsonNode before = tree(stored);
		UnknownProperties unknown = unknownProperties(before, type);
		if (unknown.isEmpty()) {
			return changed;
		}
		JsonNode after = tree(changed);
		new JsonMerge(unknown).merge(before, after);
		byte[] merged = after.equals(before) ? stored : this.mapper.writeValueAsBytes(after);
		// An object whose class has changed may read a property that it has inherited.
		check(Objects.requireNonNull(read(changed, type)), merged, type, false);
		return merged;
	}

	/**
	 * Variant of {@link #keepUnknown(byte[], byte[], Type)} for another serializer, whose
	 * format may or may not be JSON.
	 * @param rewrite deserializes a value with that serializer, and serializes the result
	 */
	public byte[] keepUnknown(byte[] stored, byte[] changed, UnaryOperator<byte[]> rewrite) {
		JsonNode before;
		JsonNode after;
		UnknownProperties unknown;
		try {
			before = tree(stored);
			after = tree(changed);
			unknown = new UnknownProperties(before, (json) -> tree(rewrite.apply(this.mapper.writeValueAsBytes(json))));
		}
		catch (RuntimeException ex) {
			return changed;
		}
		if (unknown.isEmpty()) {
			return changed;
		}
		new JsonMerge(unknown).merge(before, after);
		byte[] merged = after.equals(before) ? stored : this.mapper.writeValueAsBytes(after);
		if (!tree(rewrite.apply(merged)).equals(tree(rewrite.apply(changed)))) {
			throw new IllegalArgumentException("The serializer would read a different value if they were added.");
		}
		return merged;
	}

	private UnknownProperties unknownProperties(JsonNode stored, Type type) {
		return new UnknownProperties(stored,
				(json) -> tree(writerFor(type).writeValueAsBytes(read(this.mapper.writeValueAsBytes(json), type))));
	}

	private JsonNode tree(byte[] json) {
		return (JsonNode) Objects.requireNonNull(read(json, JsonNode.class));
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

	private void check(Object value, byte[] json, Type type, boolean open) {
		boolean large = json.length > 256 << 10;
		this.largeCheck.acquireUninterruptibly(large ? 1 : 0);
		try {
			String difference = new RoundTrip(this.mapper, this.fields).difference(value, read(json, type), open);
			if (difference != null) {
				throw new IllegalArgumentException(difference);
			}
		}
		catch (JacksonException ex) {
			throw new IllegalArgumentException(value.getClass().getSimpleName()
					+ " could not be deserialized from its own JSON. Cause: " + ex.getOriginalMessage(), ex);
		}
		finally {
			this.largeCheck.release(large ? 1 : 0);
		}
	}

	/**
	 * Deserializes a value.
	 * @throws RuntimeException if the JSON cannot be deserialized to the given type
	 */
	public @Nullable Object read(byte[] json, Type type) {
		try (JsonParser parser = new ExactNumbers(this.mapper.createParser(json))) {
			return this.mapper.readValue(parser, this.mapper.constructType(type));
		}
	}

	/**
	 * Variant of {@link #read} for JSON that may have been written for any class.
	 * @throws RuntimeException also if the type knows none of the JSON's properties, in
	 * which case Jackson would return an empty object
	 */
	public @Nullable Object readRelated(byte[] json, Type type) {
		Object value = read(json, type);
		if (value instanceof Number && json[0] == '"' && !value.toString().equals(read(json, String.class))) {
			throw new IllegalArgumentException("The JSON is a string that would change if it were read as a number");
		}
		if ((value instanceof Temporal || value instanceof Duration) && isAnotherKindOfTime(json, value)) {
			throw new IllegalArgumentException("The JSON is a number whose unit is unknown, or has more fields than a "
					+ value.getClass().getSimpleName());
		}
		if (value != null && !(value instanceof Map || value instanceof Collection || value instanceof JsonNode)
				&& !StoredFields.isJdkClass(value.getClass()) && isUnrelated(json, type, value.getClass())) {
			throw new IllegalArgumentException(
					"The JSON has none of the properties of %s, so it was written for another type"
						.formatted(value.getClass().getName()));
		}
		return value;
	}

	/** Jackson reads a number as seconds, and a date with a time as that date. */
	private boolean isAnotherKindOfTime(byte[] json, Object time) {
		JsonNode stored = tree(json);
		JsonNode written = tree(this.mapper.writeValueAsBytes(time));
		return stored.isNumber() ? !written.isNumber() : time instanceof LocalDate && !stored.equals(written);
	}

	private boolean isUnrelated(byte[] json, Type type, Class<?> actual) {
		try (JsonParser parser = this.mapper.createParser(json)) {
			if (parser.nextToken() != JsonToken.START_OBJECT) {
				return false;
			}
			// A property usually has the name of a field, which avoids the probe.
			for (String name = parser.nextName(); name != null; name = parser.nextName()) {
				if (ReflectionUtils.findField(actual, name) != null) {
					return false;
				}
				parser.nextToken();
				parser.skipChildren();
			}
		}
		JsonNode stored = tree(json);
		try {
			// A class without fields cannot misrepresent anything.
			return !stored.isEmpty() && unknownProperties(stored, type).of(stored).size() == stored.size()
					&& !List.of().equals(this.fields.of(actual));
		}
		catch (JacksonException ex) {
			// The class is only meant for reading, so its properties cannot be probed.
			return false;
		}
	}

	private static final class BoundedOutput extends OutputStream {

		private final ByteArrayBuilder bytes = new ByteArrayBuilder();

		private final int limit;

		private long size;

		BoundedOutput(int limit) {
			this.limit = limit;
		}

		@Override
		public void write(int value) throws IOException {
			write(new byte[] { (byte) value }, 0, 1);
		}

		@Override
		public void write(byte[] source, int offset, int length) throws IOException {
			this.size += length;
			if (this.size > this.limit) {
				throw new IOException("The JSON is too large");
			}
			this.bytes.write(source, offset, length);
		}

	}

	/**
	 * A parser that does not alter numbers. Jackson would otherwise read 200 as the byte
	 * -56 and 1e300 as an infinite float, and round an untyped decimal to a double.
	 */
	private static final class ExactNumbers extends JsonParserDelegate {

		ExactNumbers(JsonParser parser) {
			super(parser);
		}

		@Override
		@SuppressWarnings("BigDecimalEquals") // A double would also turn 19.90 into 19.9.
		public NumberTypeFP getNumberTypeFP() {
			if (!hasToken(JsonToken.VALUE_NUMBER_FLOAT) || isNaN()) {
				return super.getNumberTypeFP();
			}
			String text = getString();
			double rounded = Double.parseDouble(text);
			return (Double.isFinite(rounded) && BigDecimal.valueOf(rounded).equals(new BigDecimal(text)))
					? super.getNumberTypeFP() : NumberTypeFP.BIG_DECIMAL;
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
			check(Float.isFinite(value) && keepsInteger(value), float.class);
			return value;
		}

		@Override
		public double getDoubleValue() {
			double value = super.getDoubleValue();
			check(Double.isFinite(value) && keepsInteger(value), double.class);
			return value;
		}

		private boolean keepsInteger(double value) {
			return !hasToken(JsonToken.VALUE_NUMBER_INT)
					|| new BigDecimal(value).compareTo(new BigDecimal(getString())) == 0;
		}

		private void check(boolean fits, Class<?> type) {
			if (!fits) {
				throw new InputCoercionException(this,
						"The number %s is out of range for type %s".formatted(getString(), type), currentToken(), type);
			}
		}

	}

}
