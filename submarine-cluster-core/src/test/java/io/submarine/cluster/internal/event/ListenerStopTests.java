package io.submarine.cluster.internal.event;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;

import io.submarine.cluster.event.ClusterEvent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import org.springframework.util.backoff.FixedBackOff;

import static org.assertj.core.api.Assertions.assertThat;

class ListenerStopTests {

	private final TestListeners listeners = new TestListeners();

	private final Gate gate = new Gate();

	private final RecordingHandler handler = new RecordingHandler();

	@AfterEach
	void stop() {
		this.gate.open();
		this.listeners.close();
	}

	private static List<String> threadsOf(String listener) {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.map(Thread::getName)
			.filter((name) -> name.startsWith("cluster-listener-" + listener + "-"))
			.toList();
	}

	@Test
	void stopWaitsForTheRunningInvocationAndLeaksNoThread() {
		AtomicBoolean returned = new AtomicBoolean();
		ListenerContainer container = this.listeners.start("stop.waits", (event) -> {
			this.gate.pass();
			returned.set(true);
		});
		this.listeners.publish(2);
		this.gate.awaitReached();
		CompletableFuture<Void> stop = CompletableFuture.runAsync(container::stop, Thread.ofPlatform()::start);
		TestListeners.await().until(container::isStopping);
		assertThat(stop).isNotDone();
		this.gate.open();
		assertThat(stop).succeedsWithin(Duration.ofSeconds(30));
		assertThat(returned).isTrue();
		assertThat(container.isRunning()).isFalse();
		assertThat(this.listeners.saved("stop.waits")).isEqualTo(2);
		TestListeners.await().until(() -> threadsOf("stop.waits").isEmpty());
	}

	@Test
	void stopInterruptsASlowListenerAndTheEventIsRedeliveredAfterARestart() {
		this.listeners.shutdownLimit = Duration.ofMillis(50);
		List<Throwable> thrown = new CopyOnWriteArrayList<>();
		ListenerContainer container = this.listeners.start("stop.interrupts", (event) -> {
			try {
				this.gate.pass();
			}
			catch (InterruptedException ex) {
				thrown.add(ex);
				throw ex;
			}
		});
		this.listeners.publish(3);
		this.gate.awaitReached();
		container.stop();
		TestListeners.await().untilAsserted(() -> assertThat(thrown).hasSize(1));
		TestListeners.await().until(() -> threadsOf("stop.interrupts").isEmpty());
		this.listeners.start("stop.interrupts", this.handler);
		this.handler.awaitEvents(3);
		assertThat(this.handler.notes()).containsExactly("0", "1", "2");
	}

	@Test
	void stopDoesNotWaitForTheRetryBackOff() {
		this.listeners.retries = new FixedBackOff(Duration.ofHours(1).toMillis(), 2);
		AtomicBoolean failed = new AtomicBoolean();
		ListenerContainer container = this.listeners.start("stop.pause", (event) -> {
			failed.set(true);
			throw new IllegalStateException("always");
		});
		this.listeners.publish(1);
		TestListeners.await().untilTrue(failed);
		assertThat(CompletableFuture.runAsync(container::stop, Thread.ofPlatform()::start))
			.succeedsWithin(Duration.ofSeconds(15));
		this.listeners.start("stop.pause", this.handler);
		this.handler.awaitEvents(1);
		assertThat(this.handler.notes()).containsExactly("0");
	}

	@Test
	void stopDoesNotWaitForAnUnresponsiveCluster() {
		this.listeners.client.fallSilent(true);
		ListenerContainer container = this.listeners.create("stop.silent", Note.class, this.handler);
		container.start();
		assertThat(container.positioned()).isNotDone();
		assertThat(CompletableFuture.runAsync(container::stop, Thread.ofPlatform()::start))
			.succeedsWithin(Duration.ofSeconds(15));
		assertThat(container.isRunning()).isFalse();
		this.listeners.client.fallSilent(false);
	}

	@Test
	void eventsPublishedWhileStoppedAreDeliveredOnceAfterARestart() {
		ListenerContainer container = this.listeners.start("stop.starts", this.handler);
		for (int i = 1; i <= 3; i++) {
			this.listeners.publish(2);
			this.handler.awaitEvents(4 * i - 2);
			container.stop();
			this.listeners.publish(2);
			assertThat(this.handler.events).hasSize(4 * i - 2);
			container.start();
			this.handler.awaitEvents(4 * i);
		}
		assertThat(this.handler.events).extracting(ClusterEvent::revision)
			.isEqualTo(LongStream.rangeClosed(1, 12).boxed().toList());
	}

	@Test
	void listenerMayStopItself() {
		CompletableFuture<ListenerContainer> own = new CompletableFuture<>();
		ListenerContainer container = this.listeners.start("stop.itself", (event) -> {
			own.join().stop();
			this.handler.handle(event);
		});
		own.complete(container);
		this.listeners.publish(3);
		TestListeners.await().until(() -> !container.isRunning());
		assertThat(this.handler.notes()).containsExactly("0");
		assertThat(this.listeners.saved("stop.itself")).isEqualTo(2);
	}

}
