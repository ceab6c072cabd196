package io.submarine.cluster.internal.event;

import java.util.List;

import io.submarine.cluster.event.ClusterEvent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies that a listener can recognize the events of its own instance, so that
 * forwarding events does not cause an endless loop.
 */
class OwnEventsAreIgnoredTests {

	private final TestListeners listeners = new TestListeners();

	private final RecordingHandler handler = new RecordingHandler();

	@AfterEach
	void stop() {
		this.listeners.close();
	}

	@Test
	void originDistinguishesLocallyPublishedEventsFromRemoteEvents() {
		this.listeners.start("a", this.handler);
		this.listeners.own.publish(new Note("mine"));
		this.listeners.other.publish(new Note("theirs"));
		this.handler.awaitEvents(2);
		assertThat(this.handler.events).extracting(ClusterEvent::origin).containsExactly("me", "other");
	}

	@Test
	void locallyPublishedEventsAreSkippedWhenOwnEventsIsFalse() {
		TestListeners.start(this.listeners.create("a", this.handler.forPayloads(Note.class), false));
		this.listeners.own.publish(new Note("mine"));
		this.listeners.other.publish(new Note("theirs"));
		this.handler.awaitEvents(1);
		assertThat(this.handler.notes()).containsExactly("theirs");
	}

	@Test
	void republishingListenerDoesNotLoopWhenOwnEventsIsFalse() {
		TestHandler forwarding = (event) -> this.listeners.own.publish(new Note("forwarded"));
		TestListeners.start(this.listeners.create("forwarding", forwarding.forPayloads(Note.class), false));
		this.listeners.start("all", this.handler);
		this.listeners.other.publish(new Note("first"));
		this.handler.awaitEvents(2);
		this.listeners.other.publish(new Note("last"));
		this.handler.awaitEvents(4);
		assertThat(this.handler.notes()).isEqualTo(List.of("first", "forwarded", "last", "forwarded"));
		assertThat(this.listeners.client.view().revision()).isEqualTo(4);
	}

}
