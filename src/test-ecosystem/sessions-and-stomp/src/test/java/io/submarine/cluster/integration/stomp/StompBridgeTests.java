package io.submarine.cluster.integration.stomp;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import javax.sql.DataSource;

import io.submarine.cluster.autoconfigure.ClusterDataSource;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.test.TestCluster;
import io.submarine.docs.topics.BrowserSocket;
import io.submarine.docs.topics.OptionalLogin;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.core.task.SyncTaskExecutor;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.MessageMapping;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.messaging.simp.SimpMessageHeaderAccessor;
import org.springframework.messaging.simp.SimpMessageType;
import org.springframework.messaging.simp.SimpMessagingTemplate;
import org.springframework.messaging.simp.annotation.SendToUser;
import org.springframework.messaging.simp.config.ChannelRegistration;
import org.springframework.messaging.simp.config.MessageBrokerRegistry;
import org.springframework.messaging.simp.user.SimpUser;
import org.springframework.messaging.simp.user.SimpUserRegistry;
import org.springframework.messaging.support.ChannelInterceptor;
import org.springframework.security.authorization.AuthorizationManager;
import org.springframework.security.config.annotation.web.socket.EnableWebSocketSecurity;
import org.springframework.security.messaging.access.intercept.MessageMatcherDelegatingAuthorizationManager;
import org.springframework.stereotype.Controller;
import org.springframework.web.socket.config.annotation.StompEndpointRegistry;
import org.springframework.web.socket.config.annotation.WebSocketMessageBrokerConfigurer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the STOMP bridge with Spring Security and WebSocket clients on three instances.
 */
@ParameterizedClass(name = "database mode: {0}")
@ValueSource(booleans = { false, true })
class StompBridgeTests {

	private static TestCluster cluster;

	private static ApplicationContext first;

	private static ApplicationContext second;

	private static ApplicationContext third;

	@Parameter
	boolean databaseMode;

	private final List<Tab> tabs = new ArrayList<>();

	private Tab alice;

	private Tab aliceNearby;

	private Tab aliceRemote;

	private Tab bob;

	private Tab anonymous;

	@BeforeParameterizedClassInvocation
	static void start(boolean databaseMode) {
		cluster = databaseMode ? TestCluster.database(Application.class, OptionalLogin.class)
				: TestCluster.serverList(Application.class, OptionalLogin.class);
		cluster.size(1)
			.properties("spring.config.name=none", "spring.application.name=chat",
					"submarine.cluster.sessions.enabled=false")
			.propertiesOf(0, "submarine.cluster.web.namespace=")
			.start();
		first = cluster.instance(0).context();
		second = cluster.add("submarine.cluster.stomp.close-on-gap=false").context();
		third = cluster.add("spring.main.lazy-initialization=true", "ordered=true").context();
	}

	@AfterParameterizedClassInvocation(injectArguments = false)
	static void stop() {
		cluster.close();
	}

	@BeforeEach
	void connect() throws InterruptedException {
		this.alice = new Tab(first, "alice");
		this.aliceNearby = new Tab(first, "alice");
		this.aliceRemote = new Tab(second, "alice");
		this.anonymous = new Tab(second, "");
		this.bob = new Tab(third, "bob");
	}

	@AfterEach
	void disconnect() {
		this.tabs.forEach((tab) -> tab.socket.close());
	}

	@Test
	void broadcastKeepsItsPayloadAndHeaders() throws InterruptedException {
		template(second).convertAndSend("/topic/chat", List.of("Grüße"), Map.<String, Object>of("priority", "9"));
		for (Tab tab : this.tabs) {
			assertThat(tab.socket.next())
				.contains("priority:9\n", "content-type:application/json", "destination:/topic/chat\n", "[\"Grüße\"]")
				.doesNotContain("submarine");
		}
		assertReceivedOnlyBy();
	}

