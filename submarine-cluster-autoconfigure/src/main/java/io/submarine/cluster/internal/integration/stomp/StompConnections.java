package io.submarine.cluster.internal.integration.stomp;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

import io.submarine.cluster.internal.support.concurrent.Loop;

import org.springframework.context.ApplicationListener;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.simp.SimpMessageHeaderAccessor;
import org.springframework.messaging.simp.stomp.StompCommand;
import org.springframework.messaging.simp.stomp.StompHeaderAccessor;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.web.socket.messaging.AbstractSubProtocolEvent;
import org.springframework.web.socket.messaging.SessionConnectEvent;
import org.springframework.web.socket.messaging.SessionDisconnectEvent;

/**
 * Tracks the STOMP connections of this instance and their subscriptions, and closes
 * connections after a gap. Thread-safe.
 */
final class StompConnections implements ApplicationListener<AbstractSubProtocolEvent> {

	/** Prevents all browsers from reloading their state simultaneously. */
	private static final Duration CLOSE_PERIOD = Duration.ofSeconds(5);

	private final Map<String, Connection> sessions = new ConcurrentHashMap<>();

	@Override
	public void onApplicationEvent(AbstractSubProtocolEvent event) {
		String session = SimpMessageHeaderAccessor.getSessionId(event.getMessage().getHeaders());
		if (session != null && event instanceof SessionConnectEvent) {
			this.sessions.putIfAbsent(session, new Connection());
		}
		else if (event instanceof SessionDisconnectEvent disconnect) {
			this.sessions.remove(disconnect.getSessionId());
		}
	}

	@Override
	public boolean supportsAsyncExecution() {
		return false;
	}

	boolean contains(String session) {
		return this.sessions.containsKey(session);
	}

	void subscribe(String session, String subscription, List<String> patterns) {
		Connection connection = this.sessions.get(session);
		if (connection != null) {
			connection.subscriptions.computeIfAbsent(subscription, (id) -> ConcurrentHashMap.newKeySet())
				.addAll(patterns);
		}
	}

	void unsubscribe(String session, String subscription) {
		Connection connection = this.sessions.get(session);
		if (connection != null) {
			connection.subscriptions.remove(subscription);
		}
	}

	/** Returns the session IDs of the connections that have a matching subscription. */
	List<String> subscribedTo(Predicate<String> patterns) {
		List<String> found = new ArrayList<>();
		this.sessions.forEach((session, connection) -> {
			if (connection.subscriptions.values().stream().flatMap(Set::stream).anyMatch(patterns)) {
				found.add(session);
			}
		});
		return found;
	}

	void close(List<String> affected, MessageChannel outbound, Loop loop) {
		for (int i = 0; i < affected.size(); i++) {
			String session = affected.get(i);
			Connection connection = this.sessions.get(session);
			if (connection != null && connection.closing.compareAndSet(false, true)) {
				loop.schedule(() -> close(session, connection, outbound),
						CLOSE_PERIOD.multipliedBy(i).dividedBy(affected.size()));
			}
		}
	}

	/** Sends an ERROR frame, after which Spring closes the socket. */
	private void close(String session, Connection connection, MessageChannel outbound) {
		if (this.sessions.remove(session, connection)) {
			StompHeaderAccessor error = StompHeaderAccessor.create(StompCommand.ERROR);
			error.setSessionId(session);
			error.setMessage("Messages were missed. Reconnect and reload.");
			outbound.send(MessageBuilder.createMessage(new byte[0], error.getMessageHeaders()));
		}
	}

	private static final class Connection {

		/** The destination patterns for each subscription ID. */
		private final Map<String, Set<String>> subscriptions = new ConcurrentHashMap<>();

		private final AtomicBoolean closing = new AtomicBoolean();

	}

}
