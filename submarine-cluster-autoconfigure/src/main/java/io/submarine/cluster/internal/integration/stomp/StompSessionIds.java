package io.submarine.cluster.internal.integration.stomp;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executor;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.internal.protocol.StompClaims;
import io.submarine.cluster.internal.store.TransientEntries;
import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.internal.topic.Topics;
import io.submarine.cluster.topic.TopicSubscription;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.web.socket.CloseStatus;
import org.springframework.web.socket.WebSocketHandler;
import org.springframework.web.socket.WebSocketMessage;
import org.springframework.web.socket.WebSocketSession;
import org.springframework.web.socket.config.annotation.WebSocketMessageBrokerConfigurer;
import org.springframework.web.socket.config.annotation.WebSocketTransportRegistration;
import org.springframework.web.socket.handler.WebSocketHandlerDecorator;
import org.springframework.web.socket.handler.WebSocketSessionDecorator;

/**
 * Keeps the IDs of WebSocket sessions unique across instances. A SockJS client chooses
 * its ID, and Spring rejects a duplicate only on the same endpoint and instance, so a
 * copied ID would receive the messages for another connection. The instances therefore
 * announce their IDs on a topic, and a connection whose ID is in use gets a random ID.
 * <p>
 * Replacing every ID would break clients that tell the application their SockJS ID, and
 * claims in the Raft log would let anonymous clients fill the change feed. If an
 * announcement arrives after a duplicate has been accepted, the rightful owner is
 * unknown, so both connections are closed. Thread-safe.
 */
final class StompSessionIds implements WebSocketMessageBrokerConfigurer, AutoCloseable {

	private static final Logger logger = Loggers.get(StompBridge.class);

	private static final String REPLACEMENT = StompSessionIds.class.getName();

	private static final Duration RENEWAL_INTERVAL = Duration.ofMinutes(1);

	/** Keeps the responses to an overflow from causing the next overflow. */
	private static final Duration SYNCHRONIZATION_PAUSE = Duration.ofSeconds(5);

	/**
	 * The first query of an instance. Others respond even during a pause, because that
	 * instance accepts any copied ID until it has the responses.
	 */
	private static final StompClaims GREETING = StompClaims.getDefaultInstance();

	/** How long the IDs of a crashed or unreachable instance remain reserved. */
	private static final long RETENTION = Duration.ofMinutes(10).toNanos();

	private static final int IDS_PER_MESSAGE = 1000;

	private static final int HASH_LENGTH = 12;

	private final RateLimitedLog log = new RateLimitedLog(logger);

	/** The connections of this instance by the hash of their ID. */
	private final Map<String, WebSocketSession> local = new HashMap<>();

	/** The time at which another instance last announced each hash. */
	private final Map<String, Long> remote = new HashMap<>();

	private final Scheduler scheduler;

	private final Executor executor;

	private @Nullable Started started;

	private Loop.Task renewal = Loop.Task.DROPPED;

	private Loop.@Nullable Task pause;

	private boolean announcementDue;

	private boolean queryDue;

	StompSessionIds(Scheduler scheduler) {
		this.scheduler = scheduler;
		this.executor = scheduler.newPool("cluster-stomp", 2);
	}

	synchronized void start(Topics topics, String namespace) {
		String topic = "_cluster/connections/" + namespace;
		this.started = new Started(topics, topic,
				topics.subscribeBytes(topic, this::onMessage, (lost) -> synchronize(true)));
		publish(GREETING.toBuilder());
		renew();
	}

	/**
	 * Announces the local IDs after a query, or after a gap, which may have hidden a
	 * query. All calls during a pause are combined into one.
	 * @param query whether to also ask for the IDs of the other instances
	 */
	private synchronized void synchronize(boolean query) {
		this.announcementDue = true;
		this.queryDue |= query;
		if (this.pause == null) {
			publishDue();
		}
	}

	private synchronized void publishDue() {
		this.pause = null;
		if (this.announcementDue && this.started != null) {
			this.pause = this.scheduler.schedule(this::publishDue, SYNCHRONIZATION_PAUSE, this.executor);
			if (this.queryDue) {
				publish(StompClaims.newBuilder().setQuery(true));
			}
			this.announcementDue = false;
			this.queryDue = false;
			announceAll();
		}
	}

	private synchronized void renew() {
		if (this.started != null) {
			this.renewal = this.scheduler.schedule(this::renew, RENEWAL_INTERVAL, this.executor);
			long now = this.scheduler.clock().nanoTime();
			this.remote.values().removeIf((announced) -> now - announced > RETENTION);
			// Spring can report that a session is closed before it is established.
			this.local.values().removeIf((socket) -> !socket.isOpen());
			announceAll();
		}
	}

	private void announceAll() {
		List<String> hashes = List.copyOf(this.local.keySet());
		for (int i = 0; i < hashes.size(); i += IDS_PER_MESSAGE) {
			publish(StompClaims.newBuilder()
				.addAllOpen(hashes.subList(i, Math.min(hashes.size(), i + IDS_PER_MESSAGE))));
		}
	}

