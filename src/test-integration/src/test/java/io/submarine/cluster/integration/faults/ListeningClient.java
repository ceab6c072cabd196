package io.submarine.cluster.integration.faults;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.event.DeadLetter;
import io.submarine.cluster.integration.processes.ListeningServerMain.Numbered;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.event.ClusterEventListeners;
import io.submarine.cluster.internal.event.ClusterEventListeners.ListenerObserver;
import io.submarine.cluster.internal.event.ClusterEventTemplate;
import io.submarine.cluster.metadata.JsonMetadataSerializer;

import org.springframework.util.backoff.FixedBackOff;

import static org.awaitility.Awaitility.await;

/** A client in this JVM that publishes events and receives all of them. */
final class ListeningClient {

	private static final Duration LIMIT = Duration.ofSeconds(60);

	private final Queue<ReceivedEvent> received = new ConcurrentLinkedQueue<>();

	private final AtomicInteger gaps = new AtomicInteger();

	private final ClusterEventListeners listeners = new ClusterEventListeners(0);

	private final ClusterEventTemplate events;

	private final String cluster;

	private final RoutedClusterClient client;

	ListeningClient(RoutedClusterClient client) {
		this.client = client;
		this.cluster = client.cluster();
		this.events = new ClusterEventTemplate(client, List.of(Numbered.class, DeadLetter.class),
				JsonMetadataSerializer.mapperBuilder().build(), () -> "listening", ClusterMember.Kind.CLIENT, null,
				new ClusterEventTemplate.Settings(new FixedBackOff(0, 0), Duration.ofSeconds(5), false,
						Duration.ofSeconds(10), ObservationRegistry.NOOP));
		this.listeners.observe((cluster, listener, lag) -> new ListenerObserver() {
			@Override
			public void gap() {
				ListeningClient.this.gaps.incrementAndGet();
			}
		});
		this.listeners.listen(this.events, "all", Numbered.class,
				(event) -> this.received.add(new ReceivedEvent(event.revision(), event.id())));
	}

	/**
	 * Starts the listener and waits until it has determined its start position in the
	 * change feed.
	 */
	void start() {
		this.listeners.start();
		await("the client's position").atMost(LIMIT).until(() -> this.listeners.positioned(this.cluster).isDone());
	}

	void stop() {
		this.listeners.stop();
	}

	RoutedClusterClient client() {
		return this.client;
	}

	List<ReceivedEvent> received() {
		return List.copyOf(this.received);
	}

	/** Returns the number of reported gaps. */
	int gaps() {
		return this.gaps.get();
	}

}
