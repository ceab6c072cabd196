package io.submarine.cluster.internal.integration.localstate;

import java.security.Principal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import javax.sql.DataSource;

import com.github.benmanes.caffeine.jcache.spi.CaffeineCachingProvider;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.proc.SecurityContext;
import io.github.bucket4j.Bandwidth;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.submarine.cluster.job.ClusterScheduler;
import io.submarine.cluster.job.JobSchedule;
import io.submarine.cluster.ratelimit.ClusterProxyManager;
import jakarta.persistence.Cacheable;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.quartz.Job;
import org.quartz.JobBuilder;
import org.quartz.JobDetail;
import org.quartz.JobExecutionContext;
import org.quartz.SimpleScheduleBuilder;
import org.quartz.Trigger;
import org.quartz.TriggerBuilder;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.session.autoconfigure.DefaultCookieSerializerCustomizer;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Profile;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.messaging.simp.config.MessageBrokerRegistry;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.security.authentication.ott.JdbcOneTimeTokenService;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.security.core.session.SessionRegistryImpl;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.oauth2.client.InMemoryOAuth2AuthorizedClientService;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClient;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClientService;
import org.springframework.security.oauth2.client.annotation.RegisteredOAuth2AuthorizedClient;
import org.springframework.security.oauth2.client.endpoint.OAuth2AuthorizationCodeGrantRequest;
import org.springframework.security.oauth2.client.oidc.authentication.logout.OidcLogoutToken;
import org.springframework.security.oauth2.client.oidc.session.InMemoryOidcSessionRegistry;
import org.springframework.security.oauth2.client.oidc.session.OidcSessionInformation;
import org.springframework.security.oauth2.client.oidc.session.OidcSessionRegistry;
import org.springframework.security.oauth2.client.registration.ClientRegistration;
import org.springframework.security.oauth2.client.registration.ClientRegistrationRepository;
import org.springframework.security.oauth2.client.registration.InMemoryClientRegistrationRepository;
import org.springframework.security.oauth2.core.AuthorizationGrantType;
import org.springframework.security.oauth2.core.OAuth2AccessToken;
import org.springframework.security.oauth2.core.endpoint.OAuth2AccessTokenResponse;
import org.springframework.security.oauth2.server.authorization.JdbcOAuth2AuthorizationConsentService;
import org.springframework.security.oauth2.server.authorization.JdbcOAuth2AuthorizationService;
import org.springframework.security.oauth2.server.authorization.client.InMemoryRegisteredClientRepository;
import org.springframework.security.oauth2.server.authorization.client.RegisteredClient;
import org.springframework.security.oauth2.server.authorization.client.RegisteredClientRepository;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.authentication.RememberMeServices;
import org.springframework.security.web.authentication.rememberme.InMemoryTokenRepositoryImpl;
import org.springframework.security.web.authentication.rememberme.JdbcTokenRepositoryImpl;
import org.springframework.security.web.authentication.rememberme.PersistentTokenBasedRememberMeServices;
import org.springframework.security.web.authentication.rememberme.PersistentTokenRepository;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.socket.config.annotation.EnableWebSocketMessageBroker;
import org.springframework.web.socket.config.annotation.StompEndpointRegistry;
import org.springframework.web.socket.config.annotation.WebSocketMessageBrokerConfigurer;

import static org.springframework.security.config.Customizer.withDefaults;

/**
 * An application with every kind of local state. The profile {@code remedied} makes the
 * changes to the code that the report recommends.
 */
@EnableAutoConfiguration
@EnableScheduling
@EnableWebSocketMessageBroker
@RestController("shop")
class RemedyApplication implements WebSocketMessageBrokerConfigurer {

	private final Shared shared;

	private final boolean remedied;

	RemedyApplication(Shared shared, Environment environment) {
		this.shared = shared;
		this.remedied = environment.matchesProfiles("remedied");
	}

