package io.submarine.cluster.autoconfigure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.submarine.cluster.internal.actuator.metrics.ClusterMetrics;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.testing.InBothModes;
import io.submarine.cluster.testing.Instances;
import io.submarine.cluster.topic.ClusterTopics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Tests the {@link ClusterTopics} bean, its properties and its meters.
 */
@Tag("server")
@InBothModes
class TopicAutoConfigurationTests {

	@RegisterExtension
	final Instances instances = new Instances();

	@Test
	void messageReachesAllInstancesAndIsCountedInMetrics() throws IOException {
		ClusterInstance server = this.instances.start().getBean(ClusterInstance.class);
		ClusterTopics client = this.instances.start().getBean(ClusterTopics.class);
		SimpleMeterRegistry meters = new SimpleMeterRegistry();
		new ClusterMetrics(List.of(ClusterParts.of(server, List.of(server))), null).bindTo(meters);
		assertThat(topicMeters(meters)).isEmpty();
		List<Price> received = new CopyOnWriteArrayList<>();
		server.topics().subscribe("prices", Price.class, received::add);
		client.subscribe("prices", Price.class, received::add);
		server.topics().publish("prices", new Price(5));
		server.topics().publish("other", new Price(6));
		Instances.await().until(() -> received.equals(List.of(new Price(5), new Price(5))));
		Instances.await().until(() -> topicMeters(meters).contains("submarine.cluster.topics.subscriptions"));
		assertThat(meters.get("submarine.cluster.topics.published").functionCounter().count()).isEqualTo(2);
		assertThat(meters.get("submarine.cluster.topics.delivered").functionCounter().count()).isOne();
		assertThat(meters.get("submarine.cluster.topics.subscriptions").gauge().value()).isOne();
		assertThat(Files.readString(Path.of("../docs/metrics.md"))).contains(topicMeters(meters));
	}

	private static List<String> topicMeters(SimpleMeterRegistry meters) {
		return meters.getMeters()
			.stream()
			.map((meter) -> meter.getId().getName())
			.filter((name) -> name.contains(".topics."))
			.toList();
	}

	@Test
	void largerBufferAllowsLargerMessages() {
		String buffer = "submarine.cluster.topics.buffer-size=64MB";
		ClusterTopics server = this.instances.start(Object.class, buffer).getBean(ClusterTopics.class);
		ClusterTopics client = this.instances.start(Object.class, buffer).getBean(ClusterTopics.class);
		AtomicInteger bytes = new AtomicInteger();
		Stream.of(server, client)
			.forEach((topics) -> topics.subscribe("t", byte[].class, (message) -> bytes.addAndGet(message.length)));
		Stream.of(server, client).forEach((topics) -> topics.publish("t", new byte[4 << 20]));
		Instances.await().until(() -> bytes.get() == 16 << 20);
	}

	@Test
	void bufferSizeWithoutAUnitIsRejected() {
		assertThatThrownBy(() -> this.instances.start(Object.class, "submarine.cluster.topics.buffer-size=4"))
			.hasStackTraceContaining("topics.buffer-size is 4B, but must be at least 1MB");
	}

	record Price(int amount) {
	}

}
