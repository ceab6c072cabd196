package io.submarine.cluster.internal.topic;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.fuzz.Fuzz;
import io.submarine.cluster.internal.client.TopicTransport;
import io.submarine.cluster.internal.protocol.TopicItem;
import io.submarine.cluster.internal.protocol.TopicLog;
import io.submarine.cluster.internal.protocol.TopicLoss;
import io.submarine.cluster.internal.protocol.TopicPublish;
import io.submarine.cluster.internal.server.read.TopicRelay;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import io.submarine.cluster.internal.topic.SimulatedTopics.Instance;
import io.submarine.cluster.metadata.JsonMetadataSerializer;
import io.submarine.cluster.topic.TopicSubscription;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Mockito;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/**
 * Tests for {@link Topics} on a simulated clock.
 */
class TopicsTests {

	private static final int GAP = NumberListener.GAP;

	private final SimulatedTopics cluster = new SimulatedTopics(1, 4096);

	private final Instance a = this.cluster.start(0);

	private final Instance b = this.cluster.start(1);

	private final NumberListener listener = new NumberListener().subscribe(this.b.topics, "t");

	@Test
	void subscriptionBeyondTheLimitIsRejectedUntilAnotherIsClosed() {
		Topics topics = new Topics(4096, new JsonMetadataSerializer(), new SimulatedScheduler(), Runnable::run);
		TopicSubscription first = topics.subscribe("first", Integer.class, this.listener);
		for (int i = 1; i < 50_000; i++) {
			topics.subscribe("t", Integer.class, this.listener);
		}
		assertThatExceptionOfType(NotAppliedException.class)
			.isThrownBy(() -> topics.subscribe("t", Integer.class, this.listener))
			.withMessageContaining("limit of 50000 subscriptions");
		first.close();
		first.close();
		topics.subscribe("t", Integer.class, this.listener);
		assertThat(topics.subscriptions()).isEqualTo(50_000);
	}

	@Test
	void unusedTopicsRequestNoThreadTimerOrConnection() {
		Scheduler scheduler = Mockito.spy(new SimulatedScheduler());
		Executor executor = Mockito.mock(Executor.class);
		TopicTransport transport = Mockito.mock(TopicTransport.class);
		Topics topics = new Topics(4096, new JsonMetadataSerializer(), scheduler, executor);
		topics.started(transport);
		topics.serversChanged();
		topics.dataReplaced();
		topics.stopping();
		TopicRelay relay = new TopicRelay(4096, scheduler, executor);
		relay.expire();
		relay.close();
		Mockito.verifyNoInteractions(executor, transport);
		assertThat(Mockito.mockingDetails(scheduler).getInvocations()).extracting((call) -> call.getMethod().getName())
			.doesNotContain("newLoop", "newPool", "schedule");
	}

	@Test
	void newSubscriberOnARestartedServerReceivesNeitherOldMessagesNorAGap() {
		this.a.topics.publish("t", 1);
		this.cluster.advance(20);
		this.a.topics.publish("t", 2);
		this.cluster.advance(1);
		this.cluster.restart(2);
		NumberListener late = new NumberListener().subscribe(this.cluster.start(2).topics, "t");
		this.a.topics.publish("t", 3);
		this.cluster.advance(30);
		assertThat(late.calls()).containsExactly(3);
	}

	@Test
	void gapIsReportedWhenAMessageDoesNotReachTheSubscribersServer() {
		this.a.unreachable.add(1);
		this.a.topics.publish("t", 1);
		this.cluster.advance(20);
		assertThat(this.listener.calls()).containsExactly(GAP);
	}

	@Test
	void missedMessagesAreReportedEvenWhileTheBuffersOfOtherServersKeepOverflowing() {
		this.a.unreachable.add(1);
		for (int i = 1; i <= 300; i++) {
			this.a.topics.publish("t", i);
			this.cluster.time.advance(Duration.ofMillis(100));
		}
		assertThat(this.listener.calls()).containsOnly(GAP);
	}

	@Test
	void flushWaitsForAServerThatHasJustRecovered() {
		TopicLog log = new TopicLog(4096);
		TopicSender sender = new TopicSender(log, this.a, this.cluster.random, (expired) -> {
		});
		this.a.unreachable.add(1);
		log.add(TopicItem.newBuilder()
			.setPublisher(5)
			.setSequence(1)
			.setTopic("t")
			.setPayload(ByteString.copyFromUtf8("1"))
			.build(), this.cluster.time.clock().nanoTime());
		sender.start();
		this.cluster.advance(5);
		this.a.unreachable.clear();
		Future<?> flushed = sender.flush();
		assertThat(flushed).isNotDone();
		assertCalls(1);
		assertThat(flushed).isDone();
	}

	@Test
	void gapIsReportedWhenTheFirstSessionExpiryEventIsLost() {
		this.b.topics.subscribeBytes("_cluster/sessions/shop", (event) -> {
		});
		this.b.listenTo(-1);
		this.cluster.relays[1].addPermanent(9, 1, "_cluster/sessions/shop", "", ByteString.EMPTY);
		this.cluster.advance(20);
		assertThat(this.b.topics.gaps()).isOne();
	}

