package io.submarine.cluster.internal.event;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;

import com.google.protobuf.ByteString;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.fuzz.Fuzz;
import io.submarine.cluster.internal.client.feed.FeedCursor;
import io.submarine.cluster.internal.event.ClusterEventListeners.ListenerObserver;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Put;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests where in the change feed a listener starts, and where it resumes after a restart.
 */
class ListenerPositionTests {

	private final TestListeners listeners = new TestListeners();

	private final RecordingHandler handler = new RecordingHandler();

	@AfterEach
	void stop() {
		this.listeners.close();
	}

	/** Starts the same listener again, as a restarted process does. */
	private ListenerContainer restart() {
		return this.listeners.start("a", this.handler);
	}

	@Test
	void corruptCursorFileIsNeverReadAsADifferentPosition() throws IOException {
		this.listeners.save("a", 7);
		Path file = this.listeners.directory.resolve("a.cursor");
		assertThat(ListenerPosition.read(file)).isEqualTo(FeedCursor.from(7));
		Fuzz.run(List.of(Files.readAllBytes(file)), (input) -> {
			Files.write(file, input);
			try {
				assertThat(ListenerPosition.read(file)).isEqualTo(FeedCursor.from(7));
			}
			catch (IOException ex) {
				// The corruption was detected.
			}
		});
	}

	@Test
	void listenerWithoutASavedPositionReceivesOnlyNewEvents() {
		this.listeners.publish(5);
		restart();
		this.listeners.other.publish(new Note("new"));
		this.handler.awaitEvents(1);
		assertThat(this.handler.notes()).containsExactly("new");
	}

	private void startAfterAStartupOfOneMinute() {
		long begun = this.listeners.client.scheduler().clock().nanoTime() - 60_000_000_000L;
		TestListeners.start(this.listeners.create("a", Note.class, this.handler).receivingSince(begun));
	}

	@Test
	void newListenerReceivesTheEventsOfTheStartupButNoEarlierOnes() {
		this.listeners.publish(5);
		this.listeners.client.setTime(1_000_000, 1_000_000);
		this.listeners.other.publish(new Note("during"));
		this.listeners.client.setTime(1_030_000, 1_030_000);
		startAfterAStartupOfOneMinute();
		this.listeners.other.publish(new Note("after"));
		this.handler.awaitEvents(2);
		assertThat(this.handler.notes()).containsExactly("during", "after");
		assertThat(this.handler.gaps).isEmpty();
	}

	@Test
	void lastEventsOfAnIdleClusterAreNotReplayedToANewListener() {
		this.listeners.publish(5);
		this.listeners.client.setTime(1_000_000, 1_000_000);
		startAfterAStartupOfOneMinute();
		this.listeners.other.publish(new Note("new"));
		this.handler.awaitEvents(1);
		assertThat(this.handler.notes()).containsExactly("new");
	}

	@Test
	void eventsOfTheStartupThatAreNoLongerRetainedAreReportedAsAGap() {
		this.listeners.publish(TestListeners.RETAINED + 100);
		startAfterAStartupOfOneMinute();
		this.handler.awaitEvents(TestListeners.RETAINED);
		assertThat(this.handler.gaps).hasSize(1);
	}

	@Test
	void initialPositionIsSavedBeforeTheFirstEventArrives() throws IOException {
		this.listeners.publish(5);
		ListenerContainer container = restart();
		assertThat(this.listeners.saved("a")).isEqualTo(6);
		// Simulate a crash at this point by restoring the current file after more events
		// have been published.
		Path file = this.listeners.directory.resolve("a.cursor");
		byte[] killed = Files.readAllBytes(file);
		this.listeners.publish(3);
		this.handler.awaitEvents(3);
		container.stop();
		Files.write(file, killed);
		RecordingHandler next = new RecordingHandler();
		this.listeners.start("a", next);
		next.awaitEvents(3);
		assertThat(next.notes()).containsExactly("0", "1", "2");
	}

	@Test
	void restartedListenerResumesWithoutMissingOrDuplicatingEvents() {
		ListenerContainer first = restart();
		this.listeners.publish(10);
		this.handler.awaitEvents(10);
		first.stop();
		assertThat(this.listeners.saved("a")).isEqualTo(11);
		this.listeners.publish(10);
		restart();
		this.handler.awaitEvents(20);
		assertThat(this.handler.events).extracting(ClusterEvent::revision)
			.isEqualTo(LongStream.rangeClosed(1, 20).boxed().toList());
		assertThat(this.handler.gaps).isEmpty();
	}

	@Test
	void listenerResumesFromItsSavedPositionWithoutAQuorum() {
		this.listeners.publish(5);
		this.listeners.save("a", 3);
		this.listeners.client.fallSilent(true);
		ListenerContainer container = restart();
		this.handler.awaitEvents(3);
		assertThat(this.handler.notes()).containsExactly("2", "3", "4");
		assertThat(container.positioned()).isCompleted();
		this.listeners.client.fallSilent(false);
	}

	@Test
	void listenerBehindTheRetainedHistoryIsNotifiedOfTheGapAndContinues() {
		AtomicInteger counted = new AtomicInteger();
		ListenerContainer container = restart();
		container.stop();
		this.listeners.publish(TestListeners.RETAINED + 100);
		container.observe(new ListenerObserver() {

			@Override
			public void gap() {
				counted.incrementAndGet();
			}

		});
		container.start();
		this.handler.awaitEvents(TestListeners.RETAINED);
		assertThat(counted).hasValue(1);
		assertThat(this.handler.gaps).containsExactly(new FeedGap(1, 100));
		assertThat(this.handler.notes()).startsWith("100");
	}

