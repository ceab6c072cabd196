package io.submarine.cluster.internal.integration.cloud;

import java.time.Duration;
import java.util.List;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.testing.InBothModes;
import io.submarine.cluster.testing.Instances;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClientAutoConfiguration;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClientAutoConfiguration;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

@Tag("server")
@InBothModes
class ClusterDiscoveryClientTests {

	@RegisterExtension
	final Instances instances = new Instances(ClusterDiscoveryClientAutoConfiguration.class,
			CompositeDiscoveryClientAutoConfiguration.class, SimpleDiscoveryClientAutoConfiguration.class,
			UtilAutoConfiguration.class);

	@Test
	void memberWithAWebServerIsDiscoverableByItsApplicationName() {
		ConfigurableApplicationContext gateway = this.instances.start(Gateway.class);
		ConfigurableApplicationContext notes = this.instances.start(Object.class, "spring.application.name=notes",
				"local.server.port=8443", "server.ssl.enabled=true", "submarine.cluster.spring-cloud.shutdown-delay=0");
		AvailabilityChangeEvent.publish(notes, ReadinessState.ACCEPTING_TRAFFIC);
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
	void instanceIsDiscoverableOnlyWhileItAcceptsTraffic() {
		ConfigurableApplicationContext notes = this.instances.start(Object.class, "spring.application.name=notes",
				"local.server.port=8080");
		DiscoveryClient discovery = notes.getBean(DiscoveryClient.class);
		await().until(() -> notes.getBean(Cluster.class).self().isPresent());
		assertThat(discovery.getInstances("notes")).isEmpty();
		AvailabilityChangeEvent.publish(notes, ReadinessState.ACCEPTING_TRAFFIC);
		await().until(() -> discovery.getInstances("notes").size() == 1);
		AvailabilityChangeEvent.publish(notes, ReadinessState.REFUSING_TRAFFIC);
		await().until(() -> discovery.getInstances("notes").isEmpty());
	}

	@Test
	void drainedInstanceKeepsItsAddressInTheDirectoryButIsNotDiscoverable() {
		ConfigurableApplicationContext notes = this.instances.start(Object.class, "spring.application.name=notes",
				"local.server.port=8080", "submarine.cluster.spring-cloud.shutdown-delay=0");
		Cluster cluster = notes.getBean(Cluster.class);
		DiscoveryClient discovery = notes.getBean(DiscoveryClient.class);
		AvailabilityChangeEvent.publish(notes, ReadinessState.ACCEPTING_TRAFFIC);
		await().until(() -> discovery.getInstances("notes").size() == 1);
		cluster.drain(Duration.ofMillis(100));
		await().until(() -> cluster.self().orElseThrow().state() == ClusterMember.State.DRAINING);
		assertThat(cluster.self().orElseThrow().uri()).hasPort(8080);
		assertThat(discovery.getInstances("notes")).isEmpty();
		assertThat(notes.getBean(ReactiveDiscoveryClient.class).getInstances("notes").toIterable()).isEmpty();
		cluster.undrain();
		await().until(() -> discovery.getInstances("notes").size() == 1);
	}

	@Test
	void instanceIsNotDiscoverableWhenAutoRegistrationIsDisabled() {
		ConfigurableApplicationContext notes = this.instances.start(Object.class, "spring.application.name=notes",
				"local.server.port=8080", "spring.cloud.service-registry.auto-registration.enabled=false");
		AvailabilityChangeEvent.publish(notes, ReadinessState.ACCEPTING_TRAFFIC);
		await().until(() -> notes.getBean(Cluster.class).self().isPresent());
		assertThat(notes.getBean(Cluster.class).self().orElseThrow().attributes()).isEmpty();
		assertThat(notes.getBean(DiscoveryClient.class).getServices()).isEmpty();
	}

	@Test
	void negativeShutdownDelayIsRejected() {
		assertThatException()
			.isThrownBy(() -> this.instances.start(Object.class, "submarine.cluster.spring-cloud.shutdown-delay=-1s"))
			.havingRootCause()
			.withMessageContaining("submarine.cluster.spring-cloud.shutdown-delay is PT-1S");
	}

	@Test
	void otherDiscoveryClientTakesPrecedenceForTheSameService() {
		ConfigurableApplicationContext notes = this.instances.start(Object.class, "spring.application.name=notes",
				"local.server.port=8080",
				"spring.cloud.discovery.client.simple.instances.notes[0].uri=http://notes.example:8080");
		AvailabilityChangeEvent.publish(notes, ReadinessState.ACCEPTING_TRAFFIC);
		await().until(() -> !notes.getBean(ClusterDiscoveryClient.class).getInstances("notes").isEmpty());
		assertThat(notes.getBean(DiscoveryClient.class).getInstances("notes")).extracting(ServiceInstance::getHost)
			.containsExactly("notes.example");
	}

	@ParameterizedTest
	@ValueSource(strings = { "spring.cloud.discovery.enabled=false", "submarine.cluster.spring-cloud.enabled=false" })
	void discoveryClientAndRegistrationCanBeDisabledByProperty(String property) {
		ConfigurableApplicationContext context = this.instances.start(Object.class, property);
		assertThat(context.getBeansOfType(ClusterDiscoveryClient.class)).isEmpty();
		assertThat(context.getBeansOfType(ServiceRegistration.class)).isEmpty();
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