	@GetMapping({ "/name", "/*/name" })
	String name(Principal user) {
		return (user != null) ? user.getName() : "anonymous";
	}

	@GetMapping("/token")
	String token(@RegisteredOAuth2AuthorizedClient OAuth2AuthorizedClient client) {
		return client.getAccessToken().getTokenValue();
	}

	@GetMapping("/provider-keys")
	Map<String, Object> providerKeys() {
		return new JWKSet(this.shared.key).toJSONObject();
	}

	@Override
	public void configureMessageBroker(MessageBrokerRegistry registry) {
		registry.enableSimpleBroker("/topic", "/queue");
	}

	@Override
	public void registerStompEndpoints(StompEndpointRegistry registry) {
		if (this.remedied) {
			registry.addEndpoint("/socket/websocket");
		}
		else {
			registry.addEndpoint("/socket").withSockJS();
		}
	}

	@Bean
	Cleanup cleanup(ClusterScheduler scheduler) {
		return new Cleanup(this.shared, this.remedied ? scheduler : null);
	}

	@Scheduled(fixedRateString = "1h", scheduler = "${scheduler:}")
	void report() {
		this.shared.scheduledRuns.incrementAndGet();
	}

	@Bean
	@Profile("!remedied")
	ApplicationRunner reminders(TaskScheduler scheduler) {
		return (arguments) -> {
			var _ = scheduler.scheduleAtFixedRate(this.shared.reminderRuns::incrementAndGet, Duration.ofHours(1));
		};
	}

	@Bean
	@Profile("remedied")
	ApplicationRunner clusterReminders(ClusterScheduler scheduler) {
		return (arguments) -> scheduler.schedule("reminders", JobSchedule.fixedRate(Duration.ofHours(1)),
				this.shared.reminderRuns::incrementAndGet);
	}

	@Bean
	JobDetail job() {
		return JobBuilder.newJob(CountingJob.class).withIdentity("job").storeDurably().build();
	}

	@Bean
	Trigger trigger() {
		return TriggerBuilder.newTrigger()
			.withIdentity("trigger")
			.forJob("job")
			.withSchedule(SimpleScheduleBuilder.repeatHourlyForever().withMisfireHandlingInstructionIgnoreMisfires())
			.build();
	}

	/** Spring and Hibernate share this manager, as they do in a JHipster application. */
	@Bean
	CacheManager nativeCaches() {
		CacheManager caches = new CaffeineCachingProvider().getCacheManager();
		for (String name : List.of("prices", Product.class.getName(), Product.class.getName() + ".tags", "colors")) {
			caches.createCache(name, new MutableConfiguration<>().setStoreByValue(false));
		}
		return caches;
	}

	@Bean
	JCacheCacheManager cacheManager(CacheManager caches) {
		return new JCacheCacheManager(caches);
	}

