package io.submarine.sample.notebook;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterView;
import io.submarine.sample.access.TokenUser;
import io.submarine.sample.cluster.Clusters;
import io.submarine.sample.cluster.DatabaseAddress;
import io.submarine.sample.interpreter.ParagraphRuns;
import io.submarine.sample.web.BadRequestException;
import io.submarine.sample.web.Consistency;
import io.submarine.sample.web.JsonBody;
import io.submarine.sample.web.PageAddresses;
import io.submarine.sample.web.TooLargeException;
import io.submarine.sample.web.UnavailableException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.core.env.Environment;
import org.springframework.web.socket.BinaryMessage;
import org.springframework.web.socket.CloseStatus;
import org.springframework.web.socket.TextMessage;
import org.springframework.web.socket.WebSocketSession;
import org.springframework.web.socket.handler.AbstractWebSocketHandler;

/**
 * The WebSocket handler for requests from browsers. It responds only to the browser that
 * sent the request. Other browsers are notified by {@link NoteListener}, which receives
 * each change as a cluster event on every server.
 */
class NotebookServer extends AbstractWebSocketHandler {

	private static final String ERROR = "ERROR";

	private static final String GET_CLUSTER = "GET_CLUSTER";

	private static final Set<String> READS = Set.of("LIST_NOTES", "GET_NOTE");

	private static final int MAX_TOKENS = 100_000;

	private final Browsers browsers;

	private final Cluster cluster;

	private final boolean databaseMode;

	private final PageAddresses pages;

	private final JsonMapper mapper;

	private final NotebookOperations operations;

	NotebookServer(Browsers browsers, Clusters clusters, PageAddresses pages, ParagraphRuns runs, FolderChanges folders,
			JsonMapper mapper, Environment environment) {
		this.browsers = browsers;
		this.cluster = clusters.primary();
		this.databaseMode = DatabaseAddress.of(this.cluster.name(), environment).isPresent();
		this.pages = pages;
		this.mapper = mapper;
		this.operations = new NotebookOperations(this.cluster, runs, folders);
	}

	/**
	 * Handles one message from a browser, and always sends either a response or an error.
	 * Requests are executed in order, except that status requests and local reads do not
	 * wait for earlier requests.
	 * @param browser the browser that sent the message
	 * @param message a JSON object with the fields {@code op}, {@code data} and
	 * {@code msgId}
	 */
	void onMessage(Browser browser, String message) {
		JsonNode msgId = null;
		try {
			Outline outline = outline(message);
			msgId = outline.msgId();
			if (outline.tokens() > MAX_TOKENS) {
				throw new TooLargeException("The message contains %s JSON tokens, which exceeds the limit of %s"
					.formatted(outline.tokens(), MAX_TOKENS));
			}
			// During an outage, each request that needs the cluster takes seconds to
			// fail. The page must still learn the status and show its notes.
			if (outline.local()) {
				respond(browser, message, msgId);
			}
			else if (!browser.enqueue(message.length(), () -> respond(browser, message, outline.msgId()))) {
				throw new UnavailableException("Too many requests of this page are waiting for the cluster");
			}
		}
		catch (RuntimeException ex) {
			send(browser, error(ex, msgId));
		}
	}

	private void respond(Browser browser, String message, @Nullable JsonNode outlinedId) {
		JsonNode msgId = outlinedId;
		try {
			JsonNode json = this.mapper.readTree(message);
			msgId = json.get("msgId");
			String op = json.path("op").asString("");
			send(browser, new NotebookMessage(op, answer(browser, op, json.get("data")), msgId));
		}
		catch (RuntimeException ex) {
			send(browser, error(ex, msgId));
		}
	}

	private void send(Browser browser, NotebookMessage message) {
		browser.send(this.mapper.writeValueAsString(message));
	}

