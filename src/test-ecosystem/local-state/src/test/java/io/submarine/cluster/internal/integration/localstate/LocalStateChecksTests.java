package io.submarine.cluster.internal.integration.localstate;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.OctetSequenceKeyGenerator;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.SecurityContext;
import io.github.resilience4j.ratelimiter.RateLimiterRegistry;
import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import org.apache.shiro.mgt.DefaultSecurityManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.security.autoconfigure.ReactiveUserDetailsServiceAutoConfiguration;
import org.springframework.boot.security.autoconfigure.SecurityProperties;
import org.springframework.boot.security.autoconfigure.UserDetailsServiceAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.messaging.simp.broker.SimpleBrokerMessageHandler;
import org.springframework.messaging.support.ExecutorSubscribableChannel;
import org.springframework.mock.web.MockServletContext;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.http.SessionCreationPolicy;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.core.session.InMemoryReactiveSessionRegistry;
import org.springframework.security.core.userdetails.MapReactiveUserDetailsService;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.oauth2.client.web.HttpSessionOAuth2AuthorizedClientRepository;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.authentication.rememberme.InMemoryTokenRepositoryImpl;
import org.springframework.security.web.server.SecurityWebFilterChain;
import org.springframework.session.MapSessionRepository;
import org.springframework.session.web.http.SessionRepositoryFilter;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.SessionAttributes;
import org.springframework.web.context.annotation.SessionScope;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;
import org.springframework.web.socket.config.annotation.EnableWebSocketMessageBroker;
import org.springframework.web.socket.config.annotation.StompEndpointRegistry;
import org.springframework.web.socket.config.annotation.WebSocketMessageBrokerConfigurer;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The checks refer to other libraries by name, so only these tests detect a renamed class
 * or field.
 */
class LocalStateChecksTests {

	private static final String NO_QUARTZ = SessionStorage.CLUSTER.property
			+ ",org.springframework.boot.quartz.autoconfigure.QuartzAutoConfiguration";

	@Test
	void inMemoryDefaultsOfAServletApplicationAreReportedAsUnsharedState() {
		String client = "spring.security.oauth2.authorizationserver.client.shop.registration.";
		assertThat(run(Defaults.class, client + "client-id=shop",
				client + "client-authentication-methods=client_secret_basic",
				client + "authorization-grant-types=client_credentials"))
			.containsExactly("http-sessions", "stomp-broker", "sockjs", "quartz", "rate-limiter:payments",
					"session-registry", "oauth2-clients", "one-time-tokens", "oidc-logout", "authorization-server",
					"remember-me-tokens", "remember-me-key", "signing-key");
	}

