package io.submarine.cluster.ecosystem;

import java.io.IOException;
import java.security.Principal;
import java.time.Duration;
import java.util.stream.IntStream;

import io.github.bucket4j.BucketConfiguration;
import io.micrometer.core.instrument.MeterRegistry;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.ratelimit.ClusterProxyManager;
import jakarta.servlet.http.HttpSession;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.messaging.simp.SimpMessagingTemplate;
import org.springframework.messaging.simp.config.MessageBrokerRegistry;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.socket.config.annotation.EnableWebSocketMessageBroker;
import org.springframework.web.socket.config.annotation.StompEndpointRegistry;
import org.springframework.web.socket.config.annotation.WebSocketMessageBrokerConfigurer;

/** The application that {@link CombinedAbuseTests} runs in each process. */
@EnableAutoConfiguration
@EnableWebSocketMessageBroker
@RestController
class AbusedApplication {

	static final int ATTEMPTS = 5;

	/** No token is refilled during the test. */
	private static final BucketConfiguration LIMIT = BucketConfiguration.builder()
		.addLimit((limit) -> limit.capacity(ATTEMPTS).refillGreedy(ATTEMPTS, Duration.ofDays(1)))
		.build();

	private final Cluster cluster;

	private final ClusterProxyManager buckets;

	private final SimpMessagingTemplate broker;

	private final MeterRegistry meters;

	AbusedApplication(Cluster cluster, ClusterProxyManager buckets, SimpMessagingTemplate broker,
			MeterRegistry meters) {
		this.cluster = cluster;
		this.buckets = buckets.withoutFallback();
		this.broker = broker;
		this.meters = meters;
	}

	public static void main(String[] args) throws IOException {
		SpringApplication.run(AbusedApplication.class, args);
		// Standard input is closed when the test JVM dies, so this process cannot outlive
		// the test.
		System.in.readAllBytes();
		Runtime.getRuntime().halt(1);
	}

	@Bean
	static SecurityFilterChain security(HttpSecurity http) {
		return http.authorizeHttpRequests(
				(requests) -> requests.requestMatchers("/open/**", "/error").permitAll().anyRequest().authenticated())
			.formLogin(Customizer.withDefaults())
			.sessionManagement((sessions) -> sessions.sessionConcurrency((concurrency) -> concurrency
				.maximumSessions((user) -> user.getName().equals("unlimited") ? -1 : 1)))
			.build();
	}

	@Bean
	static UserDetailsService users() {
		return (name) -> User.withUsername(name).password("{noop}password").build();
	}

	@Bean
	static WebSocketMessageBrokerConfigurer stomp() {
		return new WebSocketMessageBrokerConfigurer() {

			@Override
			public void registerStompEndpoints(StompEndpointRegistry registry) {
				registry.setPreserveReceiveOrder(true).addEndpoint("/stomp");
			}

			@Override
			public void configureMessageBroker(MessageBrokerRegistry registry) {
				registry.setPreservePublishOrder(true).enableSimpleBroker("/topic", "/queue");
			}

		};
	}

	@GetMapping("/user")
	String user(Principal user) {
		return user.getName();
	}

	@GetMapping("/draft")
	void draft(@RequestParam("bytes") int bytes, HttpSession session) {
		session.setAttribute("draft", new byte[bytes]);
	}

	@GetMapping("/open/attempt")
	boolean attempt(@RequestParam("user") String user, @RequestParam("tokens") int tokens) {
		return this.buckets.getProxy("login/" + user, () -> LIMIT).tryConsume(tokens);
	}

	@GetMapping("/open/send")
	void send(@RequestParam("to") String destination, @RequestParam("text") String text) {
		this.broker.convertAndSend(destination, text);
	}

	/**
	 * Sends enough messages to overflow a buffer. Depending on the round, the messages go
	 * to one topic, one STOMP destination or many users.
	 */
	@GetMapping("/open/burst")
	void burst(@RequestParam("round") int round) {
		byte[] large = new byte[500_000];
		switch (round % 3) {
			case 0 -> IntStream.range(0, 40).forEach((i) -> this.cluster.topics().publish("reports", large));
			case 1 -> IntStream.range(0, 40).forEach((i) -> this.broker.convertAndSend("/topic/unread", large));
			default -> IntStream.range(0, 3000)
				.forEach((i) -> this.broker.convertAndSendToUser("offline" + i, "/queue/inbox", new byte[7000]));
		}
	}

	@GetMapping("/open/evictions")
	long evictions(@RequestParam("quota") String quota) {
		return (long) this.meters.get("submarine.cluster.quota.evictions")
			.tag("quota", quota)
			.functionCounter()
			.count();
	}

}