	@Test
	void logReplayReportsMissedSessionEventsOnlyIfTheyOccurredAfterSubscribing() {
		this.cluster.advance(1);
		this.b.topics.subscribeBytes("_cluster/sessions/shop", (event) -> {
		});
		this.cluster.relays[1].skipPermanent(9, 90, this.cluster.time.clock().wallMillis() - 60_000);
		this.cluster.relays[1].skipPermanent(9, 95, this.cluster.time.clock().wallMillis() - 30_000);
		this.cluster.advance(20);
		assertThat(this.b.topics.gaps()).isZero();
		this.cluster.relays[1].skipPermanent(9, 96, this.cluster.time.clock().wallMillis());
		this.cluster.advance(1);
		assertThat(this.b.topics.gaps()).isOne();
	}

	@Test
	void lossIsReportedAfterAnOutageOfAnHour() {
		this.b.listenTo(-1);
		this.b.unreachable.addAll(List.of(0, 1, 2));
		this.a.topics.publish("t", 1);
		this.cluster.advance(3600);
		this.b.listenTo(0);
		assertCalls(GAP);
	}

	@Test
	void gapIsReportedWhenTheClusterDataIsReplaced() {
		this.b.topics.dataReplaced();
		assertCalls(GAP);
	}

	@Test
	void instancesThatAreRestoredFromOneCheckpointChooseDifferentPublisherIds() {
		List<Object> publishers = new ArrayList<>();
		for (int i = 0; i < 2; i++) {
			SimulatedScheduler time = new SimulatedScheduler(7);
			Topics topics = new Topics(4096, new JsonMetadataSerializer(), time, time.newPool("watch", 1));
			time.advance(Duration.ofMillis(i));
			topics.started(this.a);
			assertThat(topics).extracting("publisher").satisfies(publishers::add);
		}
		assertThat(publishers).doesNotHaveDuplicates();
	}