	@Test
	void selectorOnHeadersThatAreNotNativeMatchesOnEveryInstance() throws InterruptedException {
		for (Tab tab : List.of(this.alice, this.aliceRemote)) {
			tab.socket.send("SUBSCRIBE\nid:3\ndestination:/topic/orders\n"
					+ "selector:headers.amount > 5 and headers.urgent and headers.tags[0] == 'tea'\n\n\0");
			// The reply shows that the subscription has been registered.
			tab.send("/app/tab");
			assertThat(tab.socket.next()).endsWith("Hello\0");
		}
		for (long amount : new long[] { 3, 10 }) {
			SimpMessageHeaderAccessor headers = SimpMessageHeaderAccessor.create();
			headers.copyHeaders(Map.of("amount", amount, "urgent", true, "tags", List.of("tea")));
			headers.setLeaveMutable(true);
			template(first).convertAndSend("/topic/orders", "Order " + amount, headers.getMessageHeaders());
		}
		for (Tab tab : List.of(this.alice, this.aliceRemote)) {
			assertThat(tab.socket.next()).endsWith("Order 10\0").doesNotContain("urgent");
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "/topic/chat", "/app/everyone" })
	void messageFromABrowserReachesEveryTabOnce(String destination) throws InterruptedException {
		this.alice.send(destination);
		assertReceivedOnlyBy(this.tabs.toArray(Tab[]::new));
	}

	@Test
	void userMessageReachesAllTabsOfThatUser() throws InterruptedException {
		for (ApplicationContext instance : List.of(first, third)) {
			template(instance).convertAndSendToUser("alice", "/queue/inbox", "Hello");
			assertReceivedOnlyBy(this.alice, this.aliceNearby, this.aliceRemote);
		}
		this.alice.send("/app/tabs");
		assertReceivedOnlyBy(this.alice, this.aliceNearby, this.aliceRemote);
		this.bob.send("/user/alice/queue/inbox");
		assertReceivedOnlyBy(this.alice, this.aliceNearby, this.aliceRemote);
	}

	@Test
	void userRegistryListsTheUsersOfAllInstancesWithoutRevealingThemToAWildcardSubscription()
			throws InterruptedException {
		Tab carol = new Tab(first, "carol");
		this.tabs.remove(carol);
		try (BrowserSocket spy = new BrowserSocket(second, "/stomp", "mallory")) {
			spy.send("CONNECT\naccept-version:1.2\n\n\0");
			assertThat(spy.next()).startsWith("CONNECTED");
			spy.send("SUBSCRIBE\nid:1\ndestination:/topic/**\n\n\0");
			spy.send("SUBSCRIBE\nid:2\ndestination:/queue/**\n\n\0");
			spy.send("SUBSCRIBE\nid:3\ndestination:**\n\n\0");
			spy.send("SEND\ndestination:/app/session\n\n\0");
			assertThat(spy.next()).startsWith("MESSAGE");
			SimpUserRegistry users = second.getBean(SimpUserRegistry.class);
			await().atMost(Duration.ofSeconds(30))
				.untilAsserted(() -> assertThat(users.getUsers()).extracting(SimpUser::getName)
					.contains("alice", "bob", "carol"));
			carol.socket.close();
			await().atMost(Duration.ofSeconds(30)).until(() -> users.getUser("carol") == null);
			template(first).convertAndSendToUser("alice", "/queue/inbox", "Hello");
			assertThat(spy.next()).contains("\n\nHello");
			assertReceivedOnlyBy(this.alice, this.aliceNearby, this.aliceRemote);
		}
	}

	@Test
	void replyToOneStompSessionReachesNoOtherSession() throws InterruptedException {
		this.alice.send("/app/tab");
		assertReceivedOnlyBy(this.alice);
		this.anonymous.send("/app/tabs");
		assertReceivedOnlyBy(this.anonymous);
	}

	@Test
	void sessionOnAnotherInstanceCanBeAddressedByItsId() throws InterruptedException {
		SimpMessageHeaderAccessor headers = SimpMessageHeaderAccessor.create(SimpMessageType.MESSAGE);
		headers.setSessionId(this.anonymous.session);
		headers.setLeaveMutable(true);
		template(first).convertAndSendToUser(this.anonymous.session, "/queue/inbox", "Hello",
				headers.getMessageHeaders());
		assertReceivedOnlyBy(this.anonymous);
	}

