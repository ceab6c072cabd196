package io.submarine.cluster.ecosystem;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

import io.submarine.cluster.internal.integration.localstate.Finding;
import io.submarine.cluster.internal.integration.localstate.LocalStateReport;
import org.junit.jupiter.api.Test;

import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configuration.EnableWebSecurity;
import org.springframework.security.config.annotation.web.reactive.EnableWebFluxSecurity;
import org.springframework.security.config.http.SessionCreationPolicy;
import org.springframework.security.config.oauth2.client.CommonOAuth2Provider;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClientManager;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClientProviderBuilder;
import org.springframework.security.oauth2.client.ReactiveOAuth2AuthorizedClientProviderBuilder;
import org.springframework.security.oauth2.client.registration.ClientRegistration;
import org.springframework.security.oauth2.client.registration.InMemoryClientRegistrationRepository;
import org.springframework.security.oauth2.client.registration.InMemoryReactiveClientRegistrationRepository;
import org.springframework.security.oauth2.client.web.DefaultOAuth2AuthorizedClientManager;
import org.springframework.security.oauth2.client.web.DefaultReactiveOAuth2AuthorizedClientManager;
import org.springframework.security.oauth2.client.web.HttpSessionOAuth2AuthorizedClientRepository;
import org.springframework.security.oauth2.client.web.client.OAuth2ClientHttpRequestInterceptor;
import org.springframework.security.oauth2.client.web.reactive.function.client.ServerOAuth2AuthorizedClientExchangeFilterFunction;
import org.springframework.security.oauth2.client.web.reactive.function.client.ServletOAuth2AuthorizedClientExchangeFilterFunction;
import org.springframework.security.oauth2.client.web.server.WebSessionServerOAuth2AuthorizedClientRepository;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.authentication.rememberme.InMemoryTokenRepositoryImpl;
import org.springframework.security.web.server.SecurityWebFilterChain;
import org.springframework.security.web.server.context.NoOpServerSecurityContextRepository;
import org.springframework.session.MapSessionRepository;
import org.springframework.session.web.http.DefaultCookieSerializer;
import org.springframework.session.web.http.SessionRepositoryFilter;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.server.session.DefaultWebSessionManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.security.config.Customizer.withDefaults;

/**
 * Verifies that the library can read the private members of Spring and Spring Security in
 * the version that the Maven property {@code tests.spring-boot} selects. The tests of
 * each feature cover its behavior, but run with only one version.
 */
class PrivateMembersTests {

	private static final String INTEGRATION = "io.submarine.cluster.internal.integration.";

	private static final Duration CLOCK_SKEW = Duration.ofMinutes(7);

	private static final ClientRegistration REGISTRATION = CommonOAuth2Provider.GOOGLE.getBuilder("google")
		.clientId("shop")
		.build();

	@Test
	void partsOfACompositeCacheKeyAreRead() throws Exception {
		SimpleKey key = new SimpleKey("tea", 7L);
		Object eviction = ReflectionTestUtils.invokeMethod(Class.forName(INTEGRATION + "cache.Eviction"), "of",
				"prices", key);
		assertThat(ReflectionTestUtils.<Object>invokeMethod(eviction, "toKey")).isEqualTo(key);
	}

	@Test
	void refreshLockIsAddedToServletManagersInsideHttpClients() throws Exception {
		List<Function<OAuth2AuthorizedClientManager, Object>> beans = List.of((manager) -> manager,
				(manager) -> RestClient.builder()
					.requestInterceptor(new OAuth2ClientHttpRequestInterceptor(manager))
					.build(),
				(manager) -> WebClient.builder()
					.filter(new ServletOAuth2AuthorizedClientExchangeFilterFunction(manager))
					.build());
		for (Function<OAuth2AuthorizedClientManager, Object> bean : beans) {
			DefaultOAuth2AuthorizedClientManager manager = new DefaultOAuth2AuthorizedClientManager(
					new InMemoryClientRegistrationRepository(REGISTRATION),
					new HttpSessionOAuth2AuthorizedClientRepository());
			manager.setAuthorizedClientProvider(OAuth2AuthorizedClientProviderBuilder.builder()
				.authorizationCode()
				.clientCredentials((grant) -> grant.clockSkew(Duration.ofHours(1)))
				.refreshToken((grant) -> grant.clockSkew(CLOCK_SKEW))
				.build());
			assertLocked(bean.apply(manager), manager);
		}
	}

	@Test
	void refreshLockIsAddedToAReactiveManagerInsideAWebClient() throws Exception {
		DefaultReactiveOAuth2AuthorizedClientManager manager = new DefaultReactiveOAuth2AuthorizedClientManager(
				new InMemoryReactiveClientRegistrationRepository(REGISTRATION),
				new WebSessionServerOAuth2AuthorizedClientRepository());
		manager.setAuthorizedClientProvider(ReactiveOAuth2AuthorizedClientProviderBuilder.builder()
			.authorizationCode()
			.clientCredentials((grant) -> grant.clockSkew(Duration.ofHours(1)))
			.refreshToken((grant) -> grant.clockSkew(CLOCK_SKEW))
			.build());
		assertLocked(
				WebClient.builder().filter(new ServerOAuth2AuthorizedClientExchangeFilterFunction(manager)).build(),
				manager);
	}

