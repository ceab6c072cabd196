package io.submarine.sample;

import java.net.URI;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** No response and no log line contains the cluster's secret. */
@ExtendWith(OutputCaptureExtension.class)
class SecretExposureTests {

	private static final String SECRET = "swordfish-swordfish-swordfish-swordfish";

	@Test
	void clusterSecretDoesNotAppearInActuatorResponsesOrDebugLogs(CapturedOutput log) {
		try (SampleServer server = SampleServer.start("submarine.cluster.security.secret=" + SECRET,
				"management.endpoints.web.exposure.include=*", "logging.level.io.submarine=DEBUG")) {
			assertThat(server.put("/api/metadata/a", "1").statusCode()).isEqualTo(201);
			List<URI> links = SampleServer.json(server.get("/actuator"))
				.get("_links")
				.valueStream()
				.filter((link) -> !link.get("templated").asBoolean())
				.map((link) -> link.get("href"))
				.map(JsonNode::asString)
				// A heap dump inevitably contains the secret.
				.filter((href) -> !href.endsWith("/heapdump"))
				.map(URI::create)
				.toList();
			assertThat(links).extracting(URI::getPath).contains("/actuator/env", "/actuator/configprops");
			for (URI link : links) {
				assertThat(server.get(link.getPath()).body()).as(link.getPath()).doesNotContain(SECRET);
			}
			assertThat(server.get("/actuator/env/submarine.cluster.security.secret").body()).contains("******")
				.doesNotContain(SECRET);
		}
		assertThat(log.getAll()).contains("submarine-server").doesNotContain(SECRET);
	}

}
