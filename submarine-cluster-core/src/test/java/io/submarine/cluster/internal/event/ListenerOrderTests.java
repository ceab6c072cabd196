package io.submarine.cluster.internal.event;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.metadata.Transaction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ListenerOrderTests {

	private final TestListeners listeners = new TestListeners();

	private final Gate gate = new Gate();

	@AfterEach
	void stop() {
		this.gate.open();
		this.listeners.close();
	}

	private static String key(ClusterEvent<?> event) {
		return ((Note) event.payload()).id();
	}

	@Test
	void eventsAreDeliveredOneAtATimeInRevisionOrder() {
		AtomicInteger atWork = new AtomicInteger();
		AtomicInteger most = new AtomicInteger();
		RecordingHandler handler = new RecordingHandler() {

			@Override
			public void handle(ClusterEvent<?> event) throws Exception {
				most.accumulateAndGet(atWork.incrementAndGet(), Math::max);
				super.handle(event);
				atWork.decrementAndGet();
			}

		};
		this.listeners.start("ordered", handler);
		this.listeners.publish(300);
		handler.awaitEvents(300);
		assertThat(handler.notes()).isEqualTo(IntStream.range(0, 300).mapToObj(String::valueOf).toList());
		assertThat(handler.events).extracting(ClusterEvent::revision).isSorted().doesNotHaveDuplicates();
		assertThat(most).hasValue(1);
	}

	@Test
	void listenerStoppedMidTransactionResumesAtTheFirstUnprocessedEvent() {
		this.listeners.shutdownLimit = Duration.ofMillis(50);
		RecordingHandler first = new RecordingHandler();
		ListenerContainer container = this.listeners.start("plain", (event) -> {
			if (key(event).equals("b")) {
				this.gate.pass();
			}
			first.handle(event);
		});
		MetadataTemplates.of(this.listeners.client)
			.commit(Transaction.create()
				.thenPublish(new Note("a"))
				.thenPublish(new Note("b"))
				.thenPublish(new Note("c")));
		this.gate.awaitReached();
		container.stop();
		RecordingHandler second = new RecordingHandler();
		this.listeners.start("plain", second);
		second.awaitEvents(2);
		assertThat(first.notes()).containsExactly("a");
		assertThat(second.notes()).containsExactly("b", "c");
	}

}
