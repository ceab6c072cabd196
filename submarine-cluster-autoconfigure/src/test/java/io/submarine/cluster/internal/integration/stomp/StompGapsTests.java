package io.submarine.cluster.internal.integration.stomp;

import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.internal.topic.SimulatedTopics;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.messaging.Message;
import org.springframework.messaging.simp.SimpMessageHeaderAccessor;
import org.springframework.messaging.simp.SimpMessageType;
import org.springframework.messaging.simp.SimpMessagingTemplate;
import org.springframework.messaging.simp.broker.SimpleBrokerMessageHandler;
import org.springframework.messaging.simp.user.DefaultUserDestinationResolver;
import org.springframework.messaging.support.ExecutorSubscribableChannel;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.web.socket.messaging.DefaultSimpUserRegistry;
import org.springframework.web.socket.messaging.SessionConnectEvent;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks which connections the bridge closes after a burst on a simulated network. */
class StompGapsTests {

	private final SimulatedTopics cluster = new SimulatedTopics(1, 64 << 10);

	private final StompConnections connections = new StompConnections();

	private final SimpleBrokerMessageHandler sender = start(new StompConnections());

	private final SimpleBrokerMessageHandler receiver = start(this.connections);

	private final List<String> closed = new ArrayList<>();

	/**
	 * A {@code #} in the destination is replaced with 3,000 different numbers. That is
	 * too many destinations to track individually, so only their prefixes are reported.
	 */
	@ParameterizedTest
	@CsvSource({ "/topic/a,/topic/a,true", "/topic/a,/topic/ab,false", "/topic/ab,/topic/a,false",
			"/topic/*,/topic/a,true", "/topic/*,/topic/a/b,false", "/topic/{a:(},/topic/a,true",
			"/topic/room/1500,/topic/room/#,true", "/topic/*/1500,/topic/room/#,true",
			"/topic/news,/topic/room/#,false", "/topic/news/**,/topic/room/#,false",
			"/user/queue/a,/user/staff%2Falice/queue/a,true", "/user/queue/a,/user/tab/queue/a,true",
			"/user/queue/a,/user/staff%2Falice/queue/b,false", "/user/queue/a,/user/bob#/queue/a,false" })
	void connectionIsClosedOnlyIfDroppedMessagesMayMatchItsSubscription(String subscription, String destination,
			boolean matches) {
		subscribe(subscription);
		burst(destination);
		assertThat(this.closed).isEqualTo(matches ? List.of("tab") : List.of());
	}

	@Test
	void connectionStaysOpenIfItUnsubscribedBeforeMessagesWereDropped() {
		subscribe("/topic/a");
		this.receiver.getClientInboundChannel().send(frame(SimpMessageType.UNSUBSCRIBE, null));
		burst("/topic/a");
		assertThat(this.closed).isEmpty();
	}

	private void subscribe(String destination) {
		this.connections.onApplicationEvent(new SessionConnectEvent(this, frame(SimpMessageType.CONNECT, null)));
		this.receiver.getClientInboundChannel().send(frame(SimpMessageType.SUBSCRIBE, destination));
	}

	private void burst(String destination) {
		SimpMessagingTemplate template = new SimpMessagingTemplate(this.sender.getBrokerChannel());
		for (int i = 0; i < 3000; i++) {
			template.convertAndSend(destination.replace("#", String.valueOf(i)), new byte[100]);
		}
		this.cluster.advance(30);
	}

	private static Message<byte[]> frame(SimpMessageType type, String destination) {
		SimpMessageHeaderAccessor headers = SimpMessageHeaderAccessor.create(type);
		headers.setSessionId("tab");
		headers.setSubscriptionId("1");
		headers.setUser(() -> "staff/alice");
		headers.setDestination(destination);
		return MessageBuilder.createMessage(new byte[0], headers.getMessageHeaders());
	}

	/** The broker is not started, so only the bridge writes to the outbound channel. */
	private SimpleBrokerMessageHandler start(StompConnections open) {
		SimpleBrokerMessageHandler broker = new SimpleBrokerMessageHandler(new ExecutorSubscribableChannel(),
				(error, timeout) -> this.closed.add(SimpMessageHeaderAccessor.getSessionId(error.getHeaders())),
				new ExecutorSubscribableChannel(), List.of("/topic", "/queue"));
		DefaultUserDestinationResolver users = new DefaultUserDestinationResolver(new DefaultSimpUserRegistry());
		new StompBridge(this.cluster.start(0).topics, "shop", broker, users, open,
				new StompGaps(broker, users, open, true, this.cluster.time))
			.start();
		return broker;
	}

}
