package io.submarine.sample.web;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Binds a JSON request body to a Java type. Binding is strict, so unknown fields,
 * {@code null} for a primitive and fractions for an integer are rejected.
 */
public final class JsonBody {

	private static final JsonMapper MAPPER = JsonMapper.builder()
		.enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
		.enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
		.disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
		.build();

	private JsonBody() {
	}

	/**
	 * Binds a request body to the given type.
	 * @param json the request body
	 * @param type the class to bind to
	 * @param <T> the type to bind to
	 * @return the bound object
	 * @throws BadRequestException if the body is JSON {@code null} or does not match the
	 * type
	 */
	public static <T> T read(RawJson json, Class<T> type) {
		try {
			T content = MAPPER.readValue(json.text(), type);
			if (content == null) {
				throw new BadRequestException("The request body must not be null", null);
			}
			return content;
		}
		catch (JacksonException ex) {
			throw new BadRequestException(
					"The request body does not have the expected structure. Cause: " + ex.getOriginalMessage(), ex);
		}
	}

}
