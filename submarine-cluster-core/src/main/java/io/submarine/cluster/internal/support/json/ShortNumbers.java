package io.submarine.cluster.internal.support.json;

import java.math.BigDecimal;
import java.math.BigInteger;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.ser.ValueSerializerModifier;

/**
 * Refuses a number that the parser would refuse, before the number is converted to
 * digits. That conversion takes seconds for a million digits.
 */
final class ShortNumbers extends ValueSerializerModifier {

	private static final long serialVersionUID = 1L;

	private final int maxDigits;

	ShortNumbers(int maxDigits) {
		this.maxDigits = maxDigits;
	}

	private void check(@Nullable Object number) {
		Object digits = (number instanceof BigDecimal decimal) ? decimal.unscaledValue() : number;
		// A digit represents fewer than four bits. The parser checks the exact length.
		if (digits instanceof BigInteger integer && integer.bitLength() / 4 > this.maxDigits) {
			throw new IllegalArgumentException("A number exceeds the limit of %s digits".formatted(this.maxDigits));
		}
	}

	/** Returns a generator that checks all values, including those of a JSON tree. */
	JsonGenerator checking(JsonGenerator generator) {
		return new JsonGeneratorDelegate(generator, false) {

			@Override
			public JsonGenerator writeNumber(BigInteger number) {
				check(number);
				return super.writeNumber(number);
			}

			@Override
			public JsonGenerator writeNumber(BigDecimal number) {
				check(number);
				return super.writeNumber(number);
			}

		};
	}

	@Override
	@SuppressWarnings("unchecked") // Jackson has chosen the serializer for these keys.
	public ValueSerializer<?> modifyKeySerializer(SerializationConfig config, JavaType type,
			BeanDescription.Supplier bean, ValueSerializer<?> keys) {
		return !(type.hasRawClass(BigInteger.class) || type.hasRawClass(BigDecimal.class)) ? keys
				: new ValueSerializer<Object>() {

					@Override
					public void serialize(Object key, JsonGenerator generator, SerializationContext context) {
						check(key);
						((ValueSerializer<Object>) keys).serialize(key, generator, context);
					}

				};
	}

}
