package io.submarine.cluster.internal.client.feed;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.protobuf.ByteString;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Delete;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.spy;
import static org.mockito.Mockito.verify;

class FeedSubscriptionTests {

	private static final FeedFilter ALL = FeedFilter.nothing().withEntries("");

	private final StateMachineClient client = new StateMachineClient(
			DefaultLimits.limits().toBuilder().setFeedMaxItems(20).build());

	private final Subscriptions reader = new Subscriptions(this.client);

	@AfterEach
	void stop() {
		this.client.stop();
	}

	@Test
	void itemsAreDeliveredOnceAndInOrderOnCallbackThreads() {
		put("a", 10);
		Recorder recorder = new Recorder();
		try (FeedSubscription subscription = this.reader.subscribe(ALL, FeedCursor.from(1), recorder)) {
			put("b", 5);
			await().until(() -> recorder.items.size() == 15);
			assertThat(subscription.isOpen()).isTrue();
		}
		assertThat(recorder.revisions()).containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L, 11L, 12L, 13L, 14L,
				15L);
		assertThat(recorder.threads).allMatch((name) -> name.startsWith(StateMachineClient.CALLBACK));
	}

	@Test
	void itemsAreGroupedByTheCommandThatProducedThem() {
		FeedChunk.Builder chunk = FeedChunk.newBuilder().setReadTo(7);
		chunk.addItemsBuilder().setRevision(1).setMore(true);
		chunk.addItemsBuilder().setRevision(2);
		chunk.addItemsBuilder().setRevision(3);
		chunk.addItemsBuilder().setRevision(4).setMore(true);
		ClusterClient client = mock(ClusterClient.class);
		given(client.feed(any(), any())).willReturn(StreamCall.ENDED);
		Recorder recorder = new Recorder();
		FeedSubscription subscription = new FeedSubscription(FeedCursor.from(1), recorder, () -> {
		}, Runnable::run);
		subscription.start(client, ALL);
		subscription.onNext(chunk.build());
		assertThat(recorder.batches).containsExactly(List.of(1L, 2L), List.of(3L), List.of(4L));
		assertThat(subscription.cursor().nextRevision()).isEqualTo(8);
	}

	@Test
	void filterWithoutPutsDeliversOnlyDeletions() {
		Recorder recorder = new Recorder();
		this.client.apply(Command.newBuilder().setPut(Put.newBuilder().setKey("a")).build());
		this.client.apply(Command.newBuilder().setDelete(Delete.newBuilder().setKey("a")).build());
		this.reader.subscribe(ALL.withoutPuts(), FeedCursor.from(1), recorder);
		await().untilAsserted(() -> assertThat(recorder.revisions()).containsExactly(2L));
	}

	@Test
	void endOfFeedLookupIsLinearizableAndPointsAfterTheLastCommittedRevision() {
		assertThat(FeedEnd.find(this.client, Duration.ofSeconds(10))).succeedsWithin(Duration.ofSeconds(10))
			.isEqualTo(FeedCursor.from(1));
		put("a", 3);
		assertThat(FeedEnd.find(this.client, Duration.ofSeconds(10))).succeedsWithin(Duration.ofSeconds(10))
			.isEqualTo(FeedCursor.after(3));
		assertThat(this.client.queries()).allMatch((query) -> query.getConsistency() == Query.Consistency.LINEARIZABLE);
	}

	@Test
	void blockingCallbackOnAnEndOfFeedLookupDoesNotDelayOtherLookups() {
		CountDownLatch engine = new CountDownLatch(1);
		this.client.beforeKeepAlive(() -> awaitUninterrupted(engine));
		var _ = this.client.keepAlive(List.of(1L), Duration.ofSeconds(10));
		CountDownLatch slow = new CountDownLatch(1);
		var chained = FeedEnd.find(this.client, Duration.ofSeconds(10)).thenAccept((end) -> awaitUninterrupted(slow));
		engine.countDown();
		assertThat(FeedEnd.find(this.client, Duration.ofSeconds(10))).succeedsWithin(Duration.ofSeconds(10));
		slow.countDown();
		assertThat(chained).succeedsWithin(Duration.ofSeconds(10));
	}

	@Test
	void noFurtherChunkIsRequestedWhileTheListenerIsBusy() {
		put("a", 12);
		CountDownLatch release = new CountDownLatch(1);
		AtomicInteger atWork = new AtomicInteger();
		AtomicInteger most = new AtomicInteger();
		Recorder recorder = new Recorder() {

			@Override
			public void onItems(List<FeedItem> items) {
				most.accumulateAndGet(atWork.incrementAndGet(), Math::max);
				awaitUninterrupted(release);
				super.onItems(items);
				atWork.decrementAndGet();
			}

		};
		try (FeedSubscription subscription = this.reader.subscribe(ALL, FeedCursor.from(1), recorder)) {
			await().until(() -> atWork.get() == 1);
			put("b", 3);
			assertThat(this.client.chunksSent()).isEqualTo(1);
			assertThat(subscription.cursor()).isEqualTo(FeedCursor.from(1));
			release.countDown();
			await().until(() -> recorder.items.size() == 15);
		}
		assertThat(most).hasValue(1);
	}

	@Test
	void newSubscriptionResumesFromTheCursorOfAClosedSubscription() {
		put("a", 6);
		Recorder first = new Recorder();
		FeedSubscription subscription = this.reader.subscribe(ALL, FeedCursor.from(1), first);
		await().until(() -> subscription.cursor().equals(FeedCursor.after(6)));
		subscription.close();
		put("a", 3);
		Recorder second = new Recorder();
		try (FeedSubscription resumed = this.reader.subscribe(ALL, subscription.cursor(), second)) {
			await().until(() -> second.items.size() == 3);
			assertThat(resumed.isOpen()).isTrue();
		}
		assertThat(second.revisions()).containsExactly(7L, 8L, 9L);
		assertThat(first.items).hasSize(6);
	}

	@Test
	void gapIsReportedBeforeTheRetainedItemsAreDelivered() {
		put("a", 50);
		Recorder recorder = new Recorder();
		try (FeedSubscription subscription = this.reader.subscribe(ALL, FeedCursor.from(5), recorder)) {
			await().until(() -> recorder.items.size() == 20);
			assertThat(subscription.isOpen()).isTrue();
		}
		assertThat(recorder.gaps).containsExactly(new FeedGap(5, 30));
		assertThat(recorder.revisions()).startsWith(31L).endsWith(50L);
	}

	@Test
	void listenerFailureIsPassedToOnErrorAndDeliveryContinues() {
		put("a", 3);
		Recorder recorder = new Recorder() {

			@Override
			public void onItems(List<FeedItem> items) {
				super.onItems(items);
				if (items.get(0).getRevision() == 2) {
					throw new AssertionError("second");
				}
			}

		};
		try (FeedSubscription subscription = this.reader.subscribe(ALL, FeedCursor.from(1), recorder)) {
			await().until(() -> recorder.items.size() == 3);
			assertThat(subscription.isOpen()).isTrue();
		}
		assertThat(recorder.errors).singleElement().isInstanceOf(AssertionError.class);
		assertThat(recorder.errorCursors).containsExactly(FeedCursor.from(2));
	}

	@Test
	void deliveryContinuesWhenTheErrorHandlerThrows() {
		put("a", 3);
		Recorder recorder = new Recorder() {

			@Override
			public void onItems(List<FeedItem> items) {
				super.onItems(items);
				throw new IllegalStateException("each");
			}

			@Override
			public void onError(Throwable error, FeedCursor cursor) {
				super.onError(error, cursor);
				throw new IllegalStateException("as well");
			}

		};
		try (FeedSubscription subscription = this.reader.subscribe(ALL, FeedCursor.from(1), recorder)) {
			await().until(() -> recorder.errors.size() == 3);
			assertThat(subscription.isOpen()).isTrue();
		}
		assertThat(recorder.items).hasSize(3);
	}

	@Test
	void closedSubscriptionDeliversNoFurtherItems() {
		put("a", 3);
		List<FeedSubscription> own = new CopyOnWriteArrayList<>();
		CountDownLatch subscribed = new CountDownLatch(1);
		Recorder recorder = new Recorder() {

			@Override
			public void onItems(List<FeedItem> items) {
				awaitUninterrupted(subscribed);
				super.onItems(items);
				own.get(0).close();
			}

		};
		own.add(this.reader.subscribe(ALL, FeedCursor.from(1), recorder));
		subscribed.countDown();
		await().until(() -> !own.get(0).isOpen());
		Recorder later = new Recorder();
		put("a", 1);
		try (FeedSubscription other = this.reader.subscribe(ALL, FeedCursor.from(1), later)) {
			await().until(() -> later.items.size() == 4);
			assertThat(other.isOpen()).isTrue();
		}
		assertThat(recorder.revisions()).containsExactly(1L);
		assertThat(own.get(0).cursor()).isEqualTo(FeedCursor.after(1));
	}

	@Test
	void clientShutdownCallsOnEndOnceWithTheFinalCursor() {
		put("a", 2);
		Recorder recorder = new Recorder();
		FeedSubscription subscription = this.reader.subscribe(ALL, FeedCursor.from(1), recorder);
		await().until(() -> recorder.items.size() == 2);
		await().until(() -> subscription.cursor().equals(FeedCursor.after(2)));
		this.client.stop();
		await().until(() -> !recorder.ends.isEmpty());
		assertThat(subscription.isOpen()).isFalse();
		assertThat(recorder.ends).containsExactly(FeedCursor.after(2));
	}

	@Test
	void followerStopsWhenItsExecutorRejectsATask() {
		put("a", 1);
		FeedFollower.Reader listener = mock(FeedFollower.Reader.class);
		given(listener.filter()).willReturn(ALL);
		given(listener.read()).willReturn(CompletableFuture.completedFuture(() -> FeedCursor.from(1)));
		AtomicInteger tasks = new AtomicInteger();
		FeedFollower follower = new FeedFollower(this.client, "the test", (task) -> {
			tasks.incrementAndGet();
			throw new RejectedExecutionException("full");
		}, listener);
		follower.startAndWait();
		await().until(() -> follower.isStopped() && this.client.openFeeds() == 0);
		assertThat(tasks).hasValue(1);
		verify(listener, never()).onItems(any());
	}

	@Test
	void changesOfOneTransactionAreDeliveredInOneBatch() {
		Transaction.Builder transaction = Transaction.newBuilder();
		for (int i = 0; i < 6; i++) {
			transaction.addSuccess(Operation.newBuilder().setPut(putOf("t/" + i)));
		}
		this.client.apply(Command.newBuilder().setTransaction(transaction).build());
		put("t/7", 1);
		Recorder recorder = new Recorder();
		try (FeedSubscription subscription = this.reader
			.subscribe(FeedFilter.nothing().withEntries("t/1", "t/4", "t/7"), FeedCursor.from(1), recorder)) {
			await().until(() -> recorder.batches.size() == 2);
			assertThat(subscription.isOpen()).isTrue();
		}
		assertThat(recorder.batches).containsExactly(List.of(2L, 5L), List.of(7L));
	}

	private void put(String key, int times) {
		for (int i = 0; i < times; i++) {
			this.client.apply(Command.newBuilder().setPut(putOf(key)).build());
		}
	}

	private static Put putOf(String key) {
		return Put.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8("x")).build();
	}

	private static void awaitUninterrupted(CountDownLatch latch) {
		try {
			assertThat(latch.await(10, TimeUnit.SECONDS)).isTrue();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/** Records every callback that it receives. */
	private static class Recorder implements FeedListener {

		final List<FeedItem> items = new CopyOnWriteArrayList<>();

		final List<List<Long>> batches = new CopyOnWriteArrayList<>();

		final List<FeedGap> gaps = new CopyOnWriteArrayList<>();

		final List<Throwable> errors = new CopyOnWriteArrayList<>();

		final List<FeedCursor> errorCursors = new CopyOnWriteArrayList<>();

		final List<FeedCursor> ends = new CopyOnWriteArrayList<>();

		final List<String> threads = new CopyOnWriteArrayList<>();

		@Override
		public void onItems(List<FeedItem> newItems) {
			this.threads.add(Thread.currentThread().getName());
			this.items.addAll(newItems);
			this.batches.add(newItems.stream().map(FeedItem::getRevision).toList());
		}

		@Override
		public void onGap(FeedGap gap) {
			assertThat(this.items).isEmpty();
			this.gaps.add(gap);
		}

		@Override
		public void onError(Throwable error, FeedCursor cursor) {
			this.errors.add(error);
			this.errorCursors.add(cursor);
		}

		@Override
		public void onEnd(FeedCursor cursor) {
			this.threads.add(Thread.currentThread().getName());
			this.ends.add(cursor);
		}

		List<Long> revisions() {
			List<Long> revisions = new ArrayList<>();
			this.items.forEach((item) -> revisions.add(item.getRevision()));
			return revisions;
		}

	}

}
