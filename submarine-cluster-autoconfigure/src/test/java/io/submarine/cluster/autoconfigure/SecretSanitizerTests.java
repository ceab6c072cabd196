package io.submarine.cluster.autoconfigure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.Sanitizer;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;

class SecretSanitizerTests {

	private static final String SECRET = "q1Zk0m9X+uJd7Yt3bW5c/R8aLhN2eVf6GsP4oIxTyE0=";

	private static final String IN_FILE = "7nB2vKp0sD4hQe9LwC1zXa6MfUj3RgT8yHiO5kNdc";

	@Test
	void secretIsMaskedUnderEveryName(@TempDir Path directory) throws IOException {
		MockEnvironment environment = new MockEnvironment().withProperty("CLUSTER_SECRET", SECRET + "\n")
			.withProperty("submarine.cluster.security.secret", "${CLUSTER_SECRET}")
			.withProperty("submarine.cluster.security.secret-file",
					Files.writeString(directory.resolve("secret"), "\n" + IN_FILE + "\r\n").toString());
		Sanitizer sanitizer = new Sanitizer(
				List.of(new ClusterPropertiesConfiguration.SecretConfiguration().secretSanitizer(environment)));
		Map.of("CLUSTER_SECRET", SECRET, "sun.java.command", "shop.jar --key=" + SECRET + " --debug", "mounted",
				IN_FILE, "submarine.cluster.security.secret[1]", "overridden")
			.forEach((key, value) -> assertThat(sanitizer.sanitize(new SanitizableData(null, key, value), true))
				.isEqualTo("******"));
		assertThat(sanitizer.sanitize(new SanitizableData(null, "name", "shop"), true)).isEqualTo("shop");
	}

}