	@Test
	void sessionEventFromAllServersIsDeliveredOnceAndGapsAffectOnlySessionSubscribers() {
		List<ByteString> received = new ArrayList<>();
		this.b.topics.subscribeBytes("_cluster/sessions", received::add);
		for (TopicRelay relay : this.cluster.relays) {
			relay.skipPermanent(9, 4, this.cluster.time.clock().wallMillis());
			relay.addPermanent(9, 5, "_cluster/sessions", "", ByteString.EMPTY);
		}
		this.cluster.advance(1);
		assertThat(this.b.topics.gaps()).isZero();
		this.b.listenTo(2);
		this.cluster.relays[2].skipPermanent(9, 7, this.cluster.time.clock().wallMillis());
		assertCalls();
		assertThat(received).hasSize(1);
		assertThat(this.b.topics.gaps()).isOne();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void floodOfSessionEventsDoesNotDisplaceOtherMessages(boolean publisherDisconnected) {
		this.b.topics.subscribeBytes("_cluster/sessions/shop", (event) -> {
		});
		this.cluster.advance(1);
		this.b.listenTo(-1);
		if (publisherDisconnected) {
			this.a.unreachable.addAll(List.of(0, 1, 2));
		}
		this.a.topics.publish("t", 1);
		ByteString event = ByteString.copyFrom(new byte[500]);
		for (int i = 1; i <= 100; i++) {
			this.a.topics.publishBytes("_cluster/sessions/shop", event);
			this.cluster.relays[1].addPermanent(9, i, "_cluster/sessions/shop", "", event);
			this.cluster.time.advance(Duration.ofMillis(10));
		}
		this.a.topics.publish("t", 2);
		this.a.unreachable.clear();
		this.b.listenTo(1);
		this.cluster.advance(30);
		assertCalls(1, 2);
		assertThat(this.b.topics.gaps()).as("gaps in the session events").isPositive();
	}

	@Test
	void unreadableMessageIsReportedAsAGapAndAFailingListenerStaysSubscribed() {
		this.b.topics.subscribe("t", byte[].class, (message) -> {
			throw new IllegalStateException("Expected");
		});
		this.a.topics.publish("t", "text");
		this.a.topics.publish("t", new byte[] { '2' });
		assertCalls(GAP, 2);
		assertThat(this.b.topics.failures()).isEqualTo(3);
	}

	@Test
	void subscriberReceivesOtherVersionsOfItsClassButNoUnrelatedClass() {
		record Canceled(long order, String reason) {
		}
		record Shipped(long order) {
		}
		record Settled(long order, long cents) {
		}
		List<Paid> received = new ArrayList<>();
		this.b.topics.subscribe("orders", Paid.class, received::add);
		// A byte array has no description, like a message of an earlier build.
		List.of(new Canceled(1, "fraud"), new Shipped(2), new Refunded(3, 30), new Paid(4, 40), new Settled(5, 50),
				new Earlier.Paid(6), "{\"order\":7}".getBytes(StandardCharsets.UTF_8),
				"{\"town\":8}".getBytes(StandardCharsets.UTF_8))
			.forEach((message) -> this.a.topics.publish("orders", message));
		this.cluster.advance(1);
		assertThat(received).containsExactly(new Paid(4, 40), new Paid(5, 50), new Paid(6, 0), new Paid(7, 0));
		assertThat(this.b.topics.gaps()).isEqualTo(4);
	}

	@Test
	void numberAndTextAreNotConvertedIntoEachOther() {
		List<String> texts = new ArrayList<>();
		this.b.topics.subscribe("t", String.class, texts::add);
		this.a.topics.publish("t", 43L);
		this.a.topics.immediately().publish("t", "44");
		assertCalls(43, GAP);
		assertThat(texts).containsExactly("44");
	}

	@Test
	void hugeMessageOrNameIsRejectedWithAShortMessage() {
		assertRejected(Collections.nCopies(Integer.MAX_VALUE, "x".repeat(1_000)), "exceeds the limit of 1024 bytes");
		assertThatIllegalArgumentException().isThrownBy(() -> this.a.topics.publish("x".repeat(100_000), 1))
			.satisfies((ex) -> assertThat(ex.getMessage()).hasSizeLessThan(500));
	}

	@Test
	void closingASubscriptionDiscardsItsQueue() {
		TopicSubscription subscription = this.b.topics.immediately().subscribe("u", Integer.class, this.listener);
		this.b.topics.publish("u", 1);
		subscription.close();
		subscription.close();
		assertCalls();
		assertThat(this.b.topics.subscriptions()).isOne();
	}

	@Test
	void rejectedPublishIsNotReportedToSubscribersAsMessageLoss() {
		for (String name : List.of("", "_cluster/sessions", "x".repeat(256), "a\0b", String.valueOf((char) 0xd800))) {
			assertThatIllegalArgumentException().isThrownBy(() -> this.a.topics.publish(name, 1));
			assertThatIllegalArgumentException().isThrownBy(() -> this.listener.subscribe(this.a.topics, name));
		}
		assertRejected(new byte[1025], "submarine.cluster.topics.buffer-size");
		assertRejected(null, "cannot be serialized");
		this.a.topics.stopping();
		assertRejected(1, "not running");
		this.a.topics.started(this.a);
		this.a.topics.publish("t", 2);
		assertCalls(2);
	}

	@ParameterizedTest
	@ValueSource(ints = { TransactionSynchronization.STATUS_COMMITTED, TransactionSynchronization.STATUS_ROLLED_BACK,
			TransactionSynchronization.STATUS_UNKNOWN })
	void messagesOfATransactionArePublishedOnlyAfterItsCommit(int status) {
		TransactionSynchronizationManager.initSynchronization();
		TransactionSynchronizationManager.setActualTransactionActive(true);
		try {
			this.a.topics.publish("t", 2);
			TransactionSynchronization transaction = TransactionSynchronizationManager.getSynchronizations().get(0);
			transaction.savepoint(this);
			this.a.topics.publish("t", 3);
			transaction.savepointRollback(this);
			this.a.topics.immediately().publish("t", 1);
			assertRejected(new byte[1025], "exceeds the limit");
			assertCalls(1);
			transaction.afterCompletion(status);
		}
		finally {
			TransactionSynchronizationManager.clear();
		}
		this.cluster.advance(1);
		assertThat(this.listener.calls())
			.isEqualTo((status == TransactionSynchronization.STATUS_COMMITTED) ? List.of(1, 2) : List.of(1));
	}

	@Test
	void corruptMessagesFromOnePublisherDoNotAffectOtherPublishers() {
		TopicRelay relay = this.cluster.relays[1];
		long id = relay.publish(TopicPublish.getDefaultInstance(), false).getRelay();
		TopicItem sample = TopicItem.newBuilder()
			.setPublisher(5)
			.setSequence(1)
			.setAgeNanos(1)
			.setTopic("t")
			.setPayload(ByteString.copyFromUtf8("1"))
			.build();
		TopicItem marker = sample.toBuilder()
			.clearTopic()
			.setFirstSequence(1)
			.addLosses(TopicLoss.newBuilder().setPrefix("t\0").setSequence(1))
			.build();
		Fuzz.run(List.of(sample.toByteArray(), marker.toByteArray()), (input) -> {
			try {
				relay.publish(TopicPublish.newBuilder().setRelay(id).addItems(TopicItem.parseFrom(input)).build(),
						false);
				this.cluster.time.advance(Duration.ofMillis(10));
			}
			catch (InvalidProtocolBufferException ex) {
				// The transport rejects such input.
			}
		});
		this.a.topics.publish("t", 42);
		this.cluster.advance(1);
		assertThat(this.listener.calls()).endsWith(42);
	}

	private void assertRejected(Object message, String reason) {
		assertThatExceptionOfType(NotAppliedException.class).isThrownBy(() -> this.a.topics.publish("t", message))
			.withMessageContaining(reason);
	}

	private void assertCalls(Integer... expected) {
		this.cluster.advance(1);
		assertThat(this.listener.calls()).containsExactly(expected);
	}

	sealed interface Payment {

	}

	record Paid(long order, long cents) implements Payment {
	}

	record Refunded(long order, long cents) implements Payment {
	}

	interface Earlier {

		record Paid(long order) {
		}

	}

}
