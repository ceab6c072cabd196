package io.submarine.cluster.internal.event;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.PublishedEvent;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.event.ClusterEventListeners.ListenerObserver;
import io.submarine.cluster.internal.protocol.Event;
import io.submarine.cluster.internal.support.concurrent.Loop;
import org.jspecify.annotations.Nullable;

import org.springframework.util.backoff.FixedBackOff;

/** Publishes events and runs the real listener code without a thread, for simulations. */
public final class SimulatedEvents {

	private static final ClusterEventCodec CODEC = TestListeners.codec(Note.class);

	private static final String LISTENER = "simulated";

	private final ClusterEventTemplate events;

	/**
	 * Creates the events of one process.
	 * @param positions where the listener saves its position, or {@code null}
	 */
	public SimulatedEvents(ClusterClient client, String member, @Nullable Path positions) {
		// Retries are immediate and unlimited, because pauses and dead letters block.
		this.events = new ClusterEventTemplate(client, CODEC, () -> member, ClusterMember.Kind.SERVER, positions,
				new ClusterEventTemplate.Settings(new FixedBackOff(0, Long.MAX_VALUE), Duration.ZERO, false,
						Duration.ofSeconds(5), ObservationRegistry.NOOP));
	}

	public static Object event(String id) {
		return new Note(id);
	}

	public static String idOf(Event event) {
		String json = event.getPayload().toStringUtf8();
		int begin = json.indexOf("\"id\":\"") + 6;
		return json.substring(begin, json.indexOf('"', begin));
	}

	public CompletableFuture<PublishedEvent> publish(String id) {
		return this.events.publishAsync(event(id));
	}

	public boolean hasSavedPosition() {
		return this.events.directory != null && Files.exists(this.events.directory.resolve(LISTENER + ".cursor"));
	}

	/**
	 * Creates a listener that has not been started.
	 * @param onEvent receives the revision and the ID of each event
	 * @param onPositioned runs whenever the listener has found its starting position
	 */
	public Listener newListener(BiConsumer<Long, String> onEvent, Consumer<FeedGap> onGap, Runnable onPositioned) {
		return new Listener(this.events, new TestHandler() {

			@Override
			public void handle(ClusterEvent<?> event) {
				onEvent.accept(event.revision(), ((Note) event.payload()).id());
			}

			@Override
			public void onGap(FeedGap gap) {
				onGap.accept(gap);
			}

		}, onPositioned);
	}

	/** A listener that keeps its position when it is stopped and restarted. */
	public static final class Listener {

		private final ClusterEventTemplate events;

		private final Loop loop;

		private final ListenerPosition position;

		private final EventDelivery delivery;

		private final Runnable onPositioned;

		private @Nullable ListenerRun run;

		private Listener(ClusterEventTemplate events, TestHandler handler, Runnable onPositioned) {
			this.events = events;
			this.loop = events.client.scheduler().newLoop("listener");
			this.position = new ListenerPosition(LISTENER, events.directory, this.loop);
			this.delivery = new EventDelivery(LISTENER, events, handler.forPayloads(Note.class), true,
					() -> ListenerObserver.NONE);
			this.onPositioned = onPositioned;
		}

		public void start() {
			this.run = new ListenerRun(LISTENER, this.events, this.position, this.delivery, (ended) -> {
			}, (onTerminated) -> new LoopExecutor(this.loop, onTerminated));
			var _ = this.run.positioned().thenRun(this.onPositioned);
			this.run.begin();
		}

		/** Stops the listener, and returns whether it was running. */
		public boolean stop() {
			ListenerRun running = this.run;
			this.run = null;
			if (running != null) {
				running.halt();
			}
			return running != null;
		}

	}

	private static final class LoopExecutor extends AbstractExecutorService {

		private final Loop loop;

		private final Runnable onTerminated;

		private boolean shutdown;

		LoopExecutor(Loop loop, Runnable onTerminated) {
			this.loop = loop;
			this.onTerminated = onTerminated;
		}

		@Override
		public void execute(Runnable task) {
			if (this.shutdown) {
				throw new RejectedExecutionException("The listener has stopped");
			}
			this.loop.execute(task);
		}

		@Override
		public void shutdown() {
			this.shutdown = true;
			this.loop.execute(this.onTerminated);
		}

		@Override
		public boolean isShutdown() {
			return this.shutdown;
		}

		@Override
		public List<Runnable> shutdownNow() {
			throw new UnsupportedOperationException("A simulated task cannot be interrupted");
		}

		@Override
		public boolean isTerminated() {
			throw new UnsupportedOperationException("A simulation does not wait for termination");
		}

		@Override
		public boolean awaitTermination(long timeout, TimeUnit unit) {
			return isTerminated();
		}

	}

}
