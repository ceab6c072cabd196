package io.submarine.sample.web;

import java.util.stream.Collectors;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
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
			throw new BadRequestException("The request body does not have the expected structure. " + describe(ex), ex);
		}
	}

	/**
	 * Checks the length of the arrays that are fields of the body. Call this method
	 * before binding, because the objects for a long array can fill the heap.
	 * @param json the request body
	 * @param limit the maximum number of elements in each array
	 * @param elements what the elements are called in the error message
	 * @throws TooLargeException if an array is too long
	 */
	public static void checkArrays(RawJson json, int limit, String elements) {
		try (JsonParser parser = MAPPER.createParser(json.text())) {
			if (parser.nextToken() != JsonToken.START_OBJECT) {
				return;
			}
			while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
				int count = 0;
				if (parser.nextToken() == JsonToken.START_ARRAY) {
					for (; parser.nextToken() != JsonToken.END_ARRAY; count++) {
						parser.skipChildren();
					}
				}
				parser.skipChildren();
				if (count > limit) {
					throw new TooLargeException("The request contains %s %s, which exceeds the limit of %s"
						.formatted(count, elements, limit));
				}
			}
		}
	}

	/**
	 * Describes why JSON could not be read, without the names of Java classes.
	 * @param ex the failure
	 * @return a sentence for the caller
	 */
	public static String describe(JacksonException ex) {
		if (ex.getCause() instanceof BadRequestException cause) {
			return String.valueOf(cause.getMessage());
		}
		if (!(ex instanceof DatabindException)) {
			return "Cause: " + ex.getOriginalMessage();
		}
		String path = ex.getPath()
			.stream()
			.map((step) -> (step.getPropertyName() != null) ? step.getPropertyName() : String.valueOf(step.getIndex()))
			.collect(Collectors.joining("."));
		if (ex instanceof UnrecognizedPropertyException) {
			return "The field '%s' is unknown.".formatted(path);
		}
		return path.isEmpty() ? "It must be one JSON object with the required fields."
				: "The value of '%s' is missing or has the wrong type.".formatted(path);
	}

}
