package io.submarine.cluster.ecosystem;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.store.TransientEntries;
import io.submarine.cluster.session.ClusterSessionRepository;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.web.socket.TextMessage;
import org.springframework.web.socket.WebSocketSession;
import org.springframework.web.socket.config.annotation.EnableWebSocket;
import org.springframework.web.socket.config.annotation.EnableWebSocketMessageBroker;
import org.springframework.web.socket.config.annotation.StompEndpointRegistry;
import org.springframework.web.socket.config.annotation.WebSocketConfigurer;
import org.springframework.web.socket.config.annotation.WebSocketHandlerRegistry;
import org.springframework.web.socket.config.annotation.WebSocketMessageBrokerConfigurer;
import org.springframework.web.socket.handler.TextWebSocketHandler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Tests that WebSocket connections do not outlive the login that has opened them. */
class SessionSocketTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final HttpClient HTTP = HttpClient.newHttpClient();

	private static ConfigurableApplicationContext context;

	private static ClusterSessionRepository sessions;

	@BeforeAll
	static void start(@TempDir Path directory) {
		context = new SpringApplicationBuilder(Application.class).web(WebApplicationType.SERVLET)
			.properties("spring.application.name=shop", "submarine.cluster.web.namespace=", "server.port=0",
					"server.address=127.0.0.1", "server.shutdown=immediate", "submarine.cluster.operation-timeout=30s",
					"submarine.cluster.data-dir=" + directory)
			.run();
		sessions = context.getBean(ClusterSessionRepository.class);
	}

	@AfterAll
	static void stop() {
		context.close();
	}

	@ParameterizedTest
	@ValueSource(strings = { "/echo", "/", "/stomp", "/sockjs/websocket", "/sockjs/1/tab/websocket" })
	void logoutClosesOnlyTheWebSocketsOfTheLoggedOutSession(String path) throws InterruptedException {
		Tab otherDevice = new Tab("/echo", session("alice"));
		Session anonymous = session(null);
		Tab visitor = new Tab("/echo", anonymous);
		Session session = session("alice");
		Tab tab = new Tab(path, session);
		sessions.deleteById(anonymous.getId());
		sessions.deleteById(session.getId());
		tab.assertClosed();
		otherDevice.assertOpen();
		visitor.assertOpen();
	}

	@Test
	void sessionExpiryClosesTheWebSocketEvenIfTheSessionIdHasChanged() throws InterruptedException {
		Session session = session("bob");
		Tab tab = new Tab("/echo", session);
		tab.assertOpen();
		session.changeSessionId();
		session.setMaxInactiveInterval(Duration.ofMillis(500));
		sessions.save(session);
		tab.assertClosed();
	}

	@Test
	void webSocketOfADeletedSessionIsClosedOnceMissedNotificationsAreDetected() throws InterruptedException {
		Session session = session("carol");
		Tab tab = new Tab("/echo", session);
		Tab other = new Tab("/echo", session("dave"));
		tab.assertOpen();
		ClusterInstance instance = context.getBean(ClusterInstance.class);
		Transaction delete = Transaction.newBuilder().addSuccess(TransientEntries.delete(key(session))).build();
		instance.transientEntries().commit("delete", Quota.SESSIONS, delete, TIMEOUT).join();
		instance.topics().dataReplaced();
		tab.assertClosed();
		other.assertOpen();
	}

	@ParameterizedTest
	@ValueSource(strings = { "/echo", "/stomp", "/sockjs/websocket" })
	void crossOriginWebSocketHandshakeIsRejected(String path) {
		assertThatThrownBy(() -> HTTP.newWebSocketBuilder()
			.header("Origin", "https://attacker.example")
			.buildAsync(uri(path), new WebSocket.Listener() {
			})
			.join()).hasStackTraceContaining("status code 403");
	}

	@Test
	void emptyNamespaceDefaultsToTheApplicationName() {
		assertThat(context.getBean(ClusterInstance.class)
			.transientEntries()
			.get("get", key(session("erin")), TIMEOUT)
			.join()).isPresent();
	}

	private static String key(Session session) {
		return Keys.HTTP_SESSIONS + "shop/" + TransientEntries.hash(session.getId());
	}

	private static URI uri(String path) {
		return URI.create("ws://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port") + path);
	}

	private static Session session(String user) {
		Session session = sessions.createSession();
		session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, user);
		sessions.save(session);
		return session;
	}

	private static final class Tab implements WebSocket.Listener {

		private final CompletableFuture<Integer> closed = new CompletableFuture<>();

		private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

		private final WebSocket socket;

		Tab(String path, Session session) {
			String cookie = Base64.getEncoder().encodeToString(session.getId().getBytes(StandardCharsets.UTF_8));
			this.socket = HTTP.newWebSocketBuilder()
				.header("Cookie", "SESSION=" + cookie)
				.buildAsync(uri(path), this)
				.join();
		}

		@Override
		public CompletionStage<?> onText(WebSocket source, CharSequence text, boolean last) {
			this.received.add(text.toString());
			return WebSocket.Listener.super.onText(source, text, last);
		}

		@Override
		public CompletionStage<?> onClose(WebSocket source, int status, String reason) {
			this.closed.complete(status);
			return this.closed;
		}

		void assertOpen() throws InterruptedException {
			this.socket.sendText("Hello", true).join();
			assertThat(this.received.poll(30, TimeUnit.SECONDS)).isEqualTo("Hello");
		}

		void assertClosed() {
			assertThat(this.closed).succeedsWithin(TIMEOUT).isEqualTo(1008);
		}

	}

	@EnableAutoConfiguration
	@EnableWebSocket
	@EnableWebSocketMessageBroker
	static class Application implements WebSocketConfigurer, WebSocketMessageBrokerConfigurer {

		@Override
		public void registerWebSocketHandlers(WebSocketHandlerRegistry registry) {
			registry.addHandler(new TextWebSocketHandler() {

				@Override
				protected void handleTextMessage(WebSocketSession socket, TextMessage message) throws Exception {
					socket.sendMessage(message);
				}

			}, "echo", "/");
		}

		@Override
		public void registerStompEndpoints(StompEndpointRegistry registry) {
			registry.addEndpoint("/stomp");
			registry.addEndpoint("/sockjs").withSockJS();
		}

		@Bean
		SecurityFilterChain security(HttpSecurity http) {
			return http.build();
		}

	}

}
