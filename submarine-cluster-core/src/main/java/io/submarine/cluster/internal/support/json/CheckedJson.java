package io.submarine.cluster.internal.support.json;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

import org.springframework.util.Assert;
import org.springframework.util.ReflectionUtils;

/**
 * Serializes values to JSON and verifies that they can be deserialized without losing
 * data.
 * <p>
 * Jackson silently omits fields without a getter when writing, and skips properties
 * without a setter when reading. Checking each class once would not be sufficient,
 * because the classes that occur in a value can vary at runtime. Each value is therefore
 * deserialized again and compared with the original, unless {@link PlainValues} can prove
 * that the two would be the same.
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

	private final ShortNumbers numbers;

	private final @Nullable PlainValues plain;

	public CheckedJson(JsonMapper mapper) {
		this(mapper, UnaryOperator.identity());
	}

	/**
	 * Uses a copy of the mapper with further settings.
	 * @param settings must affect only unknown properties and type IDs, which plain
	 * values do not have
	 */
	public CheckedJson(JsonMapper mapper, UnaryOperator<JsonMapper.Builder> settings) {
		this.numbers = new ShortNumbers(mapper.tokenStreamFactory().streamReadConstraints().getMaxNumberLength());
		this.mapper = settings.apply(mapper.rebuild())
			.addModule(new SimpleModule(StoredFields.class.getName()).setSerializerModifier(this.fields))
			.addModule(new SimpleModule(ExactReads.class.getName()).setSerializerModifier(this.numbers)
				.setDeserializerModifier(new ExactReads(mapper)))
			.addModule(new SimpleModule(ExactTimestamps.class.getName()).setSerializerModifier(new ExactTimestamps()))
			.build();
		this.plain = (mapper instanceof DefaultMapper) ? new PlainValues(this.mapper) : null;
	}

	public boolean hasDefaultMapper() {
		return this.plain != null;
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
		byte[] json = writeUnchecked(value, declared, limit);
		if (json == null || (this.plain != null && this.plain.isPlain(value, declared))) {
			return json;
		}
		if (declared != null) {
			check(value, json, declared, false);
		}
		else {
			checkAsOwnClass(value, json);
		}
		return json;
	}

	/** Variant of {@link #write} that does not verify the JSON. */
	public byte @Nullable [] writeUnchecked(Object value, @Nullable Type declared, int limit) {
		BoundedOutput output = new BoundedOutput(limit);
		ObjectWriter writer = (declared != null) ? writerFor(declared) : this.mapper.writer();
		try (JsonGenerator generator = this.numbers.checking(writer.createGenerator(output))) {
			writer.writeValue(generator, value);
		}
		catch (RuntimeException ex) {
			if (output.size > limit) {
				return null;
			}
			throw ex;
		}
		return output.toByteArray();
	}

	/**
	 * Returns whether an object still has the content with which the JSON was written.
	 */
	public boolean describes(byte[] json, Object value) {
		try {
			// A computed property can differ even if all fields are the same.
			if (!Arrays.equals(json, writeUnchecked(value, null, MAX_BYTES))) {
				checkAsOwnClass(value, json);
			}
			return true;
		}
		catch (RuntimeException ex) {
			return false;
		}
	}

	private void checkAsOwnClass(Object value, byte[] json) {
		Class<?> type = typeToRead(value);
		check(value, json, type, type.getTypeParameters().length > 0 || type == Object[].class);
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
		// An object whose class has changed may read a property that it has inherited.
		return merge(stored, changed, unknownProperties(tree(stored), type),
				(merged) -> check(Objects.requireNonNull(read(changed, type)), merged, type, false));
	}

	/**
	 * Variant of {@link #keepUnknown(byte[], byte[], Type)} for another serializer, whose
	 * format may or may not be JSON.
	 * @param rewrite deserializes a value with that serializer, and serializes the result
	 */
	public byte[] keepUnknown(byte[] stored, byte[] changed, UnaryOperator<byte[]> rewrite) {
		UnknownProperties unknown;
		try {
			tree(changed);
			unknown = new UnknownProperties(tree(stored),
					(json) -> tree(rewrite.apply(this.mapper.writeValueAsBytes(json))));
		}
		catch (RuntimeException ex) {
			return changed;
		}
		return merge(stored, changed, unknown,
				(merged) -> Assert.isTrue(tree(rewrite.apply(merged)).equals(tree(rewrite.apply(changed))),
						"The serializer would read a different value if they were added."));
	}

	private byte[] merge(byte[] stored, byte[] changed, UnknownProperties unknown, Consumer<byte[]> check) {
		if (unknown.isEmpty()) {
			return changed;
		}
		JsonNode after = tree(changed);
		new JsonMerge(unknown).merge(unknown.stored, after);
		byte[] merged = after.equals(unknown.stored) ? stored : this.mapper.writeValueAsBytes(after);
		check.accept(merged);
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
			UnreadableValueException cause = UnreadableValueException.of(ex);
			throw new IllegalArgumentException(value.getClass().getSimpleName()
					+ " could not be deserialized from its own JSON. Cause: " + cause.getMessage(), cause);
		}
		finally {
			this.largeCheck.release(large ? 1 : 0);
		}
	}

	/**
	 * Deserializes a value.
	 * @throws UnreadableValueException if the JSON cannot be deserialized to the type
	 */
	public @Nullable Object read(byte[] json, Type type) {
		try (JsonParser parser = new ExactNumbers(this.mapper.createParser(json))) {
			return this.mapper.readValue(parser, this.mapper.constructType(type));
		}
		catch (RuntimeException ex) {
			throw UnreadableValueException.of(ex);
		}
	}

	/**
	 * Variant of {@link #read} for JSON that may have been written for any class.
	 * @throws UnreadableValueException also if the type knows none of the JSON's
	 * properties, in which case Jackson would return an empty object
	 */
	public @Nullable Object readRelated(byte[] json, Type type) {
		Object value = read(json, type);
		if (value != null && !(value instanceof Map || value instanceof Collection || value instanceof JsonNode)
				&& !StoredFields.isJdkClass(value.getClass()) && isUnrelated(json, type, value.getClass())) {
			throw new UnreadableValueException(
					"The JSON has none of the properties of %s, so it was written for another type"
						.formatted(value.getClass().getName()));
		}
		return value;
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

		/**
		 * The generator buffers its output, so a small value arrives as a single part.
		 */
		private final List<byte[]> parts = new ArrayList<>(1);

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
			this.parts.add(Arrays.copyOfRange(source, offset, offset + length));
		}

		byte[] toByteArray() {
			if (this.parts.size() == 1) {
				return this.parts.get(0);
			}
			ByteBuffer all = ByteBuffer.allocate((int) this.size);
			this.parts.forEach(all::put);
			return all.array();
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
				throw new UnreadableValueException("The number is out of range for type %s.".formatted(type));
			}
		}

	}

}
