package io.submarine.examples;

import java.time.Duration;

import io.submarine.examples.settings.SettingsApplication;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.context.ApplicationContext;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@SpringBootTest(classes = SettingsApplication.class, webEnvironment = WebEnvironment.RANDOM_PORT)
@DirtiesContext
class SettingsApplicationTests {

	@Autowired
	private ApplicationContext application;

	@Test
	void newInstanceLoadsExistingSettingsAndBothInstancesSeeLaterChanges() {
		RestClient first = Instances.clientOf(this.application);
		first.put().uri("/settings/colour?value=red").retrieve().toBodilessEntity();
		try (var joined = Instances.join(this.application, SettingsApplication.class)) {
			RestClient second = Instances.clientOf(joined);
			assertThat(settingsOf(second)).isEqualTo("{\"colour\":\"red\"}");

			second.put().uri("/settings/colour?value=blue").retrieve().toBodilessEntity();
			awaitSettings(first, "{\"colour\":\"blue\"}");

			first.delete().uri("/settings/colour").retrieve().toBodilessEntity();
			awaitSettings(second, "{}");
		}
	}

	private static void awaitSettings(RestClient instance, String expected) {
		await().atMost(Duration.ofSeconds(60))
			.untilAsserted(() -> assertThat(settingsOf(instance)).isEqualTo(expected));
	}

	private static String settingsOf(RestClient instance) {
		return instance.get().uri("/settings").retrieve().body(String.class);
	}

}
