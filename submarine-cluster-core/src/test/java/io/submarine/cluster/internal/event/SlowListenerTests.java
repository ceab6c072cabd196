package io.submarine.cluster.internal.event;

import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.protocol.LocalServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

@Tag("conditional")
class SlowListenerTests {

	private final TestListeners listeners = new TestListeners();

	private final Gate gate = new Gate();

	@AfterEach
	void stop() {
		this.gate.open();
		this.listeners.close();
	}

	@Test
	void blockedListenerDelaysNeitherOtherListenersNorPublishers() {
		RecordingHandler quick = new RecordingHandler();
		ListenerContainer slow = this.listeners.start("slow", (event) -> {
			this.gate.pass();
		});
		this.listeners.start("quick", quick);
		this.listeners.publish(1_000);
		this.gate.awaitReached();
		quick.awaitEvents(1_000);
		assertThat(slow.lag()).isEqualTo(1_000);
		this.gate.open();
		TestListeners.await().until(() -> slow.lag() == 0);
	}

	@Test
	void lagIsCountedByTheLocalServerBecauseRevisionsMayNotBeConsecutive() {
		ListenerContainer slow = this.listeners.start("slow", (event) -> {
			this.gate.pass();
		});
		this.listeners.publish(10);
		this.gate.awaitReached();
		LocalServer local = mock();
		given(local.localChangesAfter(0)).willReturn(3L);
		this.listeners.client.serveLocally(local);
		assertThat(slow.lag()).isEqualTo(3);
	}

	@Test
	void eventsAreNotFetchedOrBufferedWhileTheListenerIsBlocked() {
		this.listeners.start("slow", (event) -> {
			this.gate.pass();
		});
		this.listeners.publish(1);
		this.gate.awaitReached();
		int sent = this.listeners.client.chunksSent();
		this.listeners.publish(1_000);
		assertThat(this.listeners.client.chunksSent()).isEqualTo(sent);
	}

	@Test
	void listenerRunsOnDedicatedThreadsAndNeverOnAnInternalClientThread() {
		RecordingHandler handler = new RecordingHandler();
		this.listeners.start("own.threads", handler);
		this.listeners.publish(50);
		handler.awaitEvents(50);
		assertThat(handler.threads).allMatch((name) -> name.startsWith("cluster-listener-own.threads-"))
			.doesNotContain(StateMachineClient.ENGINE);
	}

	@Test
	void listenerRunsOnAVirtualThreadWhenVirtualThreadsAreEnabled() throws Exception {
		this.listeners.virtualThreads = true;
		RecordingHandler handler = new RecordingHandler() {

			@Override
			public void handle(ClusterEvent<?> event) throws Exception {
				if (Boolean.TRUE.equals(Thread.class.getMethod("isVirtual").invoke(Thread.currentThread()))) {
					super.handle(event);
				}
			}

		};
		this.listeners.start("virtual", handler);
		this.listeners.publish(5);
		handler.awaitEvents(5);
	}

}
