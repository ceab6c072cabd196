package io.submarine.sample.web;

import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

import org.springframework.http.MediaType;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/**
 * A stream of server-sent events to one HTTP client. The stream closes when the client
 * disconnects, when the watch that supplies the events fails, or when the server shuts
 * down.
 * <p>
 * This class is thread-safe. The {@code send} methods block if the client reads slowly.
 */
public final class EventStream {

	private final SseEmitter emitter = new SseEmitter(0L);

	private final AtomicBoolean ended = new AtomicBoolean();

	private final AtomicReference<@Nullable Runnable> source = new AtomicReference<>();

	private final AtomicBoolean sendingHeartbeat = new AtomicBoolean();

	private final Executor executor;

	private final Consumer<EventStream> onEnd;

	EventStream(Executor executor, Consumer<EventStream> onEnd) {
		this.executor = executor;
		this.onEnd = onEnd;
		this.emitter.onCompletion(this::end);
		this.emitter.onTimeout(this::end);
		this.emitter.onError((error) -> end());
	}

	/**
	 * Returns the executor on which to call {@link #send}, so that a slow client does not
	 * block the library's threads.
	 * @return an executor whose tasks are allowed to block
	 */
	public Executor executor() {
		return this.executor;
	}

	/**
	 * Sends a named event.
	 * @param id the event ID, which the client can send as {@code Last-Event-ID} to
	 * resume after this event
	 * @param event the event name
	 * @param data the event data, which is serialized as JSON
	 */
	public void send(long id, String event, Object data) {
		send(SseEmitter.event().id(Long.toString(id)).name(event).data(data, MediaType.APPLICATION_JSON));
	}

	/**
	 * Sends an unnamed event, which a browser delivers to its default {@code message}
	 * listener.
	 * @param id the event ID, which the client can send as {@code Last-Event-ID} to
	 * resume after this event
	 * @param data the event data, which is serialized as JSON
	 */
	public void send(long id, Object data) {
		send(SseEmitter.event().id(Long.toString(id)).data(data, MediaType.APPLICATION_JSON));
	}

	/**
	 * Sends an empty comment as a heartbeat. Clients ignore comments, but a failed write
	 * tells the server that the connection is lost. Does nothing if the previous
	 * heartbeat is still being sent.
	 */
	void sendHeartbeat() {
		if (this.sendingHeartbeat.compareAndSet(false, true)) {
			send(SseEmitter.event().comment(""));
			this.sendingHeartbeat.set(false);
		}
	}

	private void send(SseEmitter.SseEventBuilder event) {
		if (this.ended.get()) {
			return;
		}
		try {
			this.emitter.send(event);
		}
		catch (IOException | IllegalStateException ex) {
			// The connection is lost. The servlet container completes the request
			// automatically, so only the source of the events has to be closed.
			end();
		}
	}

	/**
	 * Closes this stream and the source that supplies its events.
	 */
	public void close() {
		end();
		this.emitter.complete();
	}

	/**
	 * Registers the callback that closes the source of this stream's events.
	 * @param closeSource called once when the stream closes, or immediately if the stream
	 * is already closed
	 */
	void onClose(Runnable closeSource) {
		this.source.set(closeSource);
		if (this.ended.get()) {
			closeSource();
		}
	}

	private void end() {
		if (this.ended.compareAndSet(false, true)) {
			this.onEnd.accept(this);
			closeSource();
		}
	}

	private void closeSource() {
		Runnable closeSource = this.source.getAndSet(null);
		if (closeSource != null) {
			closeSource.run();
		}
	}

	SseEmitter emitter() {
		return this.emitter;
	}

}
