package io.submarine.cluster.internal.integration.session;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.submarine.cluster.ClusterException;
import io.submarine.cluster.internal.protocol.HttpSessionEvent;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.topic.TopicListener;
import io.submarine.cluster.topic.TopicSubscription;
import jakarta.servlet.http.HttpSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.http.server.ServerHttpRequest;
import org.springframework.http.server.ServerHttpResponse;
import org.springframework.http.server.ServletServerHttpRequest;
import org.springframework.session.MapSession;
import org.springframework.web.socket.CloseStatus;
import org.springframework.web.socket.WebSocketHandler;
import org.springframework.web.socket.WebSocketSession;
import org.springframework.web.socket.handler.WebSocketHandlerDecorator;
import org.springframework.web.socket.server.HandshakeInterceptor;

/**
 * Closes the WebSocket connections of a logged-in user when their HTTP session ends. A
 * servlet container does this for its own sessions, but does not learn about the end of a
 * session in the cluster. This class subscribes to the session events separately, so that
 * a slow or failing listener of the application cannot keep a connection open.
 * Thread-safe.
 */
final class SessionSockets implements HandshakeInterceptor, TopicListener<ByteString>, AutoCloseable {

	private static final Logger logger = Loggers.get(SessionSockets.class);

	private static final String ATTRIBUTE = SessionSockets.class.getName();

	private static final Duration STALE_RETRY_DELAY = Duration.ofSeconds(2);

	/**
	 * Bounds the time for which a connection outlives its session if no event arrives,
	 * because this instance is partitioned or the instance of the logout has crashed.
	 */
	private static final Duration VERIFICATION_PERIOD = Duration.ofMinutes(1);

	private static final CloseStatus ENDED = CloseStatus.POLICY_VIOLATION.withReason("The HTTP session has ended");

	/**
	 * The connections by the creation time of their HTTP session. The session ID is not
	 * suitable as the key, because it can change while a connection is open.
	 */
	private final Map<Long, Set<Connection>> connections = new ConcurrentHashMap<>();

	private final AtomicBoolean verificationPending = new AtomicBoolean();

	/** The next handshake checks the login. This status does not imply a logout. */
	private static final CloseStatus UNAVAILABLE = CloseStatus.SERVICE_OVERLOAD.withReason(UnavailableResponse.TEXT);

	private final SessionStore store;

	private final Scheduler scheduler;

	/** Closing a connection blocks if the browser's network is slow. */
	private final Executor closer;

	private final Executor verifier;

	@GuardedBy("this")
	private @Nullable TopicSubscription subscription;

	@GuardedBy("this")
	private boolean closed;

	SessionSockets(SessionStore store, Scheduler scheduler) {
		this.store = store;
		this.scheduler = scheduler;
		this.closer = scheduler.newPool("cluster-socket-close", 8);
		this.verifier = scheduler.newPool("cluster-socket-verify", 1);
	}

	@Override
	public boolean beforeHandshake(ServerHttpRequest request, ServerHttpResponse response, WebSocketHandler handler,
			Map<String, Object> attributes) {
		HttpSession session = (request instanceof ServletServerHttpRequest servlet)
				? servlet.getServletRequest().getSession(false) : null;
		// A servlet outside Spring Session's filter has the container's sessions.
		SessionRequest current = SessionRequest.CURRENT.get();
		if (session != null && current != null) {
			String principal = principalOf(session, current.ownSession(session.getId()));
			if (principal != null) {
				attributes.put(ATTRIBUTE, new Login(session.getId(), session.getCreationTime(), principal));
			}
		}
		return true;
	}

	/**
	 * Prefers the stored name, which events contain and which an {@code IndexResolver}
	 * may have chosen.
	 */
	private static @Nullable String principalOf(HttpSession session, @Nullable ClusterSession loaded) {
		String stored = (loaded != null) ? loaded.stored().record().principal() : null;
		if (stored != null) {
			return stored;
		}
		MapSession copy = new MapSession(session.getId());
		SessionChanges.PRINCIPAL_ATTRIBUTES.forEach((name) -> copy.setAttribute(name, session.getAttribute(name)));
		return ClusterSession.resolvePrincipal(copy);
	}

	@Override
	public void afterHandshake(ServerHttpRequest request, ServerHttpResponse response, WebSocketHandler handler,
			@Nullable Exception failure) {
	}

