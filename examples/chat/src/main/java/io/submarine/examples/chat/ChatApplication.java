package io.submarine.examples.chat;

import java.security.Principal;
import java.time.Duration;
import java.util.Set;

import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.handler.annotation.MessageExceptionHandler;
import org.springframework.messaging.handler.annotation.MessageMapping;
import org.springframework.messaging.simp.SimpMessageHeaderAccessor;
import org.springframework.messaging.simp.SimpMessagingTemplate;
import org.springframework.messaging.simp.annotation.SendToUser;
import org.springframework.messaging.simp.config.ChannelRegistration;
import org.springframework.messaging.simp.config.MessageBrokerRegistry;
import org.springframework.messaging.support.ChannelInterceptor;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;
import org.springframework.session.Session;
import org.springframework.session.web.socket.config.annotation.AbstractSessionWebSocketMessageBrokerConfigurer;
import org.springframework.stereotype.Controller;
import org.springframework.web.socket.config.annotation.EnableWebSocketMessageBroker;
import org.springframework.web.socket.config.annotation.StompEndpointRegistry;

/**
 * Shows a chat with a login and a rate limit that works on several instances. The code
 * uses only Spring and Bucket4j. The starter shares the sessions, messages and buckets
 * between the instances.
 */
@SpringBootApplication
public class ChatApplication {

	@Bean
	UserDetailsService users() {
		return new InMemoryUserDetailsManager(User.withUsername("alice").password("{noop}password").build(),
				User.withUsername("bob").password("{noop}password").build());
	}

	public static void main(String[] args) {
		SpringApplication.run(ChatApplication.class, args);
	}

	@Controller
	static class ChatController {

		private final SimpMessagingTemplate messaging;

		private final ProxyManager<String> buckets;

		private final BucketConfiguration limit;

		ChatController(SimpMessagingTemplate messaging, ProxyManager<String> buckets,
				@Value("${chat.limit-period:1m}") Duration period) {
			this.messaging = messaging;
			this.buckets = buckets;
			this.limit = BucketConfiguration.builder()
				.addLimit((bandwidth) -> bandwidth.capacity(20).refillIntervally(20, period))
				.build();
		}

		@MessageMapping("/messages")
		void send(String text, Principal user) {
			if (this.buckets.getProxy("messages/" + user.getName(), () -> this.limit).tryConsume(1)) {
				this.messaging.convertAndSend("/topic/messages", user.getName() + ": " + text);
			}
			else {
				this.messaging.convertAndSendToUser(user.getName(), "/queue/notices",
						"Your message was not sent because you are writing too fast.");
			}
		}

		// The rate limit throws an exception while the cluster is unavailable.
		@MessageExceptionHandler
		@SendToUser(destinations = "/queue/notices", broadcast = false)
		String onFailure(RuntimeException failure) {
			LoggerFactory.getLogger(ChatController.class).warn("A message was not sent", failure);
			return "Your message was not sent. Please try again.";
		}

	}

	// The superclass renews the session while a user chats, and closes sockets at logout.
	@Configuration
	@EnableWebSocketMessageBroker
	static class BrokerConfiguration extends AbstractSessionWebSocketMessageBrokerConfigurer<Session> {

		@Override
		protected void configureStompEndpoints(StompEndpointRegistry registry) {
			registry.addEndpoint("/stomp");
		}

		@Override
		public void configureMessageBroker(MessageBrokerRegistry registry) {
			registry.enableSimpleBroker("/topic", "/queue");
			registry.setApplicationDestinationPrefixes("/app");
		}

		@Override
		public void configureClientInboundChannel(ChannelRegistration registration) {
			super.configureClientInboundChannel(registration);
			registration.interceptors(new AllowedDestinations());
		}

	}

	// A browser that could send directly to the broker would bypass the rate limit.
	static class AllowedDestinations implements ChannelInterceptor {

		private static final Set<String> ALLOWED = Set.of("MESSAGE /app/messages", "SUBSCRIBE /topic/messages",
				"SUBSCRIBE /user/queue/notices");

		@Override
		public Message<?> preSend(Message<?> message, MessageChannel channel) {
			SimpMessageHeaderAccessor headers = SimpMessageHeaderAccessor.wrap(message);
			if (headers.getDestination() != null
					&& !ALLOWED.contains(headers.getMessageType() + " " + headers.getDestination())) {
				throw new AccessDeniedException("This destination is not allowed");
			}
			return message;
		}

	}

}
