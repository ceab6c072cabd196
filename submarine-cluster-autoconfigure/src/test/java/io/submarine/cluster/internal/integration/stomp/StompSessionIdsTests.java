package io.submarine.cluster.internal.integration.stomp;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.StompClaims;
import io.submarine.cluster.internal.topic.SimulatedTopics;
import io.submarine.cluster.internal.topic.SimulatedTopics.Instance;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;

import org.springframework.web.socket.CloseStatus;
import org.springframework.web.socket.WebSocketSession;
import org.springframework.web.socket.handler.AbstractWebSocketHandler;
import org.springframework.web.socket.handler.WebSocketSessionDecorator;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link StompSessionIds} on a simulated network. */
class StompSessionIdsTests {

	private final SimulatedTopics cluster = new SimulatedTopics(1, 1 << 20);

	private final Server a = new Server();

	private final Server b = new Server();

	@Test
	void duplicateSessionIdIsReplacedOnEveryInstanceUntilTheOriginalConnectionCloses() throws Exception {
		WebSocketSession alice = this.a.connect();
		assertThat(alice.getId()).isEqualTo("chosen");
		this.cluster.advance(1200);
		Server late = new Server();
		this.cluster.advance(3);
		for (Server server : List.of(this.a, this.b, late)) {
			WebSocketSession copy = server.connect();
			assertThat(copy.getId()).isNotEqualTo("chosen");
			server.disconnect(copy);
			this.cluster.advance(1);
		}
		Mockito.verify(alice, Mockito.never()).close(Mockito.any());
		this.a.disconnect(alice);
		this.cluster.advance(1);
		assertThat(this.b.connect().getId()).isEqualTo("chosen");
	}

	@Test
	void newlyStartedInstancesImmediatelyLearnWhichStompSessionIdsAreInUse() throws Exception {
		this.a.connect();
		this.cluster.advance(20);
		for (int i = 0; i < 3; i++) {
			Server started = new Server();
			this.cluster.advance(1);
			assertThat(started.connect().getId()).isNotEqualTo("chosen");
		}
	}

	@Test
	void clientChosenSessionIdIsReplacedIfItContainsAWildcard() throws Exception {
		for (String id : List.of("*", "chose?", "{any}")) {
			assertThat(this.a.connect(id).getId()).isNotEqualTo(id);
		}
	}

	@Test
	void stompSessionIdCanBeReusedOnlyAfterItsInstanceStopsRenewingTheReservation() throws Exception {
		this.a.connect();
		this.cluster.advance(1200);
		assertThat(this.b.connect().getId()).isNotEqualTo("chosen");
		this.a.ids.close();
		this.cluster.advance(720);
		assertThat(this.b.connect().getId()).isEqualTo("chosen");
	}

	@Test
	void responsesToRepeatedQueriesForStompSessionIdsInUseAreThrottled() throws Exception {
		this.a.connect();
		this.cluster.advance(20);
		String topic = "_cluster/connections/shop";
		List<ByteString> answers = new ArrayList<>();
		this.b.instance.topics.subscribeBytes(topic, answers::add);
		ByteString query = StompClaims.newBuilder().setQuery(true).build().toByteString();
		for (int i = 0; i < 20; i++) {
			this.b.instance.topics.publishToOthers(topic, "", query);
		}
		this.cluster.advance(2);
		assertThat(answers).hasSize(1);
		this.cluster.advance(20);
		assertThat(answers).hasSize(2);
	}

	@Test
	void connectionWithADuplicateIdAcceptedDuringAnOutageIsClosedAfterRecovery() throws Exception {
		this.cluster.advance(3);
		this.b.instance.listenTo(-1);
		this.a.connect();
		WebSocketSession copy = this.b.connect();
		this.cluster.advance(40);
		this.b.instance.listenTo(0);
		this.cluster.advance(2);
		Mockito.verify(copy, Mockito.atLeastOnce()).close(Mockito.any());
	}

	private final class Server extends AbstractWebSocketHandler {

		private final Instance instance = StompSessionIdsTests.this.cluster.start(0);

		private final StompSessionIds ids = new StompSessionIds(StompSessionIdsTests.this.cluster.time);

		private WebSocketSession established;

		Server() {
			this.ids.start(this.instance.topics, "shop");
		}

		/** Returns the session that the application sees. */
		WebSocketSession connect() throws Exception {
			return connect("chosen");
		}

		WebSocketSession connect(String id) throws Exception {
			WebSocketSession socket = Mockito.mock(WebSocketSession.class);
			Mockito.when(socket.getId()).thenReturn(id);
			Mockito.when(socket.isOpen()).thenReturn(true);
			Mockito.when(socket.getAttributes()).thenReturn(new HashMap<>());
			this.ids.decorate(this).afterConnectionEstablished(socket);
			return this.established;
		}

		void disconnect(WebSocketSession session) throws Exception {
			this.ids.decorate(this)
				.afterConnectionClosed(WebSocketSessionDecorator.unwrap(session), CloseStatus.NORMAL);
		}

		@Override
		public void afterConnectionEstablished(WebSocketSession session) {
			this.established = session;
		}

	}

}
