package io.submarine.cluster.internal.support.json;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Year;
import java.time.temporal.Temporal;
import java.util.Calendar;
import java.util.Date;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

import com.fasterxml.jackson.annotation.JsonFormat;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JacksonStdImpl;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.jdk.CollectionDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.type.ArrayType;
import tools.jackson.databind.type.CollectionType;

import org.springframework.util.ClassUtils;

/**
 * Makes Jackson's own deserializers fail where they would silently change JSON that was
 * written for another type, at any depth of a value. They would read "007" as 7, a number
 * as a time in a guessed unit, a date with a time as that date, and a list with
 * duplicates as a smaller set. The deserializers of the application are not affected.
 */
final class ExactReads extends ValueDeserializerModifier {

	private static final long serialVersionUID = 1L;

	private static final Pattern NUMBER = Pattern.compile("\\s*[-+]?[\\d.]+\\s*");

	/** Shows how the application writes a time. */
	private final JsonMapper mapper;

	ExactReads(JsonMapper mapper) {
		this.mapper = mapper;
	}

	@Override
	public ValueDeserializer<?> modifyDeserializer(DeserializationConfig config, BeanDescription.Supplier bean,
			ValueDeserializer<?> deserializer) {
		Class<?> type = ClassUtils.resolvePrimitiveIfNecessary(bean.getBeanClass());
		if (isNumber(type)) {
			return guarded(deserializer, ExactReads::readNumber);
		}
		boolean time = Temporal.class.isAssignableFrom(type) || type == Duration.class
				|| Date.class.isAssignableFrom(type) || Calendar.class.isAssignableFrom(type);
		return time ? guarded(deserializer, this::readTime) : deserializer;
	}

	@Override
	public ValueDeserializer<?> modifyArrayDeserializer(DeserializationConfig config, ArrayType type,
			BeanDescription.Supplier bean, ValueDeserializer<?> deserializer) {
		return (type.getContentType().isPrimitive() && !type.hasRawClass(char[].class))
				? guarded(deserializer, ExactReads::readNumbers) : deserializer;
	}

	@Override
	public ValueDeserializer<?> modifyCollectionDeserializer(DeserializationConfig config, CollectionType type,
			BeanDescription.Supplier bean, ValueDeserializer<?> deserializer) {
		return type.isTypeOrSubTypeOf(Set.class) ? guarded(deserializer, ExactReads::readSet) : deserializer;
	}

	@Override
	public KeyDeserializer modifyKeyDeserializer(DeserializationConfig config, JavaType type, KeyDeserializer keys) {
		return (!isNumber(type.getRawClass()) || !isJacksons(keys)) ? keys : new KeyDeserializer() {

			@Override
			public Object deserializeKey(String key, DeserializationContext context) {
				Object number = keys.deserializeKey(key, context);
				checkText(key, number);
				return number;
			}

		};
	}

	private static boolean isNumber(Class<?> type) {
		return Number.class.isAssignableFrom(type) && StoredFields.isJdkClass(type);
	}

	private static boolean isJacksons(Object deserializer) {
		return deserializer.getClass().getName().startsWith("tools.jackson.databind.");
	}

	private static ValueDeserializer<?> guarded(ValueDeserializer<?> deserializer, Read read) {
		return isJacksons(deserializer) ? new Guarded(deserializer, read) : deserializer;
	}

	private static @Nullable Object readNumber(Guarded guarded, JsonParser parser, DeserializationContext context) {
		String text = parser.hasToken(JsonToken.VALUE_STRING) ? parser.getString() : null;
		Object number = guarded.getDelegatee().deserialize(parser, context);
		if (text != null && !guarded.formatted) {
			checkText(text, number);
		}
		return number;
	}

	/** The deserializer of a primitive array converts its elements itself. */
	private static @Nullable Object readNumbers(Guarded guarded, JsonParser parser, DeserializationContext context) {
		Map<Integer, String> texts = new HashMap<>();
		JsonParser observed = !parser.isExpectedStartArrayToken() ? parser : new JsonParserDelegate(parser) {

			@Override
			public JsonToken nextToken() {
				JsonToken token = super.nextToken();
				if (token == JsonToken.VALUE_STRING) {
					texts.put(streamReadContext().getCurrentIndex(), getString());
				}
				return token;
			}

		};
		Object array = guarded.getDelegatee().deserialize(observed, context);
		texts.forEach((index, text) -> checkText(text, Array.get(array, index)));
		return array;
	}

