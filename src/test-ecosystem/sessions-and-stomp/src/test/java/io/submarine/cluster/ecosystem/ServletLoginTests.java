package io.submarine.cluster.ecosystem;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

import jakarta.servlet.http.HttpSession;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.web.bind.annotation.CrossOrigin;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

import static org.springframework.security.config.Customizer.withDefaults;

class ServletLoginTests extends AbstractLoginTests {

	@Override
	SpringApplicationBuilder application() {
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.SERVLET);
	}

	@Override
	String sessionId(String cookie) {
		return new String(Base64.getDecoder().decode(cookie), StandardCharsets.UTF_8);
	}

	@EnableAutoConfiguration
	@RestController
	static class Application {

		@Bean
		SecurityFilterChain security(HttpSecurity http) {
			http.sessionManagement((sessions) -> sessions.maximumSessions(1));
			return http.authorizeHttpRequests((requests) -> requests.anyRequest().authenticated())
				.formLogin(withDefaults())
				.oauth2Login(withDefaults())
				.build();
		}

		@Bean
		UserDetailsService users() {
			return AbstractLoginTests::user;
		}

		@CrossOrigin
		@GetMapping("/set/{name}")
		String set(@PathVariable String name, HttpSession session) {
			session.setAttribute(name, true);
			return "ok";
		}

		@GetMapping("/shorten")
		void shorten(HttpSession session) {
			session.setMaxInactiveInterval(1);
		}

		@GetMapping("/invalidate")
		void invalidate(HttpSession session) {
			session.invalidate();
		}

	}

}
