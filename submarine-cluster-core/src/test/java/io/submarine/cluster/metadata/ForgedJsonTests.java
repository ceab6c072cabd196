package io.submarine.cluster.metadata;

import java.nio.charset.StandardCharsets;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThatRuntimeException;

/** Tests values that a compromised instance could store. */
class ForgedJsonTests {

	@Test
	void valueCannotChooseAnArbitraryClass() {
		assertRejected("{\"content\":{\"@class\":\"java.util.HashMap\"}}", Envelope.class,
				"@JsonTypeInfo with type names");
	}

	@Test
	void deepNestingDoesNotOverflowTheStack() {
		assertRejected("[".repeat(60_000), Object.class, "nesting depth");
	}

	private static void assertRejected(String json, Class<?> type, String reason) {
		assertThatRuntimeException()
			.isThrownBy(() -> new JsonMetadataSerializer().deserialize(json.getBytes(StandardCharsets.UTF_8), type))
			.withMessageContaining(reason);
	}

	record Envelope(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Object content) {
	}

}
