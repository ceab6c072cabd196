package io.submarine.cluster.integration.browser;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterStatus;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.security.autoconfigure.actuate.web.servlet.EndpointRequest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpMethod;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.crypto.bcrypt.BCrypt;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;
import org.springframework.security.web.SecurityFilterChain;

import static org.awaitility.Awaitility.await;

/** An instance with the endpoint exposed. By default, it is a single-instance cluster. */
final class ConsoleApplication implements AutoCloseable {

	static final String WRITABLE = "management.endpoint.cluster.access=unrestricted";

	static final String VALUES = "management.endpoint.cluster.show-entries=values";

	static final String PASSWORD = "test password";

	private final ConfigurableApplicationContext context;

	ConsoleApplication(Path directory, List<Class<?>> configurations, String... properties) {
		this(directory, true, configurations, properties);
	}

	ConsoleApplication(Path directory, boolean awaitQuorum, List<Class<?>> configurations, String... properties) {
		List<Class<?>> sources = new ArrayList<>(configurations);
		sources.add(Automatic.class);
		this.context = SpringApplication.run(sources.toArray(Class<?>[]::new), Stream
			.concat(Stream.of(properties),
					Stream.of("server.port=0", "server.address=127.0.0.1", "server.shutdown=immediate",
							"submarine.cluster.data-dir=" + directory, "submarine.cluster.operation-timeout=30s",
							"management.endpoints.web.exposure.include=cluster", "spring.main.banner-mode=off",
							"spring.security.user.name=operator", "spring.security.user.password=" + PASSWORD))
			.map((property) -> "--" + property)
			.toArray(String[]::new));
		if (awaitQuorum) {
			await().atMost(Duration.ofMinutes(1)).until(() -> cluster().view().status() == ClusterStatus.AVAILABLE);
		}
	}

	Cluster cluster() {
		return this.context.getBean(Cluster.class);
	}

	/** Returns the URL of a path on the management port. */
	String url(String path) {
		return "http://127.0.0.1:" + this.context.getEnvironment().getProperty("local.management.port") + path;
	}

	@Override
	public void close() {
		this.context.close();
	}

	@EnableAutoConfiguration
	static class Automatic {

	}

	/**
	 * Configures form login with a session-based CSRF token, two roles and a strict
	 * Content Security Policy.
	 */
	static class Login {

		@Bean
		SecurityFilterChain access(HttpSecurity http) {
			return http
				.authorizeHttpRequests((requests) -> requests
					.requestMatchers(EndpointRequest.to("cluster").withHttpMethod(HttpMethod.POST))
					.hasRole("operator")
					.anyRequest()
					.authenticated())
				.formLogin(Customizer.withDefaults())
				.headers(
						(headers) -> headers.contentSecurityPolicy((csp) -> csp.policyDirectives("default-src 'self'")))
				.build();
		}

		@Bean
		UserDetailsService users() {
			String hash = "{bcrypt}" + BCrypt.hashpw(PASSWORD, BCrypt.gensalt(4));
			return new InMemoryUserDetailsManager(Stream.of("reader", "operator")
				.map((name) -> User.withUsername(name).password(hash).roles(name).build())
				.toList());
		}

	}

	/** Stores the CSRF token in a cookie, as a single-page application would. */
	static class CookieToken {

		@Bean
		SecurityFilterChain access(HttpSecurity http) {
			return http.authorizeHttpRequests((requests) -> requests.anyRequest().permitAll())
				.csrf((csrf) -> csrf.spa())
				.build();
		}

	}

	/** Allows access without authentication. */
	static class Open {

		@Bean
		SecurityFilterChain access(HttpSecurity http) {
			return http.securityMatcher("/nothing").build();
		}

	}

	@EnableScheduling
	static class Jobs {

		@Scheduled(cron = "0 0 2 * * *", scheduler = "clusterScheduler")
		void sendInvoices() {
		}

		@Scheduled(fixedDelayString = "1h", scheduler = "clusterScheduler")
		void importPrices() {
			throw new IllegalStateException("fails on purpose");
		}

	}

}