	@Test
	void sockJsClientCannotReceiveAnotherUsersMessagesByReusingTheirSessionId() throws InterruptedException {
		// These messages follow the announcement of Alice's ID.
		assertReceivedOnlyBy();
		try (BrowserSocket copy = new BrowserSocket(second, "/sockjs/1/" + this.alice.session + "/websocket",
				"mallory")) {
			assertThat(copy.next()).isEqualTo("o");
			sendWithSockJs(copy, "CONNECT\naccept-version:1.2");
			assertThat(copy.next()).contains("CONNECTED");
			sendWithSockJs(copy, "SUBSCRIBE\nid:1\ndestination:/user/queue/inbox");
			sendWithSockJs(copy, "SEND\ndestination:/app/session");
			assertThat(copy.next()).contains("MESSAGE");
			SimpMessageHeaderAccessor headers = SimpMessageHeaderAccessor.create(SimpMessageType.MESSAGE);
			headers.setSessionId(this.alice.session);
			headers.setLeaveMutable(true);
			template(second).convertAndSendToUser(this.alice.session, "/queue/inbox", "Hello",
					headers.getMessageHeaders());
			sendWithSockJs(copy, "SEND\ndestination:/app/session");
			assertThat(copy.next()).contains("MESSAGE").doesNotContain("Hello");
			assertReceivedOnlyBy(this.alice);
		}
	}

	private static void sendWithSockJs(BrowserSocket socket, String frame) {
		socket.send("[\"" + frame.replace("\n", "\\n") + "\\n\\n\\u0000\"]");
	}

	@Test
	void messageThatSpringSecurityRejectsIsNotForwarded() throws InterruptedException {
		this.anonymous.send("/topic/chat");
		assertThat(this.anonymous.socket.next()).startsWith("ERROR");
		this.tabs.remove(this.anonymous);
		assertReceivedOnlyBy();
	}

	@Test
	void oversizedMessageIsDeliveredLocallyAndClosesTheConnectionsThatMissIt() throws InterruptedException {
		template(third).convertAndSend("/topic/chat", "Hello".repeat(250_000));
		for (Tab tab : List.of(this.alice, this.aliceNearby)) {
			assertThat(tab.socket.next()).startsWith("ERROR").contains("Messages were missed");
			assertThat(tab.socket.next()).isEqualTo(BrowserSocket.CLOSED);
			this.tabs.remove(tab);
		}
		this.alice = new Tab(first, "alice");
		assertReceivedOnlyBy(this.bob);
	}

	@Test
	void instanceThatMissedMessagesClosesItsWebSocketsUnlessCloseOnGapIsDisabled() throws InterruptedException {
		second.getBean(ClusterInstance.class).topics().dataReplaced();
		third.getBean(ClusterInstance.class).topics().dataReplaced();
		assertThat(this.bob.socket.next()).startsWith("ERROR").contains("Messages were missed");
		assertThat(this.bob.socket.next()).isEqualTo(BrowserSocket.CLOSED);
		this.tabs.remove(this.bob);
		this.bob = new Tab(third, "bob");
		assertReceivedOnlyBy();
	}

	@ParameterizedTest
	@ValueSource(strings = { "spring.application.name=other", "submarine.cluster.stomp.enabled=false" })
	void messageIsNotForwardedFromAnotherApplicationOrWhenTheBridgeIsDisabled(String property)
			throws InterruptedException {
		try (ConfigurableApplicationContext other = cluster.add(property).context()) {
			template(other).convertAndSend("/topic/chat", "Hello");
		}
		assertReceivedOnlyBy();
	}

	/**
	 * Proves that no further frame is on its way, by sending a message from each
	 * instance. That message cannot overtake an earlier one. Each instance needs a tab,
	 * because a message that no tab waits for could arrive during the next test.
	 */
	private void assertReceivedOnlyBy(Tab... receivers) throws InterruptedException {
		assertThat(this.tabs).extracting((tab) -> tab.instance).contains(first, second, third);
		for (Tab tab : receivers) {
			assertThat(tab.socket.next()).contains("\n\nHello")
				.containsPattern("destination:(/topic/chat|/user/queue/inbox)\n");
		}
		for (ApplicationContext instance : List.of(first, second, third)) {
			template(instance).convertAndSend("/topic/chat", "End");
			for (Tab tab : this.tabs) {
				assertThat(tab.socket.next()).endsWith("\n\nEnd\0");
			}
		}
	}

