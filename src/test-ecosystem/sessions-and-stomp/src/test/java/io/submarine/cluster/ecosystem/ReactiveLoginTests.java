package io.submarine.cluster.ecosystem;

import java.time.Duration;

import reactor.core.publisher.Mono;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.tomcat.autoconfigure.reactive.TomcatReactiveWebServerAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.ReactorResourceFactory;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.core.userdetails.ReactiveUserDetailsService;
import org.springframework.security.web.server.SecurityWebFilterChain;
import org.springframework.security.web.server.authentication.SessionLimit;
import org.springframework.security.web.server.authentication.logout.WebSessionServerLogoutHandler;
import org.springframework.web.bind.annotation.CrossOrigin;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.WebSession;

import static org.springframework.security.config.Customizer.withDefaults;

class ReactiveLoginTests extends AbstractLoginTests {

	@Override
	SpringApplicationBuilder application() {
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.REACTIVE);
	}

	@Override
	String sessionId(String cookie) {
		return cookie;
	}

	@EnableAutoConfiguration(exclude = TomcatReactiveWebServerAutoConfiguration.class)
	@RestController
	static class Application {

		@Bean
		SecurityWebFilterChain security(ServerHttpSecurity http) {
			http.sessionManagement((sessions) -> sessions
				.concurrentSessions((concurrent) -> concurrent.maximumSessions(SessionLimit.of(1))));
			http.logout((logout) -> logout.logoutHandler(new WebSessionServerLogoutHandler()));
			return http.authorizeExchange((exchanges) -> exchanges.anyExchange().authenticated())
				.formLogin(withDefaults())
				.oauth2Login(withDefaults())
				.build();
		}

		/** Prevents a stopping instance from closing the event loops of the others. */
		@Bean
		ReactorResourceFactory resources() {
			ReactorResourceFactory resources = new ReactorResourceFactory();
			resources.setUseGlobalResources(false);
			resources.setShutdownQuietPeriod(Duration.ZERO);
			return resources;
		}

		@Bean
		ReactiveUserDetailsService users() {
			return (name) -> Mono.just(user(name));
		}

		@CrossOrigin
		@GetMapping("/set/{name}")
		String set(@PathVariable String name, WebSession session) {
			session.getAttributes().put(name, true);
			return "ok";
		}

		@GetMapping("/shorten")
		void shorten(WebSession session) {
			session.setMaxIdleTime(Duration.ofSeconds(1));
		}

		@GetMapping("/invalidate")
		Mono<Void> invalidate(WebSession session) {
			return session.invalidate();
		}

	}

}
