package io.submarine.cluster.internal.integration.stomp;

import java.security.Principal;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.regex.Pattern;

import io.submarine.cluster.internal.protocol.LostNames;
import io.submarine.cluster.internal.protocol.TopicLoss;
import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;

import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.simp.SimpMessageHeaderAccessor;
import org.springframework.messaging.simp.SimpMessageType;
import org.springframework.messaging.simp.broker.DefaultSubscriptionRegistry;
import org.springframework.messaging.simp.broker.SimpleBrokerMessageHandler;
import org.springframework.messaging.simp.user.DefaultUserDestinationResolver;
import org.springframework.messaging.simp.user.DestinationUserNameProvider;
import org.springframework.messaging.simp.user.UserDestinationResolver;
import org.springframework.util.AntPathMatcher;
import org.springframework.util.PathMatcher;
import org.springframework.util.StringUtils;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Finds the connections that have subscribed to the destination of a lost message.
 * Spring's subscription registry cannot do that, because a lost message has no headers
 * for selectors, and sometimes only a prefix of its destination is known. If the
 * application has replaced Spring's matching rules, every subscription that depends on
 * those rules is treated as affected. Thread-safe.
 */
final class StompGaps {

	/** A burst causes many gaps, and each search visits all subscriptions. */
	private static final Duration SEARCH_DELAY = Duration.ofMillis(100);

	/** The pattern of a subscription that any lost message may have matched. */
	private static final String ANY = "";

	static final Pattern WILDCARD = Pattern.compile("[*?{]");

	private final RateLimitedLog log = new RateLimitedLog(Loggers.get(StompBridge.class));

	private final SimpleBrokerMessageHandler broker;

	private final UserDestinationResolver users;

	private final StompConnections connections;

	private final boolean close;

	/** Has a thread only after a gap. */
	private final Loop loop;

	@GuardedBy("this")
	private @Nullable LostNames pending;

	StompGaps(SimpleBrokerMessageHandler broker, UserDestinationResolver users, StompConnections connections,
			boolean close, Scheduler scheduler) {
		this.broker = broker;
		this.users = users;
		this.connections = connections;
		this.close = close;
		this.loop = scheduler.newLoop("the STOMP gaps", scheduler.newPool("cluster-stomp", 1));
	}

	/** Records a SUBSCRIBE or UNSUBSCRIBE frame, and ignores other messages. */
	void track(Message<?> message) {
		MessageHeaders headers = message.getHeaders();
		String session = SimpMessageHeaderAccessor.getSessionId(headers);
		String subscription = SimpMessageHeaderAccessor.getSubscriptionId(headers);
		if (session == null || subscription == null) {
			return;
		}
		SimpMessageType type = SimpMessageHeaderAccessor.getMessageType(headers);
		String destination = SimpMessageHeaderAccessor.getDestination(headers);
		if (type == SimpMessageType.SUBSCRIBE && destination != null) {
			this.connections.subscribe(session, subscription, patterns(message, session, destination));
		}
		else if (type == SimpMessageType.UNSUBSCRIBE) {
			this.connections.unsubscribe(session, subscription);
		}
	}

	/** Returns the destinations with which a sender can reach a subscription. */
	private List<String> patterns(Message<?> subscribe, String session, String destination) {
		if (this.users.resolveDestination(subscribe) == null) {
			return List.of(destination);
		}
		if (this.users.getClass() != DefaultUserDestinationResolver.class) {
			return List.of(ANY);
		}
		String prefix = ((DefaultUserDestinationResolver) this.users).getDestinationPrefix();
		String suffix = destination.substring(prefix.length() - 1);
		Principal user = SimpMessageHeaderAccessor.getUser(subscribe.getHeaders());
		if (user == null) {
			return List.of(prefix + session + suffix);
		}
		String name = (user instanceof DestinationUserNameProvider provider) ? provider.getDestinationUserName()
				: user.getName();
		return List.of(prefix + session + suffix, prefix + StringUtils.replace(name, "/", "%2F") + suffix);
	}

	synchronized void onGap(List<String> prefixes) {
		if (this.pending == null) {
			this.pending = new LostNames();
			this.loop.schedule(this::search, SEARCH_DELAY);
		}
		for (String prefix : prefixes) {
			this.pending.add(prefix, 0);
		}
	}

	/** Returns the pending prefixes, without those that a shorter prefix covers. */
	private synchronized NavigableSet<String> takePending() {
		NavigableSet<String> lost = new TreeSet<>();
		for (String prefix : Objects.requireNonNull(this.pending)
			.toList()
			.stream()
			.map(TopicLoss::getPrefix)
			.sorted()
			.toList()) {
			if (lost.isEmpty() || !prefix.startsWith(lost.last())) {
				lost.add(prefix);
			}
		}
		this.pending = null;
		return lost;
	}

	private void search() {
		NavigableSet<String> lost = takePending();
		Map<String, Boolean> results = new HashMap<>();
		List<String> affected = this.connections
			.subscribedTo((pattern) -> results.computeIfAbsent(pattern, (key) -> matches(key, lost)));
		if (affected.isEmpty()) {
			return;
		}
		this.log.warn(("This instance may have missed STOMP messages from other instances, because a burst overflowed "
				+ "submarine.cluster.topics.buffer-size, a message was too large, or a server was unreachable. The connections that have subscribed "
				+ "to these messages (%s) %s (see submarine.cluster.stomp.close-on-gap).")
			.formatted(affected.size(),
					this.close ? "will be closed, so that the browsers reconnect" : "are not notified"));
		if (this.close) {
			this.connections.close(affected, this.broker.getClientOutboundChannel(), this.loop);
		}
	}

	private boolean matches(String pattern, NavigableSet<String> lost) {
		if (pattern.equals(ANY)
				|| !(this.broker.getSubscriptionRegistry() instanceof DefaultSubscriptionRegistry registry)) {
			return true;
		}
		PathMatcher matcher = registry.getPathMatcher();
		if (!matcher.isPattern(pattern)) {
			String name = pattern + LostNames.END;
			String candidate = lost.floor(name);
			return candidate != null && name.startsWith(candidate);
		}
		String literal = (matcher.getClass() == AntPathMatcher.class) ? WILDCARD.split(pattern, 2)[0] : "";
		try {
			return lost.stream()
				.anyMatch((prefix) -> prefix.endsWith(LostNames.END)
						? matcher.match(pattern, prefix.substring(0, prefix.length() - 1))
						: (prefix.startsWith(literal) || literal.startsWith(prefix)));
		}
		catch (IllegalArgumentException ex) {
			// One browser's malformed pattern must not hide the gap from other browsers.
			return true;
		}
	}

}
