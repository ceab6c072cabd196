package io.submarine.docs.topics;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import org.springframework.context.ApplicationContext;

/**
 * A WebSocket client that queues the text messages that it receives. The STOMP tests in
 * {@code src/test-ecosystem} also use this class.
 */
public final class BrowserSocket implements WebSocket.Listener, AutoCloseable {

	public static final String CLOSED = "closed";

	public static final HttpClient HTTP = HttpClient.newHttpClient();

	private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

	private final StringBuilder partial = new StringBuilder();

	private final WebSocket socket;

	/** Connects as the given user, or anonymously if the name is empty. */
	public BrowserSocket(ApplicationContext instance, String path, String user) {
		WebSocket.Builder builder = HTTP.newWebSocketBuilder();
		if (!user.isEmpty()) {
			builder.header("Authorization",
					"Basic " + Base64.getEncoder().encodeToString((user + ":secret").getBytes(StandardCharsets.UTF_8)));
		}
		String port = instance.getEnvironment().getProperty("local.server.port");
		this.socket = builder.buildAsync(URI.create("ws://127.0.0.1:" + port + path), this).join();
	}

	public void send(String text) {
		this.socket.sendText(text, true).join();
	}

	public String next() throws InterruptedException {
		return Objects.requireNonNull(this.received.poll(30, TimeUnit.SECONDS), "No message was received");
	}

	@Override
	public CompletionStage<?> onText(WebSocket source, CharSequence text, boolean last) {
		this.partial.append(text);
		if (last) {
			this.received.add(this.partial.toString());
			this.partial.setLength(0);
		}
		source.request(1);
		return null;
	}

	@Override
	public CompletionStage<?> onClose(WebSocket source, int status, String reason) {
		this.received.add(CLOSED);
		return null;
	}

	@Override
	public void close() {
		this.socket.abort();
	}

}