	@Test
	void failingGapHandlerIsRetriedAndThenSkipped() {
		List<FeedGap> reported = new CopyOnWriteArrayList<>();
		restart().stop();
		this.listeners.publish(TestListeners.RETAINED + 100);
		RecordingHandler failing = new RecordingHandler() {

			@Override
			public void onGap(FeedGap gap) throws Exception {
				reported.add(gap);
				assertThat(this.events).isEmpty();
				throw new IllegalStateException("cannot reload");
			}

		};
		this.listeners.start("a", failing);
		failing.awaitEvents(TestListeners.RETAINED);
		assertThat(reported).hasSize(3).containsOnly(new FeedGap(1, 100));
	}

	@Test
	void corruptCursorFileIsReportedAsAFeedGap() throws IOException {
		this.listeners.publish(5);
		this.listeners.save("a", 3);
		Path file = this.listeners.directory.resolve("a.cursor");
		Files.writeString(file, Files.readString(file).replace("next-revision=3", "next-revision=4"));
		restart();
		TestListeners.await().until(() -> this.listeners.saved("a") == 6);
		assertThat(this.handler.gaps).containsExactly(new FeedGap(1, 5, FeedGap.Cause.POSITION_LOST));
		this.listeners.publish(1);
		this.handler.awaitEvents(1);
		assertThat(this.handler.events).hasSize(1);
	}

	@Test
	void savedPositionAheadOfTheClusterRevisionIsReportedAsAFeedGap() {
		this.listeners.save("a", 1_000);
		this.listeners.publish(5);
		restart();
		TestListeners.await().until(() -> !this.handler.gaps.isEmpty());
		this.listeners.publish(1);
		this.handler.awaitEvents(1);
		assertThat(this.handler.gaps).containsExactly(new FeedGap(1, 5, FeedGap.Cause.DATA_REPLACED));
		assertThat(this.handler.notes()).containsExactly("0");
	}

	@Test
	void deliveryContinuesWhenThePositionCannotBeSaved() throws IOException {
		Files.createDirectory(this.listeners.directory.resolve("a.cursor.tmp"));
		ListenerContainer container = restart();
		this.listeners.publish(300);
		this.handler.awaitEvents(300);
		container.stop();
		assertThat(this.handler.events).hasSize(300);
		assertThat(this.listeners.saved("a")).isZero();
	}

	@Test
	void positionIsSavedEvenOnAnInterruptedThread() {
		Thread.currentThread().interrupt();
		try {
			this.listeners.save("a", 7);
		}
		finally {
			assertThat(Thread.interrupted()).isTrue();
		}
		assertThat(this.listeners.saved("a")).isEqualTo(7);
	}

	@Test
	void savedPositionAdvancesPastChangesThatTheListenerDoesNotReceive() {
		restart();
		for (int i = 0; i < 1_500; i++) {
			this.listeners.client.apply(Command.newBuilder()
				.setPut(Put.newBuilder().setKey("k").setValue(ByteString.copyFromUtf8("x")))
				.build());
		}
		TestListeners.await().until(() -> this.listeners.saved("a") > 500);
		assertThat(this.handler.events).isEmpty();
	}

	@Test
	void positionIsSavedWhileTheListenerIsStillRunning() {
		ListenerContainer container = restart();
		this.listeners.publish(3);
		TestListeners.await().until(() -> this.listeners.saved("a") == 4);
		assertThat(container.isRunning()).isTrue();
	}

	@Test
	void positionIsSavedWhileTheListenerIsBlockedOnTheNextEvent() {
		Gate gate = new Gate();
		this.listeners.start("slow", (event) -> {
			if (event.revision() == 2) {
				gate.pass();
			}
		});
		this.listeners.publish(2);
		gate.awaitReached();
		try {
			TestListeners.await().until(() -> this.listeners.saved("slow") == 2);
		}
		finally {
			gate.open();
		}
	}

	@Test
	void listenerRetriesFindingItsInitialPositionUntilAServerResponds() {
		this.listeners.client.failNext(() -> new ReadFailedException("find the end failed: no server", null));
		this.listeners.client.failNext(() -> new ReadFailedException("find the end failed: no server", null));
		restart();
		this.listeners.publish(1);
		this.handler.awaitEvents(1);
		assertThat(this.handler.notes()).containsExactly("0");
	}

	@Test
	void programmaticListenerSavesNoPositionAndReceivesOnlyNewEventsAfterARestart() {
		for (int i = 0; i < 2; i++) {
			ClusterEventListeners processes = new ClusterEventListeners(0);
			List<String> seen = new CopyOnWriteArrayList<>();
			processes.listen(this.listeners.events(), "function", Note.class,
					(event) -> seen.add(event.payload().id()));
			processes.start();
			TestListeners.await().until(() -> processes.positioned("submarine-server").isDone());
			this.listeners.other.publish(new Note("a"));
			TestListeners.await().until(() -> !seen.isEmpty());
			processes.stop();
			this.listeners.other.publish(new Note("away"));
			assertThat(seen).containsExactly("a");
		}
		assertThat(this.listeners.saved("function")).isZero();
	}

}
