package io.submarine.cluster.internal.event;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.LeaseRevoke;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import io.submarine.cluster.internal.topic.Topics;
import io.submarine.cluster.metadata.JsonMetadataSerializer;
import io.submarine.cluster.metadata.Watch;
import io.submarine.cluster.metadata.WatchListener;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.transaction.SavepointManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.argThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;

@ExtendWith(OutputCaptureExtension.class)
class DeferredEventsTests {

	private static final ClusterEventCodec CODEC = TestListeners.codec(Text.class);

	@AutoClose("stop")
	private final StateMachineClient client = new StateMachineClient();

	private final ClusterEventTemplate events = TestListeners.publisher(this.client, CODEC, "me");

	private final Transactions manager = new Transactions();

	private final TransactionTemplate transactions = new TransactionTemplate(this.manager);

	@BeforeEach
	void raiseFormatLevel() {
		this.client.apply(
				Command.newBuilder().setConfigure(Configure.newBuilder().setFormatLevel(FormatLevel.NEWEST)).build());
	}

	@Test
	void transactionRollsBackWhileTooManyEventsWaitInMemory() {
		this.manager.afterCommit = () -> this.client.fallSilent(true);
		String text = "x".repeat(60_000);
		for (int i = 0; i < 2; i++) {
			this.transactions
				.executeWithoutResult((status) -> IntStream.range(0, 300).forEach((each) -> publish(text)));
		}
		assertThatNotApplied(Reason.LIMIT_EXCEEDED)
			.isThrownBy(() -> this.transactions.executeWithoutResult((status) -> publish("a")))
			.withMessageContaining("wait in memory have reached the limit of 32 MiB");
	}

	@Test
	void commitDoesNotWaitForItsEventsButLaterEventsDo() {
		CompletableFuture<Boolean> released = new CompletableFuture<>();
		this.manager.afterCommit = () -> this.client.beforeApply((command) -> released.join());
		this.transactions.executeWithoutResult((status) -> publish("committed"));
		var _ = this.events.publishAsync(new Text("direct"));
		released.complete(true);
		assertPublished("committed", "direct");
	}

	@Test
	void eventArrivesOnceAlthoughItsCommandIsRepeated() {
		AtomicBoolean lost = new AtomicBoolean();
		this.client.beforeApply((command) -> {
			if (command.getRelay().getRowsCount() > 0 && !lost.getAndSet(true)) {
				this.client.apply(command);
				throw new OutcomeUnknownException("timeout", null, null);
			}
		});
		this.transactions.executeWithoutResult((status) -> publish("a"));
		assertPublished("a");
		assertThat(lost).isTrue();
	}

	@Test
	void shutdownSendsTheWaitingEventsAndCausesNoGap() {
		this.transactions.executeWithoutResult((status) -> IntStream.range(0, 1_000).forEach((i) -> publish("a")));
		this.events.flush();
		assertThat(this.client.state().feedSize()).as("the marker and the events").isEqualTo(1_001);
		this.client.stop();
		assertThat(markers()).isEmpty();
	}

	@Test
	void messagesAndEventsOfATransactionAreLimitedInSizeAndNumber() {
		Topics topics = new Topics(4 << 20, new JsonMetadataSerializer(), new SimulatedScheduler(), Runnable::run);
		this.transactions.executeWithoutResult((status) -> {
			for (int count : List.of(32, 100_000)) {
				Object savepoint = status.createSavepoint();
				byte[] message = new byte[(count == 32) ? 1 << 20 : 1];
				for (int i = 0; i < count; i++) {
					topics.publish("t", message);
				}
				assertThatNotApplied(Reason.LIMIT_EXCEEDED).isThrownBy(() -> topics.publish("t", 1))
					.withMessageContaining("100,000 messages and events, or 32 MiB");
				assertThatNotApplied(Reason.LIMIT_EXCEEDED).isThrownBy(() -> publish("rejected"));
				status.rollbackToSavepoint(savepoint);
			}
			publish("fits");
		});
		assertPublished("fits");
	}

	@Test
	void eventsArePublishedInOrderAfterTheCommit() {
		this.transactions.executeWithoutResult((status) -> {
			publish("a");
			this.events.publishAsync(new Text("b")).join();
			publish("c");
			this.events.immediately().publish(new Text("immediate"));
		});
		assertPublished("immediate", "a", "b", "c");
	}

	@Test
	void rollbackDiscardsEvents() {
		this.transactions.executeWithoutResult((status) -> {
			publish("discarded");
			status.setRollbackOnly();
		});
		assertPublished();
	}

	@Test
	void rollbackToASavepointDiscardsOnlyLaterEvents() {
		this.transactions.executeWithoutResult((status) -> {
			for (String text : List.of("a", "b")) {
				Object savepoint = status.createSavepoint();
				publish("discarded");
				status.rollbackToSavepoint(savepoint);
				publish(text);
			}
		});
		assertPublished("a", "b");
	}

	@Test
	void eventsAreDiscardedAndAnErrorIsLoggedWhenTheCommitOutcomeIsUnknown(CapturedOutput output) {
		this.manager.commitFails = true;
		assertThatExceptionOfType(TransactionSystemException.class)
			.isThrownBy(() -> this.transactions.executeWithoutResult((status) -> publish("discarded")));
		assertPublished();
		assertThat(output).contains("the outcome of its database transaction is unknown");
	}