	private static void checkText(String text, @Nullable Object number) {
		if (number == null || !(text.equals(number.toString())
				|| (number instanceof BigDecimal decimal && text.equals(plainText(decimal, text))))) {
			throw new UnreadableValueException("The JSON is a string that would change if it were read as a number.");
		}
	}

	/** The plain form of a number with a huge exponent would fill the heap. */
	private static String plainText(BigDecimal decimal, String text) {
		return (Math.abs((long) decimal.scale()) <= text.length()) ? decimal.toPlainString() : "";
	}

	private @Nullable Object readTime(Guarded guarded, JsonParser parser, DeserializationContext context) {
		boolean number = parser.currentToken().isNumeric();
		String text = parser.hasToken(JsonToken.VALUE_STRING) ? parser.getString() : "";
		Object timestamp = guarded.formatted ? null : ExactTimestamps.read(text, guarded.handledType());
		if (timestamp != null) {
			return timestamp;
		}
		Object time = guarded.getDelegatee().deserialize(parser, context);
		boolean suspicious = number || NUMBER.matcher(text).matches()
				|| ((time instanceof LocalDate || time instanceof LocalTime) && text.contains("T"))
				|| (time instanceof LocalDateTime && text.endsWith("Z"));
		if (suspicious && !guarded.formatted && !(time instanceof Year)) {
			JsonNode written = this.mapper.valueToTree(time);
			if (number ? !written.isNumber() : !text.equals(written.asString(""))) {
				throw new UnreadableValueException(
						"The JSON is a number whose unit is unknown, or has more fields than a %s."
							.formatted(guarded.handledType().getSimpleName()));
			}
		}
		return time;
	}

	private static @Nullable Object readSet(Guarded guarded, JsonParser parser, DeserializationContext context) {
		TokenStreamContext array = parser.isExpectedStartArrayToken() ? parser.streamReadContext() : null;
		Object value = guarded.getDelegatee().deserialize(parser, context);
		if (array != null && value instanceof Set<?> set && set.size() < array.getEntryCount()
				&& !hasReferences(guarded, context)) {
			throw new UnreadableValueException(
					"The JSON has equal elements, so a set would keep only %s of its %s elements.".formatted(set.size(),
							array.getEntryCount()));
		}
		return value;
	}

	/**
	 * Jackson adds an element that refers to a later object only when it finds that
	 * object.
	 */
	private static boolean hasReferences(Guarded set, DeserializationContext context) {
		return set.getDelegatee() instanceof CollectionDeserializer elements
				&& elements.getContentDeserializer().getObjectIdReader(context) != null;
	}

	private interface Read {

		@Nullable Object apply(Guarded guarded, JsonParser parser, DeserializationContext context);

	}

	/** Without the annotation, Jackson would also use this class for untyped numbers. */
	@JacksonStdImpl
	private static final class Guarded extends DelegatingDeserializer {

		private final Read read;

		/** Whether the application has chosen the format of this property. */
		private final boolean formatted;

		Guarded(ValueDeserializer<?> standard, Read read) {
			this(standard, read, false);
		}

		private Guarded(ValueDeserializer<?> standard, Read read, boolean formatted) {
			super(standard);
			this.read = read;
			this.formatted = formatted;
		}

		@Override
		protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> standard) {
			return new Guarded(standard, this.read, this.formatted);
		}

		@Override
		public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
			JsonFormat.Value format = findFormatOverrides(context, property, handledType());
			return new Guarded(super.createContextual(context, property).getDelegatee(), this.read,
					format.hasPattern() || format.getShape().isNumeric() || format.getShape() == JsonFormat.Shape.ARRAY
							|| (property != null && property.getAnnotation(JsonSerialize.class) != null));
		}

		@Override
		public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
			return this.read.apply(this, parser, context);
		}

	}

}
