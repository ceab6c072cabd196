package io.submarine.cluster.internal.event;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

import com.google.protobuf.ByteString;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.client.feed.EventPublished;
import io.submarine.cluster.internal.client.feed.FeedCursor;
import io.submarine.cluster.internal.client.feed.FeedFilter;
import io.submarine.cluster.internal.client.feed.FeedListener;
import io.submarine.cluster.internal.client.feed.FeedSubscription;
import io.submarine.cluster.internal.client.feed.Subscriptions;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Event;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Publish;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.JsonMetadataSerializer;
import io.submarine.cluster.metadata.ReadOptions;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.metadata.Watch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies that a server that receives an event can also read the write that the event
 * announces. Otherwise, the server would display and save stale data.
 */
class TransactionEventDeliveryTests {

	private final StateMachineClient client = new StateMachineClient();

	private final ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client, new JsonMetadataSerializer(),
			ClusterEventPublisherContract.TIMEOUT);

	@BeforeEach
	void letTransactionsPublish() {
		TestListeners.publisher(this.client, ClusterEventPublisherContract.CODEC, "me");
	}

	@AfterEach
	void stop() {
		this.client.stop();
	}

	@Test
	void writeAndEventOfOneTransactionArriveInOneBatchAndTheWriteIsReadable() {
		Batches batches = new Batches();
		FeedFilter both = FeedFilter.nothing().withEntries("").withEvents();
		try (FeedSubscription reading = new Subscriptions(this.client).subscribe(both, FeedCursor.from(1), batches)) {
			for (int version = 1; version <= 20; version++) {
				this.metadata.commit(Transaction.create()
					.thenPut("notes/7", version)
					.thenPublish(new NoteRenamed("7", "name " + version)));
			}
			Awaitility.await().until(() -> batches.read.size() == 20);
			assertThat(reading.isOpen()).isTrue();
		}
		assertThat(batches.read).allSatisfy((batch) -> {
			assertThat(batch).hasSize(2);
			Entry put = batch.get(0).getPut();
			EventPublished event = EventPublished.of(batch.get(1));
			assertThat(event.revision()).isEqualTo(put.getModRevision() + 1);
			assertThat(ClusterEventPublisherContract.CODEC.read(event).payload())
				.isEqualTo(new NoteRenamed("7", "name " + put.getVersion()));
		});
		assertThat(batches.found).hasSize(20).doesNotContain("stale");
	}

	@Test
	void malformedEventDoesNotPreventDeliveryOfOtherEventsInItsTransaction() {
		List<String> names = new CopyOnWriteArrayList<>();
		try (Watch watch = TestListeners.publisher(this.client, ClusterEventPublisherContract.CODEC, "me")
			.subscribe(NoteRenamed.class, (event) -> names.add(event.payload().name()))) {
			this.client.apply(Command.newBuilder()
				.setTransaction(io.submarine.cluster.internal.protocol.Transaction.newBuilder()
					.addSuccess(renamed("{\"noteId\":\"7\",\"name\":\"a\"}"))
					.addSuccess(renamed("["))
					.addSuccess(renamed("{\"noteId\":\"7\",\"name\":\"b\"}")))
				.build());
			Awaitility.await().until(() -> watch.revision() == 3);
		}
		assertThat(names).containsExactly("a", "b");
	}

	private static Operation.Builder renamed(String json) {
		return Operation.newBuilder()
			.setPublish(Publish.newBuilder()
				.setEvent(Event.newBuilder()
					.setId(UUID.randomUUID().toString())
					.setOrigin("other")
					.setType("note.renamed")
					.setPayload(ByteString.copyFromUtf8(json))));
	}

	/** Checks for each event whether the corresponding write is already visible. */
	private final class Batches implements FeedListener {

		private final List<List<FeedItem>> read = new CopyOnWriteArrayList<>();

		private final List<String> found = new CopyOnWriteArrayList<>();

		@Override
		public void onItems(List<FeedItem> items) {
			EventPublished event = EventPublished.of(items.get(items.size() - 1));
			long entry = TransactionEventDeliveryTests.this.metadata
				.getEntry("notes/7", Integer.class, ReadOptions.notBefore(event.revision()))
				.orElseThrow()
				.modRevision();
			this.found.add((entry >= event.revision() - 1) ? "new" : "stale");
			this.read.add(items);
		}

		@Override
		public void onGap(FeedGap gap) {
			this.found.add("stale");
		}

		@Override
		public void onError(Throwable error, FeedCursor cursor) {
			this.found.add("stale");
		}

	}

}
