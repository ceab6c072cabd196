package io.submarine.sample.access;

import java.util.List;
import java.util.Locale;

import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.http.HttpMethod;
import org.springframework.security.access.hierarchicalroles.RoleHierarchy;
import org.springframework.security.access.hierarchicalroles.RoleHierarchyImpl;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configurers.AbstractHttpConfigurer;
import org.springframework.security.config.http.SessionCreationPolicy;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;
import org.springframework.security.web.SecurityFilterChain;

import jakarta.servlet.DispatcherType;

/**
 * Configures HTTP Basic authentication and the authorization rules for the
 * {@code secured} profile.
 */
@Configuration(proxyBeanMethods = false)
@Profile("secured")
@EnableConfigurationProperties(AccessProperties.class)
class AccessConfiguration {

	@Bean
	SecurityFilterChain access(HttpSecurity http) {
		return http.authorizeHttpRequests((requests) -> requests
			// Async and error dispatches continue a request that has already passed
			// through this filter chain.
			.dispatcherTypeMatchers(DispatcherType.ASYNC, DispatcherType.ERROR)
			.permitAll()
			.requestMatchers(HttpMethod.GET, "/actuator/health/**")
			.permitAll()
			// Only operators can download a backup, because it contains all data,
			// including events that were sent to specific members.
			.requestMatchers("/actuator/clusterbackup/**")
			.hasRole(Role.OPERATOR.name())
			.requestMatchers(HttpMethod.GET, "/actuator/**")
			.hasRole(Role.READER.name())
			.requestMatchers("/actuator/**")
			.hasRole(Role.OPERATOR.name())
			// The WebSocket handshake is a GET request, but the messages that follow can
			// change notes.
			.requestMatchers("/ws")
			.hasRole(Role.WRITER.name())
			.requestMatchers(HttpMethod.GET)
			.hasRole(Role.READER.name())
			.anyRequest()
			.hasRole(Role.WRITER.name()))
			.httpBasic(Customizer.withDefaults())
			.sessionManagement((sessions) -> sessions.sessionCreationPolicy(SessionCreationPolicy.STATELESS))
			// CSRF tokens are not needed, because ForeignPageFilter rejects cross-site
			// requests in every profile.
			.csrf(AbstractHttpConfigurer::disable)
			.build();
	}

	@Bean
	static RoleHierarchy roles() {
		return RoleHierarchyImpl.withDefaultRolePrefix()
			.role(Role.OPERATOR.name())
			.implies(Role.WRITER.name())
			.role(Role.WRITER.name())
			.implies(Role.READER.name())
			.build();
	}

	@Bean
	UserDetailsService users(AccessProperties properties) {
		List<UserDetails> users = properties.passwords()
			.entrySet()
			.stream()
			.map((user) -> User.withUsername(user.getKey().name().toLowerCase(Locale.ROOT))
				.password(user.getValue())
				.roles(user.getKey().name())
				.build())
			.toList();
		return new InMemoryUserDetailsManager(users);
	}

}
