package io.submarine.cluster.internal.integration.stomp;

import java.time.Duration;
import java.util.HexFormat;
import java.util.Random;
import java.util.UUID;

import io.submarine.cluster.internal.integration.stomp.UserRegistryPostProcessor.ClusterUserRegistry;
import io.submarine.cluster.internal.topic.SimulatedTopics;
import io.submarine.cluster.internal.topic.Topics;
import org.junit.jupiter.api.Test;

import org.springframework.messaging.Message;
import org.springframework.messaging.simp.SimpMessageHeaderAccessor;
import org.springframework.messaging.simp.SimpMessageType;
import org.springframework.messaging.simp.user.DefaultUserDestinationResolver;
import org.springframework.messaging.simp.user.SimpUser;
import org.springframework.messaging.simp.user.UserDestinationResolver;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.web.socket.CloseStatus;
import org.springframework.web.socket.messaging.AbstractSubProtocolEvent;
import org.springframework.web.socket.messaging.DefaultSimpUserRegistry;
import org.springframework.web.socket.messaging.SessionConnectedEvent;
import org.springframework.web.socket.messaging.SessionDisconnectEvent;
import org.springframework.web.socket.messaging.SessionSubscribeEvent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests for {@link StompUsers} on a simulated network. */
class StompUsersTests {

	private final SimulatedTopics cluster = new SimulatedTopics(1, 4 << 20);

	private final Server a = new Server();

	private final Server b = new Server();

	@Test
	void changesReachTheOtherInstancesWithinASecondAndEachUserIsCountedOnce() {
		this.cluster.advance(3);
		String session = this.a.connect("ann");
		this.a.connect("bob");
		this.b.connect("bob");
		this.cluster.advance(1);
		assertThat(this.b.registry.getUserCount()).isEqualTo(2);
		assertThat(this.b.registry.getUser("bob").getSessions()).hasSize(2);
		this.a.disconnect("ann", session);
		this.cluster.advance(1);
		assertThat(this.b.registry.getUsers()).extracting(SimpUser::getName).containsExactly("bob");
	}

	@Test
	void newInstanceLearnsTheUsersWithoutWaitingForThePeriodicBroadcast() {
		this.a.connect("ann");
		this.cluster.advance(2);
		Server late = new Server();
		this.cluster.advance(2);
		assertThat(late.registry.getUser("ann")).isNotNull();
	}

	@Test
	void usersOfAnInstanceThatNoLongerSendsItsListExpire() {
		Server observer = new Server(Duration.ofMillis(50));
		this.cluster.advance(12);
		this.a.connect("ann");
		// The observer discards expired lists only every ten seconds.
		this.cluster.advance(1);
		assertThat(observer.registry.getUser("ann")).isNotNull();
		this.a.users.close();
		await().pollInSameThread().until(() -> {
			this.cluster.advance(10);
			return observer.registry.getUsers().isEmpty();
		});
	}

	@Test
	void usersOfAnInstanceDisappearWhenItStopsAndReturnWhenItRestarts() {
		this.a.connect("ann");
		this.cluster.advance(2);
		this.a.users.stop();
		this.cluster.advance(1);
		assertThat(this.b.registry.getUsers()).isEmpty();
		this.cluster.advance(30);
		assertThat(this.b.registry.getUsers()).isEmpty();
		this.a.users.start();
		this.cluster.advance(1);
		assertThat(this.b.registry.getUsers()).extracting(SimpUser::getName).containsExactly("ann");
	}

	@Test
	void userWithALocalAndARemoteConnectionHasThePrincipalAndBothSessions() {
		String remote = this.a.connect("ann");
		this.b.connect("ann");
		this.cluster.advance(2);
		SimpUser ann = this.b.registry.getUser("ann");
		assertThat(ann.getPrincipal().getName()).isEqualTo("ann");
		assertThat(ann.hasSessions()).isTrue();
		assertThat(ann.getSessions()).hasSize(2).contains(ann.getSession(remote));
		assertThat(this.b.registry.getUsers()).containsExactly(ann)
			.allSatisfy((user) -> assertThat(user.getPrincipal()).isNotNull());
	}

	@Test
	void tenThousandUsersAreListedWithTheirSubscriptions() {
		for (int i = 0; i < 10_000; i++) {
			this.a.connect(UUID.randomUUID() + "@example.org");
		}
		this.cluster.advance(2);
		assertThat(this.b.registry.getUserCount()).isEqualTo(10_000);
		assertThat(this.b.registry.findSubscriptions((found) -> found.getDestination().equals("/topic/chat")))
			.hasSize(10_000);
	}

	@Test
	void userWithHugeSubscriptionsCannotHideTheOtherUsers() {
		this.a.connect("ann");
		Random random = new Random(1);
		for (int i = 0; i < 150; i++) {
			byte[] noise = new byte[40_000];
			random.nextBytes(noise);
			this.a.publish(new SessionSubscribeEvent(this,
					message(this.a.connect("mallory"), HexFormat.of().formatHex(noise)), () -> "mallory"));
		}
		this.cluster.advance(2);
		assertThat(this.b.registry.getUsers()).extracting(SimpUser::getName)
			.containsExactlyInAnyOrder("ann", "mallory");
	}

	@Test
	void instanceWithoutUsersSendsNothing() {
		String session = this.a.connect("ann");
		this.cluster.advance(2);
		this.a.disconnect("ann", session);
		this.cluster.advance(2);
		long published = this.a.topics.published();
		this.cluster.advance(60);
		assertThat(this.a.topics.published()).isEqualTo(published);
		assertThat(this.b.registry.getUsers()).isEmpty();
	}

	@Test
	void userDestinationsAreResolvedOnlyToLocalConnections() {
		String local = this.b.connect("ann");
		this.a.connect("ann");
		this.cluster.advance(2);
		UserDestinationResolver resolver = (UserDestinationResolver) new UserRegistryPostProcessor()
			.postProcessAfterInitialization(new DefaultUserDestinationResolver(this.b.registry), "resolver");
		assertThat(resolver.resolveDestination(message(null, "/user/ann/queue/news")).getSessionIds())
			.containsExactly(local);
	}

	private static Message<byte[]> message(String session, String destination) {
		SimpMessageHeaderAccessor headers = SimpMessageHeaderAccessor.create(SimpMessageType.MESSAGE);
		headers.setSessionId(session);
		headers.setSubscriptionId("1");
		headers.setDestination(destination);
		return MessageBuilder.createMessage(new byte[0], headers.getMessageHeaders());
	}

	private final class Server {

		private final Topics topics = StompUsersTests.this.cluster.start(0).topics;

		private final ClusterUserRegistry registry = new ClusterUserRegistry(new DefaultSimpUserRegistry());

		private final StompUsers users;

		Server() {
			this(Duration.ofDays(1));
		}

		Server(Duration expiry) {
			this.users = new StompUsers(StompUsersTests.this.cluster.time, expiry);
			this.users.start(this.topics, "shop", this.registry);
		}

		String connect(String user) {
			String session = UUID.randomUUID().toString();
			publish(new SessionConnectedEvent(this, message(session, ""), () -> user));
			publish(new SessionSubscribeEvent(this, message(session, "/topic/chat"), () -> user));
			return session;
		}

		void disconnect(String user, String session) {
			publish(new SessionDisconnectEvent(this, message(session, ""), session, CloseStatus.NORMAL, () -> user));
		}

		private void publish(AbstractSubProtocolEvent event) {
			this.registry.onApplicationEvent(event);
			this.users.onApplicationEvent(event);
		}

	}

}
