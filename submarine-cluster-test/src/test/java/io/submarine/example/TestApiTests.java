package io.submarine.example;

import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.test.ApplicationInstance;
import io.submarine.cluster.test.TestCluster;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** With {@code -Dapi.write=true}, this test updates the recorded signatures. */
class TestApiTests {

	@Test
	void publicSignaturesMatchTheCommittedFile() throws IOException {
		Path file = Path.of("../src/api/test-signatures.txt");
		List<String> signatures = Stream.of(TestCluster.class, ApplicationInstance.class)
			.flatMap((type) -> Stream.of(type.getDeclaredMethods()))
			.filter((method) -> Modifier.isPublic(method.getModifiers()))
			.map(Method::toGenericString)
			.sorted()
			.toList();
		if (Boolean.getBoolean("api.write")) {
			Files.writeString(file, String.join("\n", signatures) + "\n");
		}
		assertThat(signatures).containsExactlyElementsOf(Files.readAllLines(file));
	}

}
