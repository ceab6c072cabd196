package io.submarine.cluster.internal.event;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.event.DeadLetter;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.client.feed.FeedCursor;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import io.submarine.cluster.metadata.JsonMetadataSerializer;
import io.submarine.cluster.workbench.NoteEvent;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

import org.springframework.util.FileSystemUtils;
import org.springframework.util.backoff.BackOff;
import org.springframework.util.backoff.FixedBackOff;

import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/**
 * Creates listeners and publishers for a fake cluster that consists only of the state
 * machine.
 */
final class TestListeners implements AutoCloseable {

	static final int RETAINED = 2_000;

	/**
	 * The codec that the publishers and listeners share, so that they know the same event
	 * types.
	 */
	final ClusterEventCodec codec = codec();

	final StateMachineClient client = new StateMachineClient(
			DefaultLimits.limits().toBuilder().setFeedMaxItems(RETAINED).build());

	/** Publishes events as the local instance. */
	final ClusterEventTemplate own = publisher("me");

	/** Publishes events as a remote instance. */
	final ClusterEventTemplate other = publisher("other");

	/** The directory in which listeners save their positions. */
	final Path directory;

	Duration shutdownLimit = Duration.ofSeconds(20);

	boolean virtualThreads;

	/** The retry policy of the listeners, which allows three attempts by default. */
	BackOff retries = new FixedBackOff(1, 2);

	private final List<ListenerContainer> containers = new CopyOnWriteArrayList<>();

	TestListeners() {
		try {
			this.directory = Files.createTempDirectory("listeners");
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	static ClusterEventCodec codec(Class<?>... types) {
		return new ClusterEventCodec(List.of(types), JsonMetadataSerializer.mapperBuilder().build());
	}

	static ClusterEventCodec codec() {
		return codec(Note.class, Ping.class, DeadLetter.class, NoteEvent.class, ListenersGuide.CacheEvicted.class);
	}

	ClusterEventTemplate publisher(String member) {
		return publisher(this.client, this.codec, member);
	}

	static ClusterEventTemplate publisher(ClusterClient client, ClusterEventCodec codec, String member) {
		return new ClusterEventTemplate(client, codec, () -> member, ClusterMember.Kind.SERVER, null,
				new ClusterEventTemplate.Settings(new FixedBackOff(1, 2), Duration.ofSeconds(20), false,
						Duration.ofSeconds(60), ObservationRegistry.NOOP));
	}

	static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofSeconds(30)).pollInterval(Duration.ofMillis(2));
	}

	/** Returns a mock of the cluster bean that annotated listeners subscribe to. */
	Cluster cluster() {
		EventSource cluster = mock(EventSource.class);
		given(cluster.name()).willReturn(this.client.cluster());
		given(cluster.events()).willReturn(events());
		return cluster;
	}

	/** Creates the event template through which the local instance receives events. */
	ClusterEventTemplate events() {
		return new ClusterEventTemplate(this.client, this.codec, () -> "me", ClusterMember.Kind.SERVER, this.directory,
				new ClusterEventTemplate.Settings(this.retries, this.shutdownLimit, this.virtualThreads,
						Duration.ofSeconds(30), ObservationRegistry.NOOP));
	}

	ListenerContainer create(String id, ListenerTarget target, boolean ownEvents) {
		ListenerContainer container = new ListenerContainer(id, events(), target,
				new ListenerContainer.Options(ownEvents, true, true));
		this.containers.add(container);
		return container;
	}

	ListenerContainer create(String id, Class<?> payload, TestHandler handler) {
		return create(id, handler.forPayloads(payload), true);
	}

	/** Starts a listener for notes, and returns when it has found its position. */
	ListenerContainer start(String id, TestHandler handler) {
		return start(create(id, Note.class, handler));
	}

	static ListenerContainer start(ListenerContainer container) {
		container.start();
		await().until(() -> container.positioned().isDone());
		return container;
	}

	/**
	 * Returns the saved position of a listener, which is the first revision that the
	 * listener has not handled.
	 */
	long saved(String id) {
		ListenerPosition position = new ListenerPosition(id, this.directory,
				new SimulatedScheduler().newLoop("unused"));
		position.resume();
		return position.next();
	}

	void save(String id, long next) {
		new ListenerPosition(id, this.directory, new SimulatedScheduler().newLoop("unused"))
			.restart(FeedCursor.from(next));
	}

	/** Publishes notes with the ids 0, 1, ... as another process. */
	void publish(int notes) {
		for (int i = 0; i < notes; i++) {
			this.other.publish(new Note(String.valueOf(i)));
		}
	}

	@Override
	public void close() {
		this.containers.forEach(ListenerContainer::stop);
		this.client.stop();
		FileSystemUtils.deleteRecursively(this.directory.toFile());
	}

}
