package io.submarine.cluster.internal.event;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.internal.client.feed.EventMessage;
import io.submarine.cluster.internal.event.ClusterEventListeners.ListenerObserver;
import io.submarine.cluster.internal.event.ClusterEventListeners.SkipReason;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/**
 * Verifies that an event of an unregistered type is never deserialized, even if its type
 * or payload contains a class name.
 */
class UnregisteredTypesTests {

	private final TestListeners listeners = new TestListeners();

	private final RecordingHandler handler = new RecordingHandler();

	private final Logger logger = (Logger) LoggerFactory.getLogger(ClusterEventListener.class);

	private final ListAppender<ILoggingEvent> log = new ListAppender<>();

	@AfterEach
	void stop() {
		this.logger.detachAppender(this.log);
		this.listeners.close();
	}

	private void send(String type) {
		this.listeners.other.publish(new EventMessage("id", type, "other",
				"{\"@class\":\"java.lang.ProcessBuilder\",\"command\":[\"id\"]}".getBytes(StandardCharsets.UTF_8)));
	}

	@Test
	void unknownEventsAreSkippedCountedAndLoggedOncePerType() {
		this.log.start();
		this.logger.addAppender(this.log);
		List<SkipReason> skipped = new CopyOnWriteArrayList<>();
		ListenerContainer all = this.listeners.create("all", Object.class, this.handler);
		all.observe(new ListenerObserver() {

			@Override
			public void skipped(SkipReason reason) {
				skipped.add(reason);
			}

		});
		TestListeners.start(all);
		send("java.lang.processbuilder");
		send("unknown");
		send("unknown");
		this.listeners.publish(1);
		this.handler.awaitEvents(1);
		assertThat(this.handler.notes()).containsExactly("0");
		assertThat(skipped).containsExactly(SkipReason.UNKNOWN_TYPE, SkipReason.UNKNOWN_TYPE, SkipReason.UNKNOWN_TYPE);
		assertThat(this.log.list).filteredOn((line) -> line.getLevel() == Level.WARN)
			.extracting(ILoggingEvent::getFormattedMessage)
			.hasSize(2)
			.allMatch((line) -> line.startsWith("Listener 'all' ignores events of type '"));
	}

	@Test
	void byteArrayListenerReceivesTheRawJsonOfKnownAndUnknownEvents() {
		TestListeners.start(this.listeners.create("json", byte[].class, this.handler));
		send("unknown");
		this.listeners.publish(1);
		this.handler.awaitEvents(2);
		assertThat(this.handler.events).extracting(ClusterEvent::type).containsExactly("unknown", "test.note");
		assertThat((byte[]) this.handler.events.get(1).payload()).asString(StandardCharsets.UTF_8)
			.isEqualTo("{\"id\":\"0\",\"type\":\"NEW_NOTE\"}");
	}

	@Test
	void listenerForAClassThatIsNotAnEventTypeIsRejected() {
		assertThatIllegalArgumentException().isThrownBy(() -> this.listeners.create("a", String.class, this.handler))
			.withMessageContaining("Listener 'a' would never be called because it accepts java.lang.String")
			.withMessageContaining("test.note");
	}

	@Test
	void listenerIdThatIsNotASafeFileNameIsRejected() {
		for (String id : List.of("", "../a", "a/b", ".a", "a b", "x".repeat(101))) {
			assertThatIllegalArgumentException().isThrownBy(() -> this.listeners.create(id, Note.class, this.handler))
				.withMessageContaining("listener ID '" + id + "'");
		}
	}

}
