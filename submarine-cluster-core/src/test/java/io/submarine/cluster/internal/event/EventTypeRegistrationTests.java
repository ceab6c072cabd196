package io.submarine.cluster.internal.event;

import io.submarine.cluster.event.ClusterEventType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies that an event class outside the scanned packages is registered when a listener
 * or publisher uses it.
 */
class EventTypeRegistrationTests {

	private final TestListeners listeners = new TestListeners();

	private final RecordingHandler all = new RecordingHandler();

	@AfterEach
	void stop() {
		this.listeners.close();
	}

	@Test
	void unscannedEventTypeIsRegisteredWhenAListenerOrPublisherUsesIt() {
		TestListeners.start(this.listeners.create("all", Object.class, this.all));
		RecordingHandler named = new RecordingHandler();
		TestListeners.start(this.listeners.create("named", NamedByListener.class, named));
		ClusterEventTemplate elsewhere = TestListeners.publisher(this.listeners.client, TestListeners.codec(),
				"elsewhere");
		elsewhere.publish(new NamedByListener(1));
		named.awaitEvents(1);
		this.listeners.own.publish(new NamedByPublisher(2));
		this.all.awaitEvents(2);
		assertThat(this.all.events).extracting((event) -> (Object) event.payload())
			.containsExactly(new NamedByListener(1), new NamedByPublisher(2));
	}

	@ClusterEventType("test.named-by-listener")
	record NamedByListener(int number) {

	}

	@ClusterEventType("test.named-by-publisher")
	record NamedByPublisher(int number) {

	}

}
