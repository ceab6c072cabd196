package io.submarine.cluster.internal.event;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.DeadLetter;
import io.submarine.cluster.internal.client.feed.EventMessage;
import io.submarine.cluster.internal.event.ClusterEventListeners.ListenerObserver;
import io.submarine.cluster.internal.event.ClusterEventListeners.SkipReason;
import io.submarine.cluster.metadata.WatchListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.util.backoff.FixedBackOff;

import static org.assertj.core.api.Assertions.assertThat;

class ListenerFailureTests {

	private final TestListeners listeners = new TestListeners();

	private final RecordingHandler deadLetters = new RecordingHandler();

	private final AtomicInteger calls = new AtomicInteger();

	@AfterEach
	void stop() {
		this.listeners.close();
	}

	private void startDeadLetters() {
		TestListeners.start(this.listeners.create("dead-letters", DeadLetter.class, this.deadLetters));
	}

	private DeadLetter awaitDeadLetter() {
		this.deadLetters.awaitEvents(1);
		return (DeadLetter) this.deadLetters.events.get(0).payload();
	}

	@Test
	void failedEventIsRetriedBeforeLaterEventsAreDelivered() {
		RecordingHandler handler = new RecordingHandler() {

			@Override
			public void handle(ClusterEvent<?> event) throws Exception {
				if (ListenerFailureTests.this.calls.incrementAndGet() < 3) {
					throw new IllegalStateException("not yet");
				}
				super.handle(event);
			}

		};
		startDeadLetters();
		this.listeners.start("failing", handler);
		this.listeners.publish(2);
		handler.awaitEvents(2);
		assertThat(handler.notes()).containsExactly("0", "1");
		assertThat(this.calls).hasValue(4);
		assertThat(this.deadLetters.events).isEmpty();
	}

	@Test
	void deadLetterIsPublishedBeforeTheListenerContinues() {
		List<Long> letters = new CopyOnWriteArrayList<>();
		this.listeners.start("failing", (event) -> {
			if (((Note) event.payload()).id().equals("0")) {
				this.calls.incrementAndGet();
				throw new LinkageError("no such class");
			}
			letters.add(this.listeners.client.view().revision());
		});
		startDeadLetters();
		this.listeners.publish(2);
		DeadLetter letter = awaitDeadLetter();
		ClusterEvent<?> published = this.deadLetters.events.get(0);
		assertThat(published.origin()).isEqualTo("me");
		assertThat(letter.listener()).isEqualTo("failing");
		assertThat(letter.receiver()).isEqualTo("me");
		assertThat(letter.type()).isEqualTo("test.note");
		assertThat(letter.origin()).isEqualTo("other");
		assertThat(letter.attempts()).isEqualTo(3);
		assertThat(letter.error()).isEqualTo("java.lang.LinkageError: no such class");
		assertThat(letter.payload()).contains("\"id\":\"0\"");
		assertThat(this.calls).hasValue(3);
		TestListeners.await().until(() -> letters.size() == 1);
		assertThat(letters.get(0)).isGreaterThanOrEqualTo(published.revision());
	}

	@Test
	void malformedPayloadIsDeadLetteredImmediatelyWithoutCallingTheListener() {
		RecordingHandler handler = new RecordingHandler();
		this.listeners.start("reading", handler);
		startDeadLetters();
		this.listeners.other
			.publish(new EventMessage("bad", "test.note", "other", "{\"id\":".getBytes(StandardCharsets.UTF_8)));
		this.listeners.publish(1);
		DeadLetter letter = awaitDeadLetter();
		assertThat(letter.eventId()).isEqualTo("bad");
		assertThat(letter.attempts()).isEqualTo(1);
		assertThat(letter.error()).contains("payload", "event bad", "'test.note'", "'other'");
		assertThat(letter.payload()).isEqualTo("{\"id\":");
		handler.awaitEvents(1);
		assertThat(handler.notes()).containsExactly("0");
	}