	/**
	 * Scans a message without building its tree, which could fill the heap.
	 */
	private Outline outline(String message) {
		JsonNode msgId = null;
		String op = "";
		String consistency = "";
		int tokens = 0;
		try (JsonParser parser = this.mapper.createParser(message)) {
			for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
				tokens++;
				if (token == JsonToken.VALUE_STRING && parser.streamReadContext().getNestingDepth() <= 2) {
					switch (parser.streamReadContext().pathAsPointer().toString()) {
						case "/msgId" -> msgId = this.mapper.getNodeFactory().stringNode(parser.getString());
						case "/op" -> op = parser.getString();
						case "/data/consistency" -> consistency = parser.getString();
						default -> {
						}
					}
				}
			}
		}
		boolean localRead = READS.contains(op) && consistency.equals(Consistency.LOCAL.name());
		return new Outline(msgId, tokens, localRead || op.equals(GET_CLUSTER));
	}

	private Object answer(Browser browser, String op, @Nullable JsonNode data) {
		if (op.equals(GET_CLUSTER)) {
			// The page sends this request as its heartbeat.
			String origin = browser.session().getHandshakeHeaders().getOrigin();
			if (origin != null) {
				this.pages.keepAccepting(origin);
			}
			return cluster(browser);
		}
		NotebookRequest request = this.mapper.treeToValue((data != null) ? data : this.mapper.createObjectNode(),
				NotebookRequest.class);
		return this.operations.apply(op, NotebookRequest.require("fields", request));
	}

	/**
	 * Returns the response to {@code GET_CLUSTER}, which contains the cluster status and
	 * the addresses of the servers that the browser can fail over to.
	 */
	private Map<String, Object> cluster(Browser browser) {
		ClusterView view = this.cluster.view();
		Map<String, Object> data = new LinkedHashMap<>();
		data.put("cluster", view.cluster());
		data.put("self", view.self());
		data.put("status", view.status());
		data.put("database", this.databaseMode);
		data.put("leader", (view.leader() != null) ? view.leader().toString() : null);
		data.put("stalenessMillis", view.staleness().toMillis());
		data.put("pages", this.pages.seenFrom(host(browser.session())));
		if (browser.session().getPrincipal() instanceof TokenUser user) {
			// The browser does not send its cookie to servers on other hosts.
			data.put("token", user.token());
		}
		return data;
	}

	/**
	 * Returns the host that the browser used to connect to this server.
	 */
	private static String host(WebSocketSession session) {
		return Objects.requireNonNull(session.getHandshakeHeaders().getHost()).getHostString();
	}

	private static NotebookMessage error(RuntimeException ex, @Nullable JsonNode msgId) {
		RuntimeException failure = (ex instanceof JacksonException json)
				? new BadRequestException("The WebSocket message could not be parsed. " + JsonBody.describe(json), ex)
				: ex;
		return new NotebookMessage(ERROR, NotebookFailure.data(failure), msgId);
	}

	private void reject(Browser browser, String why) {
		send(browser, error(new BadRequestException(why, null), null));
	}

	@Override
	public void afterConnectionEstablished(WebSocketSession session) throws Exception {
		if (this.browsers.add(session) == null) {
			session.close(CloseStatus.SERVICE_OVERLOAD);
		}
	}

	@Override
	protected void handleTextMessage(WebSocketSession session, TextMessage part) {
		Browser browser = this.browsers.find(session);
		if (browser != null
				&& !browser.receive(part.getPayload(), part.isLast(), (message) -> onMessage(browser, message))) {
			reject(browser, ("The message was rejected because it is too long or too many messages are waiting to be "
					+ "processed. The limit is %s characters.")
				.formatted(Browser.MAX_MESSAGE));
		}
	}

	@Override
	protected void handleBinaryMessage(WebSocketSession session, BinaryMessage part) {
		Browser browser = this.browsers.find(session);
		if (browser != null && part.isLast()) {
			reject(browser, "Binary WebSocket messages are not supported. Send JSON in a text message.");
		}
	}

	@Override
	public void afterConnectionClosed(WebSocketSession session, CloseStatus status) {
		this.browsers.remove(session);
	}

	@Override
	public boolean supportsPartialMessages() {
		return true;
	}

	/**
	 * What is known about a message before it is parsed.
	 *
	 * @param msgId the ID, which tells the browser which request was refused
	 * @param tokens the number of JSON tokens
	 * @param local whether this server can respond without the rest of the cluster
	 */
	private record Outline(@Nullable JsonNode msgId, int tokens, boolean local) {

	}

}
