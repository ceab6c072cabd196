package io.submarine.sample.web;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import io.submarine.cluster.metadata.Watch;
import org.jspecify.annotations.Nullable;

import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.stereotype.Component;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/**
 * Opens and tracks all streams of server-sent events. At shutdown, this bean closes the
 * streams before the web server stops. Otherwise the web server's graceful shutdown would
 * wait for the open requests.
 */
@Component
public class EventStreams implements SmartLifecycle {

	private static final int MAX_STREAMS = 1_000;

	private static final long HEARTBEAT_SECONDS = 10;

	private final Set<EventStream> streams = ConcurrentHashMap.newKeySet();

	private volatile @Nullable Threads threads;

	/**
	 * Opens a stream of server-sent events.
	 * @param source a function that starts sending events to the given stream and returns
	 * the watch that supplies them. The watch is closed when the stream closes
	 * @return the emitter to return from the handler method
	 */
	public SseEmitter open(Function<EventStream, Watch> source) {
		Threads running = this.threads;
		if (running == null || this.streams.size() >= MAX_STREAMS) {
			throw new UnavailableException(
					(running == null) ? "Cannot open an event stream because this server is shutting down"
							: "Cannot open an event stream because this server has reached its limit of %s open streams"
								.formatted(MAX_STREAMS));
		}
		EventStream stream = new EventStream(running.senders(), this.streams::remove);
		this.streams.add(stream);
		try {
			stream.onClose(source.apply(stream)::close);
		}
		catch (RuntimeException ex) {
			stream.close();
			throw ex;
		}
		// An initial heartbeat flushes the response headers, which tell the client that
		// the stream is open.
		stream.sendHeartbeat();
		return stream.emitter();
	}

	@Override
	public void start() {
		this.threads = Threads.start(this::sendHeartbeats);
	}

	@Override
	public void stop() {
		Threads stopping = this.threads;
		this.threads = null;
		List.copyOf(this.streams).forEach(EventStream::close);
		if (stopping != null) {
			stopping.stop();
		}
	}

	@Override
	public boolean isRunning() {
		return this.threads != null;
	}

	private void sendHeartbeats() {
		for (EventStream stream : this.streams) {
			stream.executor().execute(stream::sendHeartbeat);
		}
	}

	/**
	 * The threads that serve the streams. The sender pool is unbounded, so a slow client
	 * blocks only the thread that is sending to it.
	 *
	 * @param heartbeats the scheduled task that sends heartbeats until it is canceled
	 */
	private record Threads(ExecutorService senders, ScheduledExecutorService clock, Future<?> heartbeats) {

		static Threads start(Runnable sendHeartbeats) {
			CustomizableThreadFactory factory = new CustomizableThreadFactory("event-stream-");
			factory.setDaemon(true);
			ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor(factory);
			return new Threads(Executors.newCachedThreadPool(factory), clock, clock
				.scheduleWithFixedDelay(sendHeartbeats, HEARTBEAT_SECONDS, HEARTBEAT_SECONDS, TimeUnit.SECONDS));
		}

		void stop() {
			this.heartbeats.cancel(false);
			this.clock.shutdownNow();
			this.senders.shutdownNow();
		}

	}

}
