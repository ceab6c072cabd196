package io.submarine.cluster.internal.integration.session;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.submarine.cluster.internal.protocol.HttpSessionEvent;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.Test;

import org.springframework.http.server.ServletServerHttpRequest;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.web.socket.WebSocketSession;
import org.springframework.web.socket.handler.TextWebSocketHandler;

import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.ArgumentMatchers.argThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.clearInvocations;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;

/** Tests for {@link SessionSockets} on a simulated clock. */
class SessionSocketsTests {

	@Test
	void webSocketValidatedByAStaleReadIsRecheckedAndClosedIfItsSessionIsGone() throws Exception {
		SimulatedScheduler time = new SimulatedScheduler();
		SessionStore store = mock(SessionStore.class);
		SessionRecord login = new SessionRecord("id", Instant.EPOCH, Instant.EPOCH, SessionRecord.NO_TIMEOUT, "alice",
				Map.of());
		given(store.find(any()))
			.willReturn(CompletableFuture.completedFuture(Optional.of(new StoredSession(login, 1, true))));
		WebSocketSession socket = connect(new SessionSockets(store, time), new MockHttpServletRequest());
		time.advance(Duration.ofSeconds(5));
		verify(socket, never()).close(any());

		given(store.find(any())).willReturn(CompletableFuture.completedFuture(Optional.empty()));
		givenSessionsOfAlice(store);
		time.advance(Duration.ofSeconds(5));
		verify(socket).close(argThat((status) -> status.getCode() == 1008));
	}

	@Test
	void webSocketIsClosedIfItsSessionIsDeletedAfterAnIdAndUserChange() throws Exception {
		SimulatedScheduler time = new SimulatedScheduler();
		SessionStore store = mock(SessionStore.class);
		MockHttpServletRequest handshake = new MockHttpServletRequest();
		Instant created = Instant.ofEpochMilli(handshake.getSession().getCreationTime());
		SessionRecord login = new SessionRecord("id", created, created, SessionRecord.NO_TIMEOUT, "alice", Map.of());
		SessionRecord ended = new SessionRecord("other", created, created, SessionRecord.NO_TIMEOUT, "bob", Map.of());
		given(store.decode(any())).willReturn(Optional.of(ended));
		given(store.find(any()))
			.willReturn(CompletableFuture.completedFuture(Optional.of(new StoredSession(login, 1, false))));
		SessionSockets sockets = new SessionSockets(store, time);
		WebSocketSession socket = connect(sockets, handshake);
		// An unrelated session can have the same creation time.
		sockets.onMessage(HttpSessionEvent.DELETED.message(ended.encode()));
		time.advance(Duration.ofSeconds(5));
		verify(socket, never()).close(any());

		given(store.find(any())).willReturn(CompletableFuture.completedFuture(Optional.empty()));
		givenSessionsOfAlice(store, created.plusMillis(1));
		sockets.onMessage(HttpSessionEvent.DELETED.message(ended.encode()));
		time.advance(Duration.ofSeconds(5));
		verify(socket).close(argThat((status) -> status.getCode() == 1008));
	}

	@Test
	void connectionStaysOpenIfOnlyTheIdOfItsSessionHasChanged() throws Exception {
		SimulatedScheduler time = new SimulatedScheduler();
		SessionStore store = mock(SessionStore.class);
		MockHttpServletRequest handshake = new MockHttpServletRequest();
		Instant created = Instant.ofEpochMilli(handshake.getSession().getCreationTime());
		SessionRecord unrelated = new SessionRecord("other", created, created, SessionRecord.NO_TIMEOUT, null,
				Map.of());
		given(store.decode(any())).willReturn(Optional.of(unrelated));
		given(store.find(any())).willReturn(CompletableFuture.completedFuture(Optional.empty()));
		givenSessionsOfAlice(store, created);
		SessionSockets sockets = new SessionSockets(store, time);
		WebSocketSession socket = connect(sockets, handshake);
		sockets.onMessage(HttpSessionEvent.EXPIRED.message(unrelated.encode()));
		sockets.onGap();
		time.advance(Duration.ofSeconds(5));
		verify(socket, never()).close(any());
	}

