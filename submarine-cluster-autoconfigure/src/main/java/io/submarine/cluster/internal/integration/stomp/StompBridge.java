package io.submarine.cluster.internal.integration.stomp;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.internal.protocol.StompHeader;
import io.submarine.cluster.internal.protocol.StompMessage;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.json.UnreadableValueException;
import io.submarine.cluster.internal.topic.Topics;
import io.submarine.cluster.topic.TopicSubscription;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.simp.SimpMessageHeaderAccessor;
import org.springframework.messaging.simp.SimpMessageType;
import org.springframework.messaging.simp.broker.AbstractBrokerMessageHandler;
import org.springframework.messaging.simp.user.UserDestinationResolver;
import org.springframework.messaging.simp.user.UserDestinationResult;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.util.MimeType;

/**
 * Forwards the messages for the simple broker to the other instances, and passes their
 * messages to the local broker. The bridge subscribes to Spring's channels as a handler,
 * because an interceptor could see messages that Spring Security then rejects.
 */
final class StompBridge implements AutoCloseable {

	private static final Logger logger = Loggers.get(StompBridge.class);

	/** Marks a received message. Browsers cannot set this header, as it is not native. */
	private static final String FORWARDED = "submarineClusterForwarded";

	/** Matches the headers that have their own field or describe the local connection. */
	private static final Pattern SPRING_HEADER = Pattern
		.compile("(simp|stomp)[A-Z].*|id|timestamp|contentType|nativeHeaders|lookupDestination");

	private final Topics topics;

	private final String topic;

	private final AbstractBrokerMessageHandler broker;

	private final UserDestinationResolver users;

	private final StompConnections connections;

	private final StompGaps gaps;

	private volatile @Nullable TopicSubscription subscription;

	StompBridge(Topics topics, String namespace, AbstractBrokerMessageHandler broker, UserDestinationResolver users,
			StompConnections connections, StompGaps gaps) {
		this.topics = topics;
		this.topic = "_cluster/stomp/" + namespace;
		this.broker = broker;
		this.users = users;
		this.connections = connections;
		this.gaps = gaps;
	}

	/**
	 * Starts the bridge. The handlers are never removed, because Spring's ordered
	 * channels rely on a constant number of handlers while a connection is open.
	 */
	void start() {
		this.subscription = this.topics.subscribeBytes(this.topic, this::onMessage, this.gaps::onGap);
		// A client's SEND to a broker destination never passes through the broker
		// channel.
		this.broker.getClientInboundChannel().subscribe((message) -> {
			this.gaps.track(message);
			forward(message);
		});
		this.broker.getBrokerChannel().subscribe((message) -> {
			this.gaps.track(message);
			boolean resolved = SimpMessageHeaderAccessor
				.getFirstNativeHeader(SimpMessageHeaderAccessor.ORIGINAL_DESTINATION, message.getHeaders()) != null;
			if (!resolved && !message.getHeaders().containsKey(FORWARDED)) {
				forward(message);
			}
		});
	}

	private void forward(Message<?> message) {
		MessageHeaders headers = message.getHeaders();
		String destination = SimpMessageHeaderAccessor.getDestination(headers);
		if (destination == null || SimpMessageHeaderAccessor.getMessageType(headers) != SimpMessageType.MESSAGE) {
			return;
		}
		UserDestinationResult user = this.users.resolveDestination(message);
		String session = SimpMessageHeaderAccessor.getSessionId(headers);
		if (user == null) {
			Collection<String> prefixes = this.broker.getDestinationPrefixes();
			if (prefixes.isEmpty() || prefixes.stream().anyMatch(destination::startsWith)) {
				publish(message, destination, null);
			}
		}
		// Other instances would deliver a reply for one local session to all of the
		// user's tabs.
		else if (session == null || !user.getSessionIds().contains(session) || !this.connections.contains(session)) {
			publish(message, destination, session);
		}
	}

	private void publish(Message<?> message, String destination, @Nullable String session) {
		if (!(message.getPayload() instanceof byte[] payload)) {
			notForwarded(destination,
					"The payload was not converted to bytes. Send it with SimpMessagingTemplate.convertAndSend.");
			return;
		}
		StompMessage.Builder forwarded = StompMessage.newBuilder()
			.setDestination(destination)
			.setPayload(UnsafeByteOperations.unsafeWrap(payload))
			.setContentType(Objects.toString(message.getHeaders().get(MessageHeaders.CONTENT_TYPE), ""))
			.setSessionId(Objects.toString(session, ""));
		SimpMessageHeaderAccessor.wrap(message)
			.toNativeHeaderMap()
			.forEach((name, values) -> values
				.forEach((value) -> forwarded.addHeaders(StompHeader.newBuilder().setName(name).setValue(value))));
		Map<String, Object> others = new HashMap<>(message.getHeaders());
		others.entrySet()
			.removeIf((header) -> SPRING_HEADER.matcher(header.getKey()).matches() || !isPlain(header.getValue()));
		if (!others.isEmpty()) {
			forwarded.setOtherHeaders(JsonMapper.shared().writeValueAsString(others));
		}
		try {
			this.topics.publishToOthers(this.topic, destination, forwarded.build().toByteString());
		}
		catch (NotAppliedException ex) {
			// An exception would also prevent the delivery to local browsers.
			notForwarded(destination, ex.getMessage());
		}
	}

	/**
	 * Returns whether a selector can compare the value, or its elements, with a literal.
	 */
	private static boolean isPlain(@Nullable Object value) {
		if (value instanceof Map<?, ?> map) {
			return map.keySet().stream().allMatch(String.class::isInstance) && isPlain(map.values());
		}
		return (value instanceof Collection<?> elements) ? elements.stream().allMatch(StompBridge::isPlain)
				: value instanceof String || value instanceof Number || value instanceof Boolean;
	}

	private void notForwarded(String destination, @Nullable String reason) {
		this.topics.publishLoss(this.topic, destination);
		logger.error("The STOMP message for '{}' reaches only the browsers that are connected to this instance. "
				+ "The other instances treat it as a missed message. Cause: {}", destination, reason);
	}

	private void onMessage(ByteString payload) {
		StompMessage message;
		try {
			message = StompMessage.parseFrom(payload);
		}
		catch (InvalidProtocolBufferException ex) {
			throw new IllegalArgumentException("Another instance has forwarded a malformed STOMP message", ex);
		}
		SimpMessageHeaderAccessor headers = SimpMessageHeaderAccessor.create(SimpMessageType.MESSAGE);
		if (!message.getOtherHeaders().isEmpty()) {
			Map<?, ?> others = (Map<?, ?>) UnreadableValueException
				.guard(() -> JsonMapper.shared().readValue(message.getOtherHeaders(), Map.class));
			others.forEach((name, value) -> headers.setHeader((String) name, value));
		}
		headers.setDestination(message.getDestination());
		headers.setHeader(FORWARDED, true);
		if (!message.getContentType().isEmpty()) {
			headers.setContentType(MimeType.valueOf(message.getContentType()));
		}
		if (!message.getSessionId().isEmpty()) {
			headers.setSessionId(message.getSessionId());
		}
		message.getHeadersList().forEach((header) -> headers.addNativeHeader(header.getName(), header.getValue()));
		this.broker.getBrokerChannel()
			.send(MessageBuilder.createMessage(message.getPayload().toByteArray(), headers.getMessageHeaders()));
	}

	@Override
	public void close() {
		TopicSubscription open = this.subscription;
		if (open != null) {
			open.close();
		}
	}

}
