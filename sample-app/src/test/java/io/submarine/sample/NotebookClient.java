package io.submarine.sample;

import java.net.URI;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A test client that uses the {@code /ws} WebSocket in the same way as the notebook page.
 */
final class NotebookClient implements AutoCloseable {

	private static final AtomicInteger ids = new AtomicInteger();

	private final BlockingQueue<JsonNode> answers = new LinkedBlockingQueue<>();

	private final BlockingQueue<JsonNode> changes = new LinkedBlockingQueue<>();

	private final WebSocket socket;

	private NotebookClient(SampleServer server, String origin, String query) {
		URI uri = server.uri("/ws");
		this.socket = server.client()
			.newWebSocketBuilder()
			.header("Origin", origin.isEmpty() ? "http://" + uri.getAuthority() : origin)
			.buildAsync(URI.create("ws://" + uri.getAuthority() + "/ws" + query), new Receiver())
			.join();
		// The server registers a connection after the handshake but before it handles the
		// first message, so a response proves that this client is registered.
		ask("GET_CLUSTER", "{}");
	}

	static NotebookClient connect(SampleServer server) {
		return new NotebookClient(server, "", "");
	}

	static NotebookClient logIn(SampleServer server, String token) {
		return new NotebookClient(server, "", "?token=" + token);
	}

	/**
	 * Connects as a page of the given origin.
	 * @param server the server
	 * @param origin where the page came from
	 * @return the connection
	 * @throws java.util.concurrent.CompletionException if it is refused
	 */
	static NotebookClient connect(SampleServer server, String origin) {
		return new NotebookClient(server, origin, "");
	}

	/** Sends a request, asserts that it succeeds, and returns the response data. */
	JsonNode ask(String op, String data) {
		JsonNode answer = send(op, data);
		assertThat(answer.get("op").asString()).as("%s", answer).isEqualTo(op);
		return answer.get("data");
	}

	/** Sends a request that must fail, and returns the data of the error. */
	JsonNode refused(String op, String data) {
		JsonNode answer = send(op, data);
		assertThat(answer.get("op").asString()).as("%s", answer).isEqualTo("ERROR");
		return answer.get("data");
	}

	private JsonNode send(String op, String data) {
		String id = "m" + ids.incrementAndGet();
		sendText("{\"op\":\"%s\",\"data\":%s,\"msgId\":\"%s\"}".formatted(op, data, id));
		JsonNode answer = answer();
		assertThat(answer.get("msgId").asString()).isEqualTo(id);
		return answer;
	}

	void sendText(String text) {
		this.socket.sendText(text, true).join();
	}

	void sendBinary(byte[] bytes) {
		this.socket.sendBinary(ByteBuffer.wrap(bytes), true).join();
	}

	JsonNode answer() {
		return next(this.answers);
	}

	/**
	 * Returns the next change to the given note. Changes to other notes are skipped,
	 * because they may arrive late from other tests.
	 */
	JsonNode change(String op, String noteId) {
		JsonNode change = next(this.changes);
		while (!change.at("/data/noteId").asString().equals(noteId)) {
			change = next(this.changes);
		}
		assertThat(change.get("op").asString()).as("%s", change).isEqualTo(op);
		return change.get("data");
	}

	private static JsonNode next(BlockingQueue<JsonNode> messages) {
		try {
			JsonNode message = messages.poll(30, TimeUnit.SECONDS);
			assertThat(message).as("a message within 30 s").isNotNull();
			return message;
		}
		catch (InterruptedException ex) {
			throw new IllegalStateException(ex);
		}
	}

	@Override
	public void close() {
		this.socket.abort();
	}

	private final class Receiver implements WebSocket.Listener {

		private final StringBuilder parts = new StringBuilder();

		@Override
		public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
			this.parts.append(part);
			if (last) {
				JsonNode message = JsonMapper.shared().readTree(this.parts.toString());
				this.parts.setLength(0);
				boolean answer = message.has("msgId") || message.get("op").asString().equals("ERROR");
				(answer ? NotebookClient.this.answers : NotebookClient.this.changes).add(message);
			}
			from.request(1);
			return null;
		}

	}

}
