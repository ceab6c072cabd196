package io.submarine.sample.notebook;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.web.socket.CloseStatus;
import org.springframework.web.socket.TextMessage;
import org.springframework.web.socket.WebSocketSession;

/**
 * The WebSocket connection of one browser. Incoming requests are handled in order, and
 * outgoing messages are sent in order. Each connection has its own queues, so a slow
 * browser does not delay other browsers.
 * <p>
 * This class is thread-safe except for {@link #receive}, which the web server never calls
 * concurrently for the same connection.
 */
final class Browser {

	/**
	 * The maximum length of an incoming message, in characters. A single paragraph is
	 * limited to 64 KiB, but a message that imports a note can contain many paragraphs.
	 */
	static final int MAX_MESSAGE = 4 * 1024 * 1024;

	private static final int MAX_UNSENT = 4 * MAX_MESSAGE;

	private static final Logger log = LoggerFactory.getLogger(Browser.class);

	private final WebSocketSession session;

	private final AtomicBoolean closing = new AtomicBoolean();

	private final SerialQueue inbox;

	private final SerialQueue clusterRequests;

	private final SerialQueue outbox;

	private final StringBuilder parts = new StringBuilder();

	private boolean tooLong;

	Browser(WebSocketSession session, Executor executor) {
		this.session = session;
		this.inbox = new SerialQueue(executor, MAX_MESSAGE);
		this.clusterRequests = new SerialQueue(executor, MAX_MESSAGE);
		this.outbox = new SerialQueue(executor, MAX_UNSENT);
	}

	WebSocketSession session() {
		return this.session;
	}

	/**
	 * Receives one fragment of a WebSocket message, and queues the message for handling
	 * when it is complete.
	 * @param part the fragment
	 * @param last whether this is the last fragment of the message
	 * @param work the handler for the complete message, which is called after all earlier
	 * messages have been handled
	 * @return {@code false} if the message was rejected because it is too long or the
	 * queue of incoming messages is full
	 */
	boolean receive(String part, boolean last, Consumer<String> work) {
		this.tooLong |= this.parts.length() + part.length() > MAX_MESSAGE;
		if (!this.tooLong) {
			this.parts.append(part);
		}
		if (!last) {
			return true;
		}
		String message = this.parts.toString();
		boolean complete = !this.tooLong;
		this.parts.setLength(0);
		this.parts.trimToSize();
		this.tooLong = false;
		return complete && (this.closing.get() || this.inbox.offer(message.length(), () -> work.accept(message)));
	}

	/**
	 * Queues a request that may have to wait for the cluster, so that it does not delay
	 * the handling of later messages. Such requests run one at a time, in order.
	 * @param length the length of the request's message
	 * @param request the work to run
	 * @return {@code false} if the request was rejected because the queue is full
	 */
	boolean enqueue(int length, Runnable request) {
		return this.clusterRequests.offer(length, request);
	}

	/**
	 * Queues a message to be sent after all earlier messages. If the queue is full
	 * because the browser is not reading, the connection is closed. The browser then
	 * reconnects and reloads its data.
	 */
	void send(String message) {
		if (!this.closing.get() && !this.outbox.offer(message.length(), () -> sendNow(message))) {
			log.info("Closing the WebSocket connection to {} because the browser is not reading its messages "
					+ "fast enough", this.session.getRemoteAddress());
			close(CloseStatus.SESSION_NOT_RELIABLE);
		}
	}

	private void sendNow(String message) {
		try {
			// Encode the text first, which replaces unpaired surrogates. JSON strings
			// can contain them, but the web server would reject the message.
			this.session.sendMessage(new TextMessage(message.getBytes(StandardCharsets.UTF_8)));
		}
		catch (IOException | IllegalStateException ex) {
			log.debug("Failed to send a message because WebSocket session {} has lost its connection",
					this.session.getId(), ex);
			close(CloseStatus.SESSION_NOT_RELIABLE);
		}
	}

	/**
	 * Closes the connection asynchronously. Queued messages are dropped, but a message
	 * that is currently being sent is finished first. If Tomcat had to close the
	 * connection in the middle of a send, the connection could stay open for another 30
	 * seconds.
	 */
	void close(CloseStatus status) {
		if (this.closing.compareAndSet(false, true)) {
			this.outbox.finish(() -> closeNow(status));
		}
	}

	private void closeNow(CloseStatus status) {
		try {
			this.session.close(status);
		}
		catch (IOException | IllegalStateException ex) {
			log.debug("WebSocket session {} was already closed", this.session.getId(), ex);
		}
	}

}