	@Bean
	LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource database, CacheManager caches) {
		LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
		factory.setDataSource(database);
		factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
		factory.setManagedTypes(PersistenceManagedTypes.of(Product.class.getName()));
		factory.setJpaPropertyMap(Map.of("hibernate.hbm2ddl.auto", "update", "hibernate.javax.cache.cache_manager",
				caches, "hibernate.cache.use_second_level_cache", !this.remedied));
		return factory;
	}

	@Bean
	Bucket limit(ClusterProxyManager buckets) {
		Bandwidth once = Bandwidth.builder().capacity(1).refillGreedy(1, Duration.ofHours(1)).build();
		return this.remedied ? buckets.getProxy("limit", () -> BucketConfiguration.builder().addLimit(once).build())
				: Bucket.builder().addLimit(once).build();
	}

	@Bean
	UserDetailsService users() {
		return (name) -> User.withUsername(name).password("{noop}password").roles("USER").build();
	}

	@Bean
	@Order(1)
	SecurityFilterChain authorizationServer(HttpSecurity http) {
		return http.securityMatcher("/oauth2/*").oauth2AuthorizationServer(withDefaults()).build();
	}

	@Bean
	@Order(2)
	SecurityFilterChain rememberWithKey(HttpSecurity http) {
		return http.securityMatcher("/key/*")
			.httpBasic(withDefaults())
			.rememberMe(this.remedied ? (remember) -> remember.key("configured") : withDefaults())
			.build();
	}

	@Bean
	@Order(3)
	SecurityFilterChain rememberWithTokens(HttpSecurity http, DataSource database) {
		return http.securityMatcher("/tokens/*")
			.httpBasic(withDefaults())
			.rememberMe((remember) -> remember
				.tokenRepository(this.remedied ? tokens(database) : new InMemoryTokenRepositoryImpl()))
			.build();
	}

	@Bean
	@Order(4)
	SecurityFilterChain rememberWithCustomServices(HttpSecurity http, DataSource database) {
		Map<String, UserDetails> rotated = this.remedied ? this.shared.rotatedTokens : new ConcurrentHashMap<>();
		RememberMeServices services = new PersistentTokenBasedRememberMeServices("configured", users(),
				tokens(database)) {
			@Override
			protected UserDetails processAutoLoginCookie(String[] cookie, HttpServletRequest request,
					HttpServletResponse response) {
				return rotated.computeIfAbsent(cookie[1],
						(token) -> super.processAutoLoginCookie(cookie, request, response));
			}
		};
		return http.securityMatcher("/custom/*")
			.httpBasic(withDefaults())
			.rememberMe((remember) -> remember.rememberMeServices(services))
			.build();
	}

	@SuppressWarnings("removal") // Spring Security's class extends JdbcDaoSupport.
	private static PersistentTokenRepository tokens(DataSource database) {
		JdbcTokenRepositoryImpl tokens = new JdbcTokenRepositoryImpl();
		tokens.setDataSource(database);
		return tokens;
	}

	@Bean
	SecurityFilterChain login(HttpSecurity http) {
		return http.csrf((csrf) -> csrf.disable())
			.httpBasic(withDefaults())
			.formLogin(withDefaults())
			.sessionManagement((sessions) -> sessions.maximumSessions(1))
			.oauth2Login((login) -> login
				.tokenEndpoint((endpoint) -> endpoint.accessTokenResponseClient(RemedyApplication::redeem)))
			.oidcLogout((logout) -> logout.backChannel(withDefaults()))
			.oneTimeTokenLogin((login) -> login.tokenGenerationSuccessHandler(
					(request, response, token) -> response.getWriter().write(token.getTokenValue())))
			.build();
	}

	/** Replaces the provider's token endpoint. The authorization code is the ID token. */
	private static OAuth2AccessTokenResponse redeem(OAuth2AuthorizationCodeGrantRequest grant) {
		return OAuth2AccessTokenResponse.withToken("access")
			.tokenType(OAuth2AccessToken.TokenType.BEARER)
			.expiresIn(3600)
			.additionalParameters(
					Map.of("id_token", grant.getAuthorizationExchange().getAuthorizationResponse().getCode()))
			.build();
	}

	@Bean
	ClientRegistrationRepository registrations(@Value("${server.port}") int port) {
		return new InMemoryClientRegistrationRepository(ClientRegistration.withRegistrationId("provider")
			.clientId("shop")
			.scope("openid")
			.authorizationGrantType(AuthorizationGrantType.AUTHORIZATION_CODE)
			.redirectUri("{baseUrl}/login/oauth2/code/provider")
			.issuerUri("http://127.0.0.1")
			.authorizationUri("http://127.0.0.1/authorize")
			.tokenUri("http://127.0.0.1/token")
			.jwkSetUri("http://127.0.0.1:" + port + "/provider-keys")
			.build());
	}

	@Bean
	RegisteredClientRepository clients() {
		return new InMemoryRegisteredClientRepository(RegisteredClient.withId("machine")
			.clientId("machine")
			.clientSecret("{noop}password")
			.authorizationGrantType(AuthorizationGrantType.CLIENT_CREDENTIALS)
			.build());
	}

	@Bean
	@Profile("!remedied")
	SessionRegistry sessionRegistry() {
		return new SessionRegistryImpl();
	}

	@Bean
	@Profile("!remedied")
	OAuth2AuthorizedClientService authorizedClients(ClientRegistrationRepository registrations) {
		return new InMemoryOAuth2AuthorizedClientService(registrations);
	}

	@Bean
	@Profile("!local")
	OidcSessionRegistry oidcSessions() {
		return new SharedOidcSessions(this.shared.oidcSessions);
	}

	@Bean
	@Profile("remedied")
	DefaultCookieSerializerCustomizer plainSessionId() {
		return (cookies) -> cookies.setUseBase64Encoding(false);
	}

	@Bean
	@Profile("remedied")
	JdbcOneTimeTokenService oneTimeTokens(JdbcTemplate database) {
		return new JdbcOneTimeTokenService(database);
	}

	@Bean
	@Profile("remedied")
	JdbcOAuth2AuthorizationService authorizations(JdbcTemplate database, RegisteredClientRepository clients) {
		return new JdbcOAuth2AuthorizationService(database, clients);
	}

	@Bean
	@Profile("remedied")
	JdbcOAuth2AuthorizationConsentService consents(JdbcTemplate database, RegisteredClientRepository clients) {
		return new JdbcOAuth2AuthorizationConsentService(database, clients);
	}

	@Bean
	@Profile("remedied")
	JWKSource<SecurityContext> signingKeys() {
		return new ImmutableJWKSet<>(new JWKSet(this.shared.key));
	}

	record Cleanup(Shared shared, ClusterScheduler scheduler) implements SchedulingConfigurer {

		@Override
		public void configureTasks(ScheduledTaskRegistrar registrar) {
			Runnable task = this.shared.cleanupRuns::incrementAndGet;
			if (this.scheduler != null) {
				this.scheduler.schedule("cleanup", JobSchedule.fixedRate(Duration.ofHours(1)), task);
			}
			else {
				registrar.addFixedRateTask(task, Duration.ofHours(1));
			}
		}

	}

	record CountingJob(Shared shared) implements Job {

		@Override
		public void execute(JobExecutionContext context) {
			this.shared.quartzRuns.incrementAndGet();
		}

	}

	record SharedOidcSessions(OidcSessionRegistry storage) implements OidcSessionRegistry {

		@Override
		public void saveSessionInformation(OidcSessionInformation session) {
			this.storage.saveSessionInformation(session);
		}

		@Override
		public OidcSessionInformation removeSessionInformation(String id) {
			return this.storage.removeSessionInformation(id);
		}

		@Override
		public Iterable<OidcSessionInformation> removeSessionInformation(OidcLogoutToken token) {
			return this.storage.removeSessionInformation(token);
		}

	}

	@Entity(name = "product")
	@Cacheable
	static class Product {

		@Id
		long id;

		int price;

		@ElementCollection
		Set<String> tags;

		@ElementCollection
		@org.hibernate.annotations.Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = "colors")
		Set<String> colors;

	}

	/**
	 * Holds the state that both instances share. It stands in for a database where Spring
	 * has no JDBC implementation.
	 */
	static final class Shared {

		final RSAKey key;

		final AtomicInteger scheduledRuns = new AtomicInteger();

		final AtomicInteger reminderRuns = new AtomicInteger();

		final AtomicInteger cleanupRuns = new AtomicInteger();

		final AtomicInteger quartzRuns = new AtomicInteger();

		final Map<String, UserDetails> rotatedTokens = new ConcurrentHashMap<>();

		final OidcSessionRegistry oidcSessions = new InMemoryOidcSessionRegistry();

		Shared() throws JOSEException {
			this.key = new RSAKeyGenerator(2048).keyID("first").generate();
		}

	}

}