	@Test
	void webSocketIsClosedWithinAMinuteIfTheEventOfItsLogoutIsLost() throws Exception {
		SimulatedScheduler time = new SimulatedScheduler();
		SessionStore store = mock(SessionStore.class);
		SessionRecord login = new SessionRecord("id", Instant.EPOCH, Instant.EPOCH, SessionRecord.NO_TIMEOUT, "alice",
				Map.of());
		given(store.find(any()))
			.willReturn(CompletableFuture.completedFuture(Optional.of(new StoredSession(login, 1, false))));
		WebSocketSession socket = connect(new SessionSockets(store, time), new MockHttpServletRequest());
		time.advance(Duration.ofSeconds(150));
		verify(socket, never()).close(any());

		given(store.find(any())).willReturn(CompletableFuture.completedFuture(Optional.empty()));
		givenSessionsOfAlice(store);
		time.advance(Duration.ofMinutes(1));
		verify(socket).close(argThat((status) -> status.getCode() == 1008));
	}

	@Test
	void webSocketIsClosedIfItsSessionHasExpiredButIsStillStored() throws Exception {
		SimulatedScheduler time = new SimulatedScheduler();
		SessionStore store = mock(SessionStore.class);
		Instant now = time.clock().instant();
		SessionRecord login = new SessionRecord("id", now, now, Duration.ofSeconds(90), "alice", Map.of());
		given(store.find(any()))
			.willReturn(CompletableFuture.completedFuture(Optional.of(new StoredSession(login, 1, false))));
		WebSocketSession socket = connect(new SessionSockets(store, time), new MockHttpServletRequest());
		time.advance(Duration.ofSeconds(70));
		verify(socket, never()).close(any());
		time.advance(Duration.ofMinutes(1));
		verify(socket).close(argThat((status) -> status.getCode() == 1008));
	}

	@Test
	void outageClosesAllConnectionsAfterOneFailedRead() throws Exception {
		SimulatedScheduler time = new SimulatedScheduler();
		SessionStore store = mock(SessionStore.class);
		SessionRecord login = new SessionRecord("id", Instant.EPOCH, Instant.EPOCH, SessionRecord.NO_TIMEOUT, "alice",
				Map.of());
		given(store.find(any()))
			.willReturn(CompletableFuture.completedFuture(Optional.of(new StoredSession(login, 1, false))));
		SessionSockets sockets = new SessionSockets(store, time);
		List<WebSocketSession> open = List.of(connect(sockets, new MockHttpServletRequest()),
				connect(sockets, new MockHttpServletRequest()));
		time.advance(Duration.ofSeconds(5));
		given(store.find(any())).willReturn(CompletableFuture.failedFuture(new IllegalStateException("outage")));
		clearInvocations(store);
		time.advance(Duration.ofMinutes(1));
		verify(store).find(any());
		for (WebSocketSession socket : open) {
			verify(socket).close(argThat((status) -> status.getCode() == 1013));
		}
	}

	private static void givenSessionsOfAlice(SessionStore store, Instant... creationTimes) {
		List<StoredSession> sessions = Stream.of(creationTimes)
			.map((created) -> new SessionRecord("new", created, created, SessionRecord.NO_TIMEOUT, "alice", Map.of()))
			.map((session) -> new StoredSession(session, 1, false))
			.toList();
		given(store.findRenamed(any(), anyLong())).willCallRealMethod();
		given(store.findByIndex(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "alice"))
			.willReturn(CompletableFuture.completedFuture(sessions));
	}

	private static WebSocketSession connect(SessionSockets sockets, MockHttpServletRequest handshake) throws Exception {
		handshake.getSession().setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "alice");
		Map<String, Object> attributes = new HashMap<>();
		new ClusterSessionFilter().doFilter(handshake, new MockHttpServletResponse(), (request, response) -> sockets
			.beforeHandshake(new ServletServerHttpRequest(handshake), null, null, attributes));
		WebSocketSession socket = mock(WebSocketSession.class);
		given(socket.getAttributes()).willReturn(attributes);
		given(socket.isOpen()).willReturn(true);
		sockets.decorate(new TextWebSocketHandler()).afterConnectionEstablished(socket);
		return socket;
	}

}