	@Test
	void listenerThatFailsFinallyReceivesAGapBeforeTheNextEvent() {
		List<Object> received = new CopyOnWriteArrayList<>();
		this.listeners.start("failing", new RecordingHandler() {

			@Override
			public void handle(ClusterEvent<?> event) {
				if (((Note) event.payload()).id().equals("0")) {
					throw new IllegalStateException("always");
				}
				received.add("next");
			}

			@Override
			public void onGap(FeedGap gap) {
				received.add(gap);
			}

		});
		startDeadLetters();
		this.listeners.publish(2);
		long revision = awaitDeadLetter().revision();
		TestListeners.await().until(() -> received.contains("next"));
		assertThat(received).containsExactly(new FeedGap(revision, revision, FeedGap.Cause.EVENT_SKIPPED), "next");
		assertThat(this.deadLetters.gaps).isEmpty();
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void unreadableEventCausesAGapAndIsNotQuoted(CapturedOutput output) {
		RecordingHandler handler = new RecordingHandler();
		this.listeners.start("reading", handler);
		List<FeedGap> subscriberGaps = new CopyOnWriteArrayList<>();
		this.listeners.own.subscribe(Note.class, new WatchListener<ClusterEvent<Note>>() {

			@Override
			public void onNext(ClusterEvent<Note> event) {
			}

			@Override
			public void onGap(FeedGap gap) {
				subscriberGaps.add(gap);
			}

		});
		startDeadLetters();
		this.listeners.other
			.publish(new EventMessage("bad", "test.note", "other", "hunter2".getBytes(StandardCharsets.UTF_8)));
		DeadLetter letter = awaitDeadLetter();
		List<FeedGap> expected = List
			.of(new FeedGap(letter.revision(), letter.revision(), FeedGap.Cause.EVENT_SKIPPED));
		assertThat(handler.gaps).isEqualTo(expected);
		TestListeners.await().until(() -> subscriberGaps.equals(expected));
		assertThat(letter.error() + output).contains("not valid JSON").doesNotContain("hunter2");
	}

	@Test
	void publishingADeadLetterIsRetriedWhenThereIsNoQuorum() {
		this.listeners.retries = new FixedBackOff(0, 0);
		AtomicInteger refused = new AtomicInteger();
		this.listeners.start("failing", (event) -> {
			this.listeners.client.failNext(() -> {
				refused.incrementAndGet();
				return new NotAppliedException(Reason.NO_QUORUM, "publish not applied: no leader", null);
			});
			throw new IllegalStateException("always");
		});
		startDeadLetters();
		this.listeners.publish(1);
		assertThat(awaitDeadLetter().listener()).isEqualTo("failing");
		assertThat(refused).hasValue(1);
	}

	@Test
	void oversizedDeadLetterIsPublishedWithoutThePayload() {
		this.listeners.start("failing", (event) -> {
			throw new IllegalStateException("always");
		});
		startDeadLetters();
		this.listeners.other.publish(new Note("x".repeat(65_400)));
		DeadLetter letter = awaitDeadLetter();
		assertThat(letter.payload()).isNull();
		assertThat(letter.type()).isEqualTo("test.note");
	}

	@Test
	void failingDeadLetterListenerDoesNotCauseAnotherDeadLetter() {
		AtomicInteger skipped = new AtomicInteger();
		ListenerContainer failing = this.listeners.create("failing", DeadLetter.class, (event) -> {
			throw new IllegalStateException("always");
		});
		failing.observe(new ListenerObserver() {

			@Override
			public void skipped(SkipReason reason) {
				assertThat(reason).isEqualTo(SkipReason.FAILED);
				skipped.incrementAndGet();
			}

		});
		TestListeners.start(failing);
		startDeadLetters();
		this.listeners.start("source", (event) -> {
			throw new IllegalStateException("always");
		});
		this.listeners.publish(1);
		TestListeners.await().until(() -> skipped.get() == 1);
		assertThat(awaitDeadLetter().listener()).isEqualTo("source");
		assertThat(this.listeners.client.view().revision()).isEqualTo(this.deadLetters.events.get(0).revision());
	}

	@Test
	void failingListenerDoesNotBlockOtherListeners() {
		this.listeners.retries = new FixedBackOff(Duration.ofHours(1).toMillis(), 2);
		this.listeners.start("failing", (event) -> {
			throw new IllegalStateException("always");
		});
		RecordingHandler handler = new RecordingHandler();
		this.listeners.start("healthy", handler);
		this.listeners.publish(10);
		handler.awaitEvents(10);
	}

}
