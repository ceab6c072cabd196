package io.submarine.cluster.internal.event;

import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.PublishedEvent;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.client.feed.EventPublished;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Verifies that a receiver does not republish the events that it receives. */
class EventRepublishingTests {

	private final StateMachineClient client = new StateMachineClient();

	@AfterEach
	void stop() {
		this.client.stop();
	}

	private ClusterEventTemplate publisher(String memberId) {
		return TestListeners.publisher(this.client, ClusterEventPublisherContract.CODEC, memberId);
	}

	@Test
	void receivedEventsAreNotRepublishedAndIdentifyTheirPublisher() {
		PublishedEvent published = publisher("server-1").publish(new Text("hello"));
		try (ReadEvents first = new ReadEvents(this.client); ReadEvents second = new ReadEvents(this.client)) {
			assertThat(first.awaitOne().id()).isEqualTo(published.id());
			ClusterEvent<?> seen = ClusterEventPublisherContract.CODEC.read(second.awaitOne());
			assertThat(seen.origin()).isEqualTo("server-1");
			PublishedEvent last = publisher("server-2").publish(new Text("done"));
			assertThat(last.revision()).as("nothing came between").isEqualTo(published.revision() + 1);
			assertThat(first.await(2)).extracting(EventPublished::origin).containsExactly("server-1", "server-2");
		}
	}

}
