package io.submarine.sample.events;

import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

import com.fasterxml.jackson.annotation.JsonValue;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.sample.web.RawJson;
import io.submarine.sample.web.RawJsonDeserializer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;

/**
 * Event types for trying out the events API. Each type accepts any JSON value as its
 * payload.
 */
final class DemoEvents {

	/**
	 * The factory function for each demo event, keyed by event type name.
	 */
	static final Map<String, Function<RawJson, Object>> BY_TYPE = Map.of("message", Message::new, "notice", Notice::new,
			"demo", Demo::new, "test", Test::new);

	private DemoEvents() {
	}

	@ClusterEventType("message")
	@JsonDeserialize(using = Reader.class)
	record Message(@JsonValue RawJson json) {

	}

	@ClusterEventType("notice")
	@JsonDeserialize(using = Reader.class)
	record Notice(@JsonValue RawJson json) {

	}

	@ClusterEventType("demo")
	@JsonDeserialize(using = Reader.class)
	record Demo(@JsonValue RawJson json) {

	}

	@ClusterEventType("test")
	@JsonDeserialize(using = Reader.class)
	record Test(@JsonValue RawJson json) {

	}

	/**
	 * Deserializes a demo event from any JSON value. A delegating {@code @JsonCreator} is
	 * not sufficient, because Jackson would consume the opening token of a JSON object
	 * before delegating, and would never call the creator for JSON {@code null}.
	 */
	static final class Reader extends ValueDeserializer<Object> {

		private final RawJsonDeserializer json = new RawJsonDeserializer();

		private Function<RawJson, Object> event = (payload) -> payload;

		@Override
		public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
			Reader reader = new Reader();
			String type = context.getContextualType().getRawClass().getAnnotation(ClusterEventType.class).value();
			reader.event = Objects.requireNonNull(BY_TYPE.get(type));
			return reader;
		}

		@Override
		public Object deserialize(JsonParser parser, DeserializationContext context) {
			return this.event.apply(this.json.deserialize(parser, context));
		}

		@Override
		public Object getNullValue(DeserializationContext context) {
			return this.event.apply(this.json.getNullValue(context));
		}

	}

}