	private void publish(StompClaims.Builder claims) {
		if (this.started != null) {
			try {
				this.started.topics().publishToOthers(this.started.topic(), "", claims.build().toByteString());
			}
			catch (NotAppliedException ex) {
				logger.debug("WebSocket session IDs were not announced because the cluster client has stopped", ex);
			}
		}
	}

	private synchronized void onMessage(ByteString payload) {
		StompClaims claims;
		try {
			claims = StompClaims.parseFrom(payload);
		}
		catch (InvalidProtocolBufferException ex) {
			throw new IllegalArgumentException("Another instance has sent a malformed list of WebSocket session IDs",
					ex);
		}
		claims.getClosedList().forEach(this.remote::remove);
		Long now = this.scheduler.clock().nanoTime();
		for (String hash : claims.getOpenList()) {
			this.remote.put(hash, now);
			WebSocketSession duplicate = this.local.get(hash);
			if (duplicate != null) {
				this.executor.execute(() -> disconnect(duplicate));
			}
		}
		if (claims.getQuery()) {
			synchronize(false);
		}
		else if (claims.equals(GREETING)) {
			announceAll();
		}
	}

	private void disconnect(WebSocketSession duplicate) {
		this.log.warn("A STOMP connection is closed because another instance has accepted a connection with the same "
				+ "session ID. Make sure that your SockJS clients use a new random ID for each connection.");
		try {
			duplicate.close(CloseStatus.SESSION_NOT_RELIABLE.withReason("The session ID is already in use"));
		}
		catch (IOException ex) {
			logger.debug("The WebSocket connection with a duplicate session ID was already broken", ex);
		}
	}

	private synchronized WebSocketSession claim(WebSocketSession socket) {
		if (this.started == null) {
			return socket;
		}
		String hash = hash(socket);
		// Spring appends the ID to a user destination, where a wildcard matches other
		// IDs.
		boolean wildcard = StompGaps.WILDCARD.matcher(socket.getId()).find();
		if (!wildcard && !this.remote.containsKey(hash) && this.local.putIfAbsent(hash, socket) == null) {
			publish(StompClaims.newBuilder().addOpen(hash));
			return socket;
		}
		this.log
			.warn("A SockJS client has connected with a session ID that is in use or contains a wildcard. The client gets a random "
					+ "ID instead, so it does not receive the messages for other connections. Make sure that your SockJS "
					+ "clients use a new random ID for each connection.");
		WebSocketSession replacement = new RenamedSession(socket);
		socket.getAttributes().put(REPLACEMENT, replacement);
		return claim(replacement);
	}

	private synchronized void release(WebSocketSession socket) {
		String hash = hash(socket);
		WebSocketSession owner = this.local.get(hash);
		// A copy that was closed before it was established must not release the ID.
		if (owner != null && WebSocketSessionDecorator.unwrap(owner).equals(WebSocketSessionDecorator.unwrap(socket))) {
			this.local.remove(hash);
			publish(StompClaims.newBuilder().addClosed(hash));
		}
	}

	/** Limits the memory for an ID, whose length the client chooses. */
	private static String hash(WebSocketSession socket) {
		return TransientEntries.hash(socket.getId()).substring(0, HASH_LENGTH);
	}

	private static WebSocketSession claimed(WebSocketSession socket) {
		return (socket.getAttributes().get(REPLACEMENT) instanceof WebSocketSession replacement) ? replacement : socket;
	}

	@Override
	public void configureWebSocketTransport(WebSocketTransportRegistration registration) {
		registration.addDecoratorFactory(this::decorate);
	}

	WebSocketHandler decorate(WebSocketHandler handler) {
		return new WebSocketHandlerDecorator(handler) {

			@Override
			public void afterConnectionEstablished(WebSocketSession socket) throws Exception {
				super.afterConnectionEstablished(claim(socket));
			}

			@Override
			public void handleMessage(WebSocketSession socket, WebSocketMessage<?> message) throws Exception {
				super.handleMessage(claimed(socket), message);
			}

			@Override
			public void handleTransportError(WebSocketSession socket, Throwable failure) throws Exception {
				super.handleTransportError(claimed(socket), failure);
			}

			@Override
			public void afterConnectionClosed(WebSocketSession socket, CloseStatus status) throws Exception {
				try {
					super.afterConnectionClosed(claimed(socket), status);
				}
				finally {
					release(claimed(socket));
				}
			}

		};
	}

	@Override
	public synchronized void close() {
		if (this.started != null) {
			this.started.subscription().close();
			this.started = null;
		}
		this.renewal.cancel();
		if (this.pause != null) {
			this.pause.cancel();
		}
	}

	private record Started(Topics topics, String topic, TopicSubscription subscription) {
	}

	private static final class RenamedSession extends WebSocketSessionDecorator {

		private final String id = UUID.randomUUID().toString();

		RenamedSession(WebSocketSession socket) {
			super(socket);
		}

		@Override
		public String getId() {
			return this.id;
		}

	}

}
