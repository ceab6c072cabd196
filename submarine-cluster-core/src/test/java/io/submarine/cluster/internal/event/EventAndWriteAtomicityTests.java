package io.submarine.cluster.internal.event;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.JsonMetadataSerializer;
import io.submarine.cluster.metadata.ReadOptions;
import io.submarine.cluster.metadata.Transaction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies that an event is committed atomically with the write that it announces.
 * Otherwise, another server could read stale content and overwrite the new content with
 * it.
 */
class EventAndWriteAtomicityTests {

	private final TestListeners listeners = new TestListeners();

	private final ClusterMetadataTemplate metadata = MetadataTemplates.of(this.listeners.client,
			new JsonMetadataSerializer(), Duration.ofSeconds(30));

	@AfterEach
	void stop() {
		this.listeners.close();
	}

	@Test
	void listenerSeesTheWriteThatWasCommittedWithItsEvent() {
		List<String> seen = new CopyOnWriteArrayList<>();
		this.listeners.start("a", (event) -> {
			seen.add(((Note) event.payload()).id() + "=" + content(event));
		});
		for (int i = 0; i < 20; i++) {
			this.metadata
				.commit(Transaction.create().thenPut("notes/7", "text " + i).thenPublish(new Note("text " + i)));
		}
		TestListeners.await().until(() -> seen.size() == 20);
		for (int i = 0; i < 20; i++) {
			String[] parts = seen.get(i).split("=", 2);
			assertThat(parts[0]).isEqualTo("text " + i);
			assertThat(Integer.parseInt(parts[1].substring(5))).isGreaterThanOrEqualTo(i);
		}
	}

	private String content(ClusterEvent<?> event) {
		return this.metadata.get("notes/7", String.class, ReadOptions.notBefore(event.revision())).orElse("none");
	}

	@Test
	void eventIsNotPublishedWhenItsTransactionConditionFails() {
		RecordingHandler handler = new RecordingHandler();
		this.listeners.start("a", handler);
		this.metadata.put("notes/7", "newer");
		this.metadata.commit(Transaction.when("notes/7")
			.isAbsent()
			.thenPut("notes/7", "older")
			.thenPublish(new Note("lost"))
			.otherwiseGet("notes/7"));
		this.listeners.other.publish(new Note("last"));
		handler.awaitEvents(1);
		assertThat(handler.notes()).containsExactly("last");
	}

}
