package io.submarine.cluster.bridge.cloud;

import java.util.List;

import io.submarine.cluster.testing.Instances;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClientAutoConfiguration;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;

class ClusterDiscoveryClientTests {

	@RegisterExtension
	final Instances instances = new Instances(ClusterDiscoveryClientAutoConfiguration.class,
			CompositeDiscoveryClientAutoConfiguration.class);

	@Test
	void membersWithAWebServerAreInstancesOfTheirApplication() {
		ConfigurableApplicationContext gateway = this.instances.start(Gateway.class);
		ConfigurableApplicationContext notes = this.instances.start(Object.class, "spring.application.name=notes",
				"local.server.port=8443", "server.ssl.enabled=true");
		await().until(() -> gateway.getBean(Gateway.class).services.equals(List.of("notes")));
		DiscoveryClient discovery = gateway.getBean(DiscoveryClient.class);
		assertThat(discovery.getInstances("notes")).singleElement().satisfies((instance) -> {
			assertThat(instance.getInstanceId()).isEqualTo("client-1");
			assertThat(instance.getUri()).hasToString("https://127.0.0.1:8443");
			assertThat(instance.getMetadata()).containsEntry("service", "notes");
		});
		assertThat(discovery.getInstances("other")).isEmpty();
		ReactiveDiscoveryClient reactive = gateway.getBean(ReactiveDiscoveryClient.class);
		assertThat(reactive.getServices().toIterable()).containsExactly("notes");
		assertThat(reactive.getInstances("notes").toIterable())
			.containsExactlyElementsOf(discovery.getInstances("notes"));
		notes.close();
		await().until(() -> gateway.getBean(Gateway.class).services.isEmpty());
	}

	@Test
	void springCloudsPropertySwitchesItOff() {
		assertThat(this.instances.start(Object.class, "spring.cloud.discovery.enabled=false")
			.getBeansOfType(ClusterDiscoveryClient.class)).isEmpty();
	}

	static class Gateway {

		private final DiscoveryClient discovery;

		volatile List<String> services = List.of();

		Gateway(DiscoveryClient discovery) {
			this.discovery = discovery;
		}

		@EventListener(HeartbeatEvent.class)
		void refresh() {
			this.services = this.discovery.getServices();
		}

	}

}
