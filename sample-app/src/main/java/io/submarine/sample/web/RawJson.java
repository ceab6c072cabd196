package io.submarine.sample.web;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.annotation.JsonValue;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.json.JsonMapper;

/**
 * A single JSON value, kept as text so that it can be stored and returned exactly as it
 * was sent, including all digits and whitespace.
 *
 * @param text the JSON text
 */
@JsonDeserialize(using = RawJsonDeserializer.class)
public record RawJson(@JsonValue @JsonRawValue String text) {

	private static final JsonMapper MAPPER = JsonMapper.shared();

	/**
	 * Validates and wraps a request body.
	 * @param bytes the JSON text, encoded in UTF-8
	 * @return the JSON value
	 * @throws BadRequestException if the bytes are not exactly one valid JSON value
	 */
	public static RawJson parse(byte[] bytes) {
		try {
			String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
			check(text);
			return new RawJson(text);
		}
		catch (CharacterCodingException ex) {
			throw new BadRequestException("The request body is not valid JSON because it is not valid UTF-8", ex);
		}
		catch (JacksonException ex) {
			throw new BadRequestException("The request body is not valid JSON. Cause: " + ex.getOriginalMessage(), ex);
		}
	}

	/**
	 * Wraps a stored value, which may have been written by another application in a
	 * format other than JSON.
	 * @param bytes the stored bytes
	 * @return the JSON value, or {@code null} if the bytes are not exactly one valid JSON
	 * value
	 */
	public static @Nullable RawJson ofStored(byte[] bytes) {
		try {
			return parse(bytes);
		}
		catch (BadRequestException ex) {
			return null;
		}
	}

	/**
	 * Returns the bytes to store or send for this value.
	 * @return the JSON text, encoded in UTF-8
	 */
	public byte[] bytes() {
		return this.text.getBytes(StandardCharsets.UTF_8);
	}

	private static void check(String text) {
		try (JsonParser parser = MAPPER.createParser(text)) {
			if (parser.nextToken() == null) {
				throw new BadRequestException("The request body is empty. It must contain exactly one JSON value.",
						null);
			}
			parser.skipChildren();
			if (parser.nextToken() != null) {
				throw new BadRequestException("The request body contains more than one JSON value", null);
			}
		}
	}

}
