package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.autoconfigure.events.AnnotatedEvent;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.metadata.Watch;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Creates servers and clients for listener tests that use {@link AnnotatedEvent}. */
final class EventMembers {

	static final Duration TIMEOUT = Duration.ofSeconds(30);

	private EventMembers() {
	}

	static ApplicationContextRunner server(Path directory, int port, Class<?>... beans) {
		return member(port).withPropertyValues("submarine.cluster.data-dir=" + directory).withUserConfiguration(beans);
	}

	static ApplicationContextRunner client(int port, String group) {
		return member(port).withPropertyValues("submarine.cluster.role=client",
				"submarine.interpreter.group-id=" + group);
	}

	private static ApplicationContextRunner member(int port) {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class))
			.withPropertyValues("submarine.server.addr=127.0.0.1:" + port, "submarine.cluster.operation-timeout=30s");
	}

	static ConditionFactory await() {
		return Awaitility.await().atMost(TIMEOUT);
	}

	/**
	 * Publishes an event, and returns the received event with its serialized payload.
	 */
	static ClusterEvent<byte[]> publish(ApplicationContext context, Object event) {
		ClusterEventPublisher events = context.getBean(ClusterEventPublisher.class);
		List<ClusterEvent<byte[]>> seen = new CopyOnWriteArrayList<>();
		try (Watch watch = events.subscribe(byte[].class, seen::add)) {
			String id = events.publish(event).id();
			await().until(() -> watch.revision() > 0 && seen.stream().anyMatch((received) -> received.id().equals(id)));
			return seen.stream().filter((received) -> received.id().equals(id)).findFirst().orElseThrow();
		}
	}

	static void awaitMember(ApplicationContext context) {
		await().until(() -> context.getBean(Cluster.class).self().isPresent());
	}

}