	WebSocketHandler decorate(WebSocketHandler handler) {
		return new WebSocketHandlerDecorator(handler) {

			@Override
			public void afterConnectionEstablished(WebSocketSession socket) throws Exception {
				if (socket.getAttributes().get(ATTRIBUTE) instanceof Login login) {
					Connection connection = new Connection(login, socket);
					add(connection);
					super.afterConnectionEstablished(socket);
					// The session may have ended during the handshake.
					SessionSockets.this.verifier.execute(() -> verify(connection));
				}
				else {
					super.afterConnectionEstablished(socket);
				}
			}

			@Override
			public void afterConnectionClosed(WebSocketSession socket, CloseStatus status) throws Exception {
				if (socket.getAttributes().get(ATTRIBUTE) instanceof Login login) {
					remove(new Connection(login, socket));
				}
				super.afterConnectionClosed(socket, status);
			}

		};
	}

	private synchronized void add(Connection connection) {
		if (this.subscription == null) {
			this.subscription = this.store.subscribe(this);
			verifyPeriodically();
		}
		this.connections.computeIfAbsent(connection.login().created(), (created) -> ConcurrentHashMap.newKeySet())
			.add(connection);
	}

	private synchronized void remove(Connection connection) {
		Set<Connection> open = this.connections.get(connection.login().created());
		if (open != null && open.remove(connection) && open.isEmpty()) {
			this.connections.remove(connection.login().created());
		}
	}

	@Override
	public void onMessage(ByteString message) {
		HttpSessionEvent kind = HttpSessionEvent.kindOf(message);
		if (kind == HttpSessionEvent.DELETED || kind == HttpSessionEvent.EXPIRED) {
			this.store.decode(HttpSessionEvent.sessionOf(message)).ifPresent(this::onEnded);
		}
	}

	private void onEnded(SessionRecord session) {
		for (Connection connection : this.connections.getOrDefault(session.created().toEpochMilli(), Set.of())) {
			Login login = connection.login();
			if (login.id().equals(session.id()) || login.principal().equals(session.principal())) {
				disconnect(connection, ENDED);
			}
			else {
				// A login as another user changes both the ID and the principal.
				this.verifier.execute(() -> verify(connection));
			}
		}
	}

	/** Reads the sessions one at a time, because the cluster may be overloaded. */
	@Override
	public void onGap() {
		if (this.verificationPending.compareAndSet(false, true)) {
			this.verifier.execute(() -> {
				this.verificationPending.set(false);
				// After a failure, each further read would wait for its own timeout.
				boolean available = true;
				for (Connection connection : this.connections.values().stream().flatMap(Set::stream).toList()) {
					if (available) {
						available = verify(connection);
					}
					else {
						disconnect(connection, UNAVAILABLE);
					}
				}
			});
		}
	}

	private synchronized void verifyPeriodically() {
		if (!this.closed) {
			this.scheduler.schedule(() -> {
				onGap();
				// The verifier has one thread, so the next period starts after this
				// round.
				this.verifier.execute(this::verifyPeriodically);
			}, VERIFICATION_PERIOD, this.verifier);
		}
	}

	/** Returns {@code false} if the cluster is unavailable. */
	private boolean verify(Connection connection) {
		if (!connection.socket().isOpen()) {
			return true;
		}
		try {
			Optional<StoredSession> found = find(connection.login());
			if (found.isEmpty() || found.get().record().isExpired(this.scheduler.clock().instant())) {
				disconnect(connection, ENDED);
			}
			else if (found.get().stale()) {
				// Without a quorum, the local copy may predate a logout.
				this.scheduler.schedule(() -> verify(connection), STALE_RETRY_DELAY, this.verifier);
			}
			return true;
		}
		catch (CompletionException | ClusterException ex) {
			disconnect(connection, UNAVAILABLE);
			return false;
		}
	}

	/** Finds the session of a login, even if its ID has changed since the handshake. */
	private Optional<StoredSession> find(Login login) {
		return this.store.find(login.id())
			.join()
			.or(() -> this.store.findRenamed(login.principal(), login.created()).join().findAny());
	}

	private void disconnect(Connection connection, CloseStatus status) {
		remove(connection);
		this.closer.execute(() -> {
			try {
				connection.socket().close(status);
			}
			catch (IOException ex) {
				logger.debug("The WebSocket connection of an ended HTTP session was already broken", ex);
			}
		});
	}

	@Override
	public synchronized void close() {
		this.closed = true;
		if (this.subscription != null) {
			this.subscription.close();
		}
	}

	private record Connection(Login login, WebSocketSession socket) {
	}

	private record Login(String id, long created, String principal) {

		/** Omits the session ID, because Spring can log the attributes of a socket. */
		@Override
		public String toString() {
			return "Login";
		}

	}

}