	@Test
	void failureAfterTheCommitIsLoggedAndDoesNotAffectOtherEvents(CapturedOutput output) {
		this.transactions.executeWithoutResult((status) -> {
			this.events.send("unknown", new Text("lost"));
			publish("next");
		});
		assertPublished("next");
		assertThat(output).contains("Failed to publish event 'text'");
	}

	@Test
	void eventsAreRetriedInOrderAfterAnOutage() {
		this.manager.afterCommit = () -> IntStream.range(0, 3)
			.forEach((i) -> this.client.failNext(DeferredEventsTests::outage));
		this.transactions.executeWithoutResult((status) -> Stream.of("a", "b").forEach(this::publish));
		try (ReadEvents read = new ReadEvents(this.client)) {
			read.await(2);
		}
		assertPublished("a", "b");
	}

	@Test
	void transactionRollsBackIfTheLossOfItsEventCouldNotBeReported() {
		this.client.failNext(DeferredEventsTests::outage);
		assertThatNotApplied(Reason.NO_QUORUM)
			.isThrownBy(() -> this.transactions.executeWithoutResult((status) -> publish("discarded")))
			.withMessageContainingAll("not committed", "submarine_outbox");
		this.transactions.executeWithoutResult((status) -> publish("a"));
		assertPublished("a");
	}

	@Test
	void listenersReceiveAGapWhenAPublisherCrashesButNotWhenItShutsDown() {
		this.transactions.executeWithoutResult((status) -> publish("a"));
		RecordingHandler handler = new RecordingHandler();
		ListenerContainer listener = TestListeners.start(new ListenerContainer("texts", this.events,
				handler.forPayloads(Text.class), new ListenerContainer.Options(true, true, false)));
		WatchListener<ClusterEvent<Text>> subscriber = mock();
		Watch watch = this.events.subscribe(Text.class, subscriber);
		try {
			this.client.expire(markers().get(0).getLeaseId());
			verify(subscriber, timeout(30_000)).onGap(argThat((gap) -> gap.cause() == FeedGap.Cause.EVENTS_LOST));
			ClusterEventTemplate other = TestListeners.publisher(this.client, CODEC, "other");
			this.transactions.executeWithoutResult((status) -> other.publish(new Text("b")));
			this.client.apply(Command.newBuilder()
				.setLeaseRevoke(LeaseRevoke.newBuilder().setLeaseId(markers().get(0).getLeaseId()))
				.build());
			publish("c");
			handler.awaitEvents(2);
			assertThat(handler.gaps).extracting(FeedGap::cause).containsExactly(FeedGap.Cause.EVENTS_LOST);
		}
		finally {
			watch.close();
			listener.stop();
		}
	}

	@Test
	void eventThatIsTooLargeIsRejectedBeforeTheCommit() {
		this.events.limitDeferredEvents(65_536);
		this.transactions.executeWithoutResult((status) -> assertThatExceptionOfType(NotAppliedException.class)
			.isThrownBy(() -> publish("x".repeat(70_000)))
			.withMessageContaining("max-value-size (65536 bytes)"));
		assertPublished();
	}

	@Test
	void markerOfAnEventWithAnUnknownOutcomeIsLeftToExpire() {
		this.manager.commitFails = true;
		assertThatExceptionOfType(TransactionSystemException.class)
			.isThrownBy(() -> this.transactions.executeWithoutResult((status) -> publish("lost")));
		this.manager.commitFails = false;
		await().until(() -> {
			this.transactions.executeWithoutResult((status) -> publish("a"));
			return markers().size() == 2;
		});
		this.events.flush();
		this.client.stop();
		assertThat(markers()).hasSize(1);
	}

	private static NotAppliedException outage() {
		return new NotAppliedException(Reason.NO_QUORUM, "outage", null);
	}

	private List<Entry> markers() {
		return this.client.state().list(Keys.PUBLISHERS, "", 10).getEntriesList();
	}

	private void publish(String text) {
		this.events.publish(new Text(text));
	}

	private void assertPublished(String... texts) {
		List<String> expected = new ArrayList<>(List.of(texts));
		expected.add("marker");
		publish("marker");
		try (ReadEvents read = new ReadEvents(this.client)) {
			assertThat(read.await(expected.size())).extracting((event) -> ((Text) CODEC.read(event).payload()).text())
				.isEqualTo(expected);
		}
	}

	/** Runs Spring's transaction workflow without a database. */
	@SuppressWarnings("serial")
	private static final class Transactions extends AbstractPlatformTransactionManager implements SavepointManager {

		private boolean commitFails;

		private Runnable afterCommit = () -> {
		};

		@Override
		protected Object doGetTransaction() {
			return this;
		}

		@Override
		protected void doBegin(Object transaction, TransactionDefinition definition) {
		}

		@Override
		protected void doCommit(DefaultTransactionStatus status) {
			if (this.commitFails) {
				throw new TransactionSystemException("The connection was lost");
			}
			this.afterCommit.run();
		}

		@Override
		protected void doRollback(DefaultTransactionStatus status) {
		}

		@Override
		public Object createSavepoint() {
			return new Object();
		}

		@Override
		public void rollbackToSavepoint(Object savepoint) {
		}

		@Override
		public void releaseSavepoint(Object savepoint) {
		}

	}

}