	private static SimpMessagingTemplate template(ApplicationContext instance) {
		return instance.getBean(SimpMessagingTemplate.class);
	}

	private final class Tab {

		private final ApplicationContext instance;

		private final BrowserSocket socket;

		private final String session;

		Tab(ApplicationContext instance, String user) throws InterruptedException {
			this.instance = instance;
			this.socket = new BrowserSocket(instance, "/stomp", user);
			StompBridgeTests.this.tabs.add(this);
			this.socket.send("CONNECT\naccept-version:1.2\n\n\0");
			assertThat(this.socket.next()).startsWith("CONNECTED");
			this.socket.send("SUBSCRIBE\nid:1\ndestination:/topic/chat\n\n\0");
			this.socket.send("SUBSCRIBE\nid:2\ndestination:/user/queue/inbox\n\n\0");
			send("/app/session");
			String frame = this.socket.next();
			this.session = frame.substring(frame.indexOf("\n\n") + 2, frame.length() - 1);
		}

		void send(String destination) {
			this.socket.send("SEND\ndestination:" + destination + "\n\nHello\0");
		}

	}

	/**
	 * Must follow the main configuration, because the last broker replaces the others.
	 */
	static class Selectors implements WebSocketMessageBrokerConfigurer {

		@Override
		public void configureMessageBroker(MessageBrokerRegistry registry) {
			registry.enableSimpleBroker("/topic", "/queue").setSelectorHeaderName("selector");
		}

	}

	@EnableWebSocketSecurity
	@Import({ BrokerConfiguration.class, Selectors.class, Chat.class })
	static class Application implements WebSocketMessageBrokerConfigurer {

		private final boolean ordered;

		Application(Environment environment) {
			this.ordered = environment.containsProperty("ordered");
		}

		/** Ensures that a subscription is registered before the next frame is handled. */
		@Override
		public void configureClientInboundChannel(ChannelRegistration registration) {
			if (!this.ordered) {
				registration.executor(new SyncTaskExecutor());
			}
		}

		@Override
		public void registerStompEndpoints(StompEndpointRegistry registry) {
			registry.addEndpoint("/sockjs").withSockJS();
			// With this option, Spring itself reaches only one of a user's local tabs.
			registry.setPreserveReceiveOrder(this.ordered);
		}

		@Override
		public void configureMessageBroker(MessageBrokerRegistry registry) {
			registry.setPreservePublishOrder(true);
		}

		@Bean
		static AuthorizationManager<Message<?>> rules(MessageMatcherDelegatingAuthorizationManager.Builder messages) {
			return messages.simpMessageDestMatchers("/topic/**").authenticated().anyMessage().permitAll().build();
		}

		@Bean(defaultCandidate = false)
		@ClusterDataSource
		static DataSource clusterDatabase() {
			return new DriverManagerDataSource("jdbc:h2:mem:stomp;DB_CLOSE_DELAY=-1");
		}

		/** Turns off the CSRF check, because the clients do not use cookies. */
		@Bean
		static ChannelInterceptor csrfChannelInterceptor() {
			return new ChannelInterceptor() {
			};
		}

	}

	@Controller
	static class Chat {

		@MessageMapping("/everyone")
		@SendTo("/topic/chat")
		String everyone(String text) {
			return text;
		}

		@MessageMapping("/tabs")
		@SendToUser("/queue/inbox")
		String tabs(String text) {
			return text;
		}

		@MessageMapping("/tab")
		@SendToUser(destinations = "/queue/inbox", broadcast = false)
		String tab(String text) {
			return text;
		}

		@MessageMapping("/session")
		@SendToUser(destinations = "/queue/inbox", broadcast = false)
		String session(@Header("simpSessionId") String session) {
			return session;
		}

	}

}
