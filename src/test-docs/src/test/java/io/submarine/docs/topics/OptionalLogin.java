package io.submarine.docs.topics;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.web.SecurityFilterChain;

/**
 * Lets any user log in with the password "secret". The STOMP tests in
 * {@code src/test-ecosystem} also use this class.
 */
@EnableAutoConfiguration
public class OptionalLogin {

	@Bean
	SecurityFilterChain securityFilterChain(HttpSecurity http) {
		return http.httpBasic(Customizer.withDefaults()).csrf((csrf) -> csrf.disable()).build();
	}

	@Bean
	UserDetailsService users() {
		return (name) -> User.withUsername(name).password("{noop}secret").build();
	}

}
