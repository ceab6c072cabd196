package io.submarine.docs.members;

import java.net.URI;
import java.time.Duration;

import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs the complete example of {@code docs/members.md}. */
@SpringBootTest(classes = InstanceAddressesTests.Application.class, webEnvironment = WebEnvironment.RANDOM_PORT)
@DirtiesContext
class InstanceAddressesTests {

	@Test
	void webServerOfThisInstanceIsListed(@Autowired InstanceAddresses addresses,
			@Value("${local.server.port}") int port) {
		await().atMost(Duration.ofSeconds(30))
			.untilAsserted(() -> assertThat(addresses.baseUris()).extracting(URI::getPort).containsExactly(port));
	}

	@EnableAutoConfiguration
	@Import(InstanceAddresses.class)
	static class Application {

	}

}