	@Test
	void nothingIsReportedForAStatelessApplicationWithConfiguredSigningKeys() {
		assertThat(run(Stateless.class, NO_QUARTZ)).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(classes = { FlashMessages.class, Wizard.class, Cart.class })
	void sessionsAreReportedIfABeanUsesThemDespiteAStatelessLogin(Class<?> bean) {
		assertThat(run(Stateless.class, NO_QUARTZ, "spring.main.sources=" + bean.getName()))
			.containsExactly("http-sessions");
	}

	@Test
	void republishingOfModulithEventsAtStartupIsReported() {
		assertThat(
				run(Stateless.class, NO_QUARTZ, "spring.modulith.events.republish-outstanding-events-on-restart=true"))
			.containsExactly("modulith-republishing");
	}

	@Test
	void republishingOfModulithEventsIsAlsoReportedWithTheLegacyProperty() {
		assertThat(run(Stateless.class, NO_QUARTZ, "spring.modulith.republish-outstanding-events-on-restart=true"))
			.containsExactly("modulith-republishing");
	}

	@Test
	void inMemoryDefaultsOfAReactiveApplicationAreReportedAsUnsharedState() {
		assertThat(run(Reactive.class, NO_QUARTZ, "spring.main.web-application-type=reactive"))
			.containsExactly("http-sessions", "session-registry", "oauth2-clients", "one-time-tokens", "oidc-logout");
	}

	@Test
	void springSessionIsReportedOnlyWithAnInMemoryRepositoryBean() {
		MapSessionRepository repository = new MapSessionRepository(new HashMap<>());
		Object filter = new SessionRepositoryFilter<>(repository);
		assertThat(inspect(new MockServletContext(), filter)).isEmpty();
		assertThat(inspect(new MockServletContext(), filter, repository)).containsExactly("http-sessions");
	}

	@Test
	void shiroSessionManagerIsReportedBecauseItBypassesSpringSession() {
		Object filter = new SessionRepositoryFilter<>(new MapSessionRepository(new HashMap<>()));
		assertThat(inspect(new MockServletContext(), filter, new DefaultSecurityManager()))
			.containsExactly("http-sessions");
	}

	@Test
	void defaultUserIsReportedOnlyWithAGeneratedPassword() {
		for (Object users : List.of(new UserDetailsServiceAutoConfiguration(),
				new ReactiveUserDetailsServiceAutoConfiguration())) {
			SecurityProperties properties = new SecurityProperties();
			assertThat(inspect(users, properties)).containsExactly("generated-password");
			properties.getUser().setPassword("configured");
			assertThat(inspect(users, properties)).isEmpty();
		}
	}

	@Test
	void simpleStompBrokerIsReportedIfItIsNotBridgedToTheCluster() throws ReflectiveOperationException {
		// This bean also exists if the bridge backs off because of a second broker.
		Object connections = BeanUtils
			.instantiateClass(Class.forName("io.submarine.cluster.internal.integration.stomp.StompConnections"));
		ExecutorSubscribableChannel channel = new ExecutorSubscribableChannel();
		assertThat(inspect(connections, new SimpleBrokerMessageHandler(channel, channel, channel, List.of())))
			.containsExactly("stomp-broker");
	}

	@Test
	void sessionsAreNotReportedIfTheSpringSessionFilterIsDefinedButNotYetCreated() {
		DefaultListableBeanFactory factory = new DefaultListableBeanFactory();
		factory.registerSingleton("servletContext", new MockServletContext());
		factory.registerBeanDefinition("filter", new RootBeanDefinition(SessionRepositoryFilter.class));
		assertThat(ids(factory)).isEmpty();
	}

	@Test
	void secondLevelCacheIsReportedOnlyIfItIsEnabled() {
		assertThat(inspectHibernate(true)).containsExactly("second-level-cache");
		assertThat(inspectHibernate(false)).isEmpty();
	}

	private static List<String> inspectHibernate(boolean cache) {
		LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
		factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
		factory.setManagedTypes(PersistenceManagedTypes.of(Product.class.getName()));
		factory.setJpaPropertyMap(Map.of("hibernate.boot.allow_jdbc_metadata_access", false, "hibernate.dialect",
				"org.hibernate.dialect.PostgreSQLDialect", "hibernate.cache.use_second_level_cache", cache));
		factory.afterPropertiesSet();
		try {
			return inspect(factory);
		}
		finally {
			factory.destroy();
		}
	}

	private static List<String> run(Class<?> application, String... properties) {
		try (ConfigurableApplicationContext context = new SpringApplicationBuilder(application)
			.properties(SessionStorage.CLUSTER.property)
			.properties(properties)
			.properties("server.port=0", "server.address=127.0.0.1", "submarine.cluster.enabled=false",
					"spring.security.oauth2.client.registration.google.client-id=shop")
			.run()) {
			return ids(context.getBeanFactory());
		}
	}

	private static List<String> inspect(Object... beans) {
		DefaultListableBeanFactory factory = new DefaultListableBeanFactory();
		Stream.of(beans).forEach((bean) -> factory.registerSingleton(bean.getClass().getName(), bean));
		return ids(factory);
	}

	private static List<String> ids(ConfigurableListableBeanFactory factory) {
		Components components = new Components(factory);
		return Checks.all(Set.of())
			.stream()
			.flatMap((check) -> check.run(components).stream())
			.map(Finding::id)
			.toList();
	}

	@Controller
	static class FlashMessages {

		@PostMapping("/customers")
		String store(RedirectAttributes attributes) {
			attributes.addFlashAttribute("message", "Stored");
			return "redirect:/";
		}

	}

	@Controller
	@SessionAttributes("form")
	static class Wizard {

	}

	@SessionScope
	static class Cart {

	}

	@Entity
	@Cacheable
	static class Product {

		@Id
		long id;

	}

	@EnableAutoConfiguration
	@EnableWebSocketMessageBroker
	static class Defaults implements WebSocketMessageBrokerConfigurer {

		@Override
		public void registerStompEndpoints(StompEndpointRegistry registry) {
			registry.addEndpoint("/socket").withSockJS();
		}

		@Bean
		InMemoryUserDetailsManager users() {
			return new InMemoryUserDetailsManager();
		}

		@Bean
		SecurityFilterChain authorizationServer(HttpSecurity http) {
			return http.securityMatcher("/oauth2/**")
				.oauth2AuthorizationServer(Customizer.withDefaults())
				.rememberMe((remember) -> remember.tokenRepository(new InMemoryTokenRepositoryImpl()))
				.build();
		}

		@Bean
		SecurityFilterChain login(HttpSecurity http) {
			return http.securityMatcher("/shop/**")
				.oauth2Login(Customizer.withDefaults())
				.oidcLogout((logout) -> logout.backChannel(Customizer.withDefaults()))
				.rememberMe(Customizer.withDefaults())
				.sessionManagement((sessions) -> sessions.maximumSessions(1))
				.oneTimeTokenLogin((login) -> login
					.tokenGenerationSuccessHandler((request, response, token) -> response.setStatus(204)))
				.build();
		}

		@Bean
		RateLimiterRegistry limiters() {
			RateLimiterRegistry registry = RateLimiterRegistry.ofDefaults();
			registry.rateLimiter("payments");
			return registry;
		}

	}

	@EnableAutoConfiguration
	static class Stateless {

		@Bean
		SecurityFilterChain api(HttpSecurity http) {
			return http.sessionManagement((sessions) -> sessions.sessionCreationPolicy(SessionCreationPolicy.STATELESS))
				.oauth2Login(Customizer.withDefaults())
				.rememberMe(
						(remember) -> remember.key("configured").userDetailsService(new InMemoryUserDetailsManager()))
				.build();
		}

		@Bean
		HttpSessionOAuth2AuthorizedClientRepository clients() {
			return new HttpSessionOAuth2AuthorizedClientRepository();
		}

		@Bean
		ImmutableJWKSet<SecurityContext> keys() throws JOSEException {
			return new ImmutableJWKSet<>(new JWKSet(new OctetSequenceKeyGenerator(256).keyID("first").generate()));
		}

	}

	@EnableAutoConfiguration
	static class Reactive {

		@Bean
		MapReactiveUserDetailsService users() {
			return new MapReactiveUserDetailsService(User.withUsername("alice").password("{noop}secret").build());
		}

		@Bean
		SecurityWebFilterChain login(ServerHttpSecurity http) {
			return http.oauth2Login(Customizer.withDefaults())
				.oidcLogout((logout) -> logout.backChannel(Customizer.withDefaults()))
				.sessionManagement((sessions) -> sessions.concurrentSessions(
						(concurrent) -> concurrent.sessionRegistry(new InMemoryReactiveSessionRegistry())))
				.oneTimeTokenLogin((login) -> login.tokenGenerationSuccessHandler((exchange, token) -> Mono.empty()))
				.build();
		}

	}

}
