package io.submarine.cluster.bridge.stomp;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

import io.submarine.cluster.internal.concurrent.Scheduler;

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
 * Tracks the STOMP connections of this instance, and closes them after a gap.
 * Thread-safe.
 */
final class StompConnections implements ApplicationListener<AbstractSubProtocolEvent> {

	/** Prevents all browsers from reloading their state simultaneously. */
	private static final Duration CLOSE_PERIOD = Duration.ofSeconds(5);

	/** Maps each session ID to whether the connection is scheduled to be closed. */
	private final Map<String, Boolean> sessions = new ConcurrentHashMap<>();

	private final Scheduler scheduler;

	/** Has a thread only while connections are being closed. */
	private final Executor executor;

	StompConnections(Scheduler scheduler) {
		this.scheduler = scheduler;
		this.executor = scheduler.newPool("cluster-stomp", 1);
	}

	@Override
	public void onApplicationEvent(AbstractSubProtocolEvent event) {
		String session = SimpMessageHeaderAccessor.getSessionId(event.getMessage().getHeaders());
		if (session != null && event instanceof SessionConnectEvent) {
			this.sessions.put(session, false);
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

	void closeAll(MessageChannel outbound) {
		List<String> open = List.copyOf(this.sessions.keySet());
		for (int i = 0; i < open.size(); i++) {
			String session = open.get(i);
			if (this.sessions.replace(session, false, true)) {
				this.scheduler.schedule(() -> close(session, outbound),
						CLOSE_PERIOD.multipliedBy(i).dividedBy(open.size()), this.executor);
			}
		}
	}

	/** Sends an ERROR frame, after which Spring closes the socket. */
	private void close(String session, MessageChannel outbound) {
		if (this.sessions.remove(session, true)) {
			StompHeaderAccessor error = StompHeaderAccessor.create(StompCommand.ERROR);
			error.setSessionId(session);
			error.setMessage("Messages were missed. Reconnect and reload.");
			outbound.send(MessageBuilder.createMessage(new byte[0], error.getMessageHeaders()));
		}
	}

}
