package io.submarine.cluster.internal.support.json;

import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.jdk.NumberDeserializers;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.type.LogicalType;

/**
 * Refuses to read a string such as "007" as an integer. Other strings must remain
 * readable, because {@code @JsonFormat} can write an integer as a string.
 */
final class QuotedIntegers extends ValueDeserializerModifier {

	private static final long serialVersionUID = 1L;

	@Override
	public ValueDeserializer<?> modifyDeserializer(DeserializationConfig config, BeanDescription.Supplier bean,
			ValueDeserializer<?> standard) {
		return (standard.getClass().getEnclosingClass() == NumberDeserializers.class
				&& standard.logicalType() == LogicalType.Integer && bean.getBeanClass() != char.class
				&& bean.getBeanClass() != Character.class && bean.getBeanClass() != Number.class) ? new Exact(standard)
						: standard;
	}

	private static final class Exact extends DelegatingDeserializer {

		Exact(ValueDeserializer<?> standard) {
			super(standard);
		}

		@Override
		protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> standard) {
			return new Exact(standard);
		}

		@Override
		public Object deserialize(JsonParser parser, DeserializationContext context) {
			Object value = super.deserialize(parser, context);
			if (value != null && parser.hasToken(JsonToken.VALUE_STRING)
					&& !value.toString().equals(parser.getString())) {
				return context.reportInputMismatch(this, "The string '%.40s' would change if it were read as a number",
						parser.getString());
			}
			return value;
		}

	}

}