	private static void assertLocked(Object bean, Object manager) throws ClassNotFoundException {
		Object processor = BeanUtils
			.instantiateClass(Class.forName(INTEGRATION + "security.LockedRefreshPostProcessor"));
		((BeanPostProcessor) processor).postProcessAfterInitialization(bean, "bean");
		assertThat(manager).extracting("authorizedClientProvider.clockSkew").isEqualTo(CLOCK_SKEW);
	}

	@Test
	void localStateInsideAServletFilterChainIsFound() {
		new WebApplicationContextRunner().withUserConfiguration(Login.class)
			.run((context) -> assertThat(findings(context)).containsExactly("session-registry", "oauth2-clients",
					"one-time-tokens", "oidc-logout", "oidc-logout-cookie", "remember-me-tokens"));
	}

	@Test
	void statelessServletFilterChainIsRecognized() {
		new WebApplicationContextRunner().withUserConfiguration(Stateless.class)
			.run((context) -> assertThat(findings(context)).isEmpty());
	}

	@Test
	void localStateInsideAStatelessReactiveFilterChainIsFound() {
		new ReactiveWebApplicationContextRunner().withUserConfiguration(Reactive.class)
			.run((context) -> assertThat(findings(context)).containsExactly("oauth2-clients", "oidc-logout"));
	}

	@Test
	void recurringTasksAreNamedAfterTheirBeans() {
		new ApplicationContextRunner().withBean("tasks", Tasks.class)
			.run((context) -> assertThat(findings(context)).containsExactly("scheduled:tasks.annotated",
					"scheduled-task:tasks"));
	}

	/** Runs the checks without waiting for a second instance. A check must not fail. */
	private static List<String> findings(ConfigurableApplicationContext context) {
		LocalStateReport report = (LocalStateReport) BeanUtils.instantiateClass(
				LocalStateReport.class.getDeclaredConstructors()[0], context.getBeanFactory(), null, Set.of(),
				Set.of());
		List<Finding> findings = ReflectionTestUtils.invokeMethod(report, "inspect");
		assertThat(findings).noneMatch((finding) -> finding.problem().contains("check failed"));
		return findings.stream().map(Finding::id).toList();
	}

	@EnableWebSecurity
	static class Login {

		@Bean
		InMemoryUserDetailsManager users() {
			return new InMemoryUserDetailsManager();
		}

		@Bean
		InMemoryClientRegistrationRepository registrations() {
			return new InMemoryClientRegistrationRepository(REGISTRATION);
		}

		@Bean
		SessionRepositoryFilter<?> sessions() {
			return new SessionRepositoryFilter<>(new MapSessionRepository(new HashMap<>()));
		}

		/** Has the expected cookie name, so that the check also reads the encoding. */
		@Bean
		DefaultCookieSerializer cookies() {
			DefaultCookieSerializer cookies = new DefaultCookieSerializer();
			cookies.setCookieName("JSESSIONID");
			return cookies;
		}

		@Bean
		SecurityFilterChain chain(HttpSecurity http) {
			return http.oauth2Login(withDefaults())
				.oidcLogout((logout) -> logout.backChannel(withDefaults()))
				.rememberMe((remember) -> remember.tokenRepository(new InMemoryTokenRepositoryImpl()))
				.sessionManagement((sessions) -> sessions.maximumSessions(1))
				.oneTimeTokenLogin((login) -> login
					.tokenGenerationSuccessHandler((request, response, token) -> response.setStatus(204)))
				.build();
		}

	}

	@EnableWebSecurity
	static class Stateless {

		@Bean
		SecurityFilterChain chain(HttpSecurity http) {
			return http.sessionManagement((sessions) -> sessions.sessionCreationPolicy(SessionCreationPolicy.STATELESS))
				.build();
		}

	}

	@EnableWebFluxSecurity
	static class Reactive {

		@Bean
		DefaultWebSessionManager sessions() {
			return new DefaultWebSessionManager();
		}

		@Bean
		InMemoryReactiveClientRegistrationRepository registrations() {
			return new InMemoryReactiveClientRegistrationRepository(REGISTRATION);
		}

		@Bean
		SecurityWebFilterChain chain(ServerHttpSecurity http) {
			return http.securityContextRepository(NoOpServerSecurityContextRepository.getInstance())
				.oauth2Login(withDefaults())
				.oidcLogout((logout) -> logout.backChannel(withDefaults()))
				.build();
		}

	}

	@EnableScheduling
	static class Tasks implements SchedulingConfigurer {

		@Scheduled(cron = "@yearly")
		void annotated() {
		}

		@Override
		public void configureTasks(ScheduledTaskRegistrar registrar) {
			registrar.addCronTask(this::annotated, "@yearly");
		}

	}

}
