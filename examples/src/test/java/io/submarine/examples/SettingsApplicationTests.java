package io.submarine.examples;

import java.time.Duration;

import io.submarine.cluster.test.TestCluster;
import io.submarine.examples.settings.SettingsApplication;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class SettingsApplicationTests {

	@RegisterExtension
	final TestCluster cluster = TestCluster.serverList(SettingsApplication.class).size(1);

	@Test
	void newInstanceLoadsExistingSettingsAndBothInstancesSeeLaterChanges() {
		RestClient first = RestClient.create(this.cluster.instance(0).uri("/"));
		first.put().uri("/settings/colour?value=red").retrieve().toBodilessEntity();
		RestClient second = RestClient.create(this.cluster.add().uri("/"));
		assertThat(settingsOf(second)).isEqualTo("{\"colour\":\"red\"}");

		second.put().uri("/settings/colour?value=blue").retrieve().toBodilessEntity();
		awaitSettings(first, "{\"colour\":\"blue\"}");

		first.delete().uri("/settings/colour").retrieve().toBodilessEntity();
		awaitSettings(second, "{}");
	}

	private static void awaitSettings(RestClient instance, String expected) {
		await().atMost(Duration.ofSeconds(60))
			.untilAsserted(() -> assertThat(settingsOf(instance)).isEqualTo(expected));
	}

	private static String settingsOf(RestClient instance) {
		return instance.get().uri("/settings").retrieve().body(String.class);
	}

}
