package io.submarine.cluster.internal.integration.localstate;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.github.bucket4j.Bucket;
import io.submarine.cluster.internal.integration.localstate.RemedyApplication.Product;
import io.submarine.cluster.testing.FreePorts;
import jakarta.persistence.EntityManagerFactory;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.security.autoconfigure.SecurityAutoConfiguration;
import org.springframework.boot.security.autoconfigure.UserDetailsServiceAutoConfiguration;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.io.ClassPathResource;
import org.springframework.http.HttpHeaders;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.messaging.simp.SimpMessagingTemplate;
import org.springframework.security.config.annotation.configuration.ObjectPostProcessorConfiguration;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.oauth2.client.AuthorizedClientServiceOAuth2AuthorizedClientManager;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClient;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClientManager;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClientService;
import org.springframework.security.oauth2.client.registration.ClientRegistrationRepository;
import org.springframework.security.web.authentication.rememberme.JdbcTokenRepositoryImpl;
import org.springframework.web.util.UriComponentsBuilder;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Follows the advice of every finding on two instances. Each finding has a probe that
 * returns whether the problem occurs.
 */
class LocalStateRemedyTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(60);

	/**
	 * The problems that occur only without shared sessions and messages, and hide other
	 * problems.
	 */
	private final Map<String, Callable<Boolean>> basicProbes = Map.of("http-sessions", this::loginIsLocal,
			"stomp-broker", this::broadcastIsLocal, "oidc-logout", () -> survivesBackChannelLogout(1));

	private final Map<String, Callable<Boolean>> furtherProbes = Map.ofEntries(
			entry("scheduled-task:cleanup", () -> runsTwice(this.shared.cleanupRuns)),
			entry("sockjs", this::fallbackFails),
			entry("scheduled:shop.report", () -> runsTwice(this.shared.scheduledRuns)),
			entry("task-scheduler:reminders", () -> runsTwice(this.shared.reminderRuns)),
			entry("quartz", () -> runsTwice(this.shared.quartzRuns)), entry("cache:prices", this::cacheIsStale),
			entry("cache-region:" + Product.class.getName(), () -> entityIsStale(1)),
			entry("second-level-cache", () -> entityIsStale(2)), entry("rate-limiter:limit", this::limitIsExceeded),
			entry("session-registry", this::olderLoginSurvives), entry("oauth2-clients", this::tokenIsLocal),
			entry("one-time-tokens", this::oneTimeTokenIsLocal),
			entry("oidc-logout-cookie", () -> survivesBackChannelLogout(0)),
			entry("authorization-server", this::authorizationIsLocal), entry("signing-key", this::signatureIsRejected),
			entry("remember-me-key", () -> isForgotten("/key/name", false)),
			entry("remember-me-tokens", () -> isForgotten("/tokens/name", false)),
			entry("remember-me-services", () -> isForgotten("/custom/name", true)));

	private final List<ConfigurableApplicationContext> instances = new ArrayList<>();

	private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private RemedyApplication.Shared shared;

	private boolean remedied;

	private List<String> roles = List.of("server", "client");

	@TempDir
	Path directory;

	@AfterEach
	void stop() {
		Collections.reverse(this.instances);
		this.instances.forEach(ConfigurableApplicationContext::close);
	}

	@Test
	void everyLocalStateCheckIsCoveredByATest() {
		// These checks are tested in the modules that have the necessary dependencies.
		Set<String> testedSeparately = Set.of("generated-password", "modulith-republishing", "session-listener",
				"poller");
		assertThat(Stream.of(this.basicProbes.keySet(), this.furtherProbes.keySet(), testedSeparately)
			.flatMap(Set::stream)
			.map((id) -> id.split(":", 2)[0]))
			.containsExactlyInAnyOrderElementsOf(Checks.all(Set.of()).stream().map(Checks.Check::id).toList());
	}

	@Test
	void unsharedSessionsBrokerAndOidcLogoutFailAcrossInstancesAndAreReported() throws Exception {
		start(SessionStorage.CLUSTER, "local", "submarine.cluster.sessions.enabled=false",
				"submarine.cluster.stomp.enabled=false");
		probe(this.basicProbes);
		assertThat(findings()).containsAll(this.basicProbes.keySet());
	}

	@ParameterizedTest
	@EnumSource
	void unsharedJobsCachesAndSecurityStateFailAcrossInstancesAndAreReported(SessionStorage storage) throws Exception {
		start(storage, "partial", "submarine.cluster.caches=" + Product.class.getName());
		this.instances.forEach(storage::assertIsUsedBy);
		probe(this.furtherProbes);
		assertThat(findings()).containsExactlyInAnyOrderElementsOf(this.furtherProbes.keySet());
	}

	@ParameterizedTest
	@EnumSource
	void recommendedFixesResolveAllMultiInstanceProblemsAndClearTheReport(SessionStorage storage) throws Exception {
		this.remedied = true;
		start(storage, "remedied", "scheduler=clusterScheduler", "submarine.cluster.caches=prices",
				"spring.quartz.job-store-type=jdbc", "spring.quartz.properties.org.quartz.jobStore.isClustered=true",
				"spring.quartz.properties.org.quartz.scheduler.instanceId=AUTO",
				"server.servlet.session.cookie.name=JSESSIONID",
				"submarine.cluster.local-state.ignore=remember-me-services");
		this.instances.forEach(storage::assertIsUsedBy);
		probe(this.basicProbes);
		probe(this.furtherProbes);
		assertThat(findings()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(classes = { ServiceUser.class, ServiceManager.class })
	void applicationWithJdbcSessionsKeepsItsTokensInTheServiceThatItUses(Class<?> user) throws Exception {
		this.roles = List.of("server");
		start(SessionStorage.JDBC, "remedied", "spring.main.sources=" + user.getName());
		String cookie = logInWithProvider("carol");
		OAuth2AuthorizedClient client = bean(0, OAuth2AuthorizedClientService.class).loadAuthorizedClient("provider",
				"carol");
		assertThat(client).isNotNull();
		assertThat(get(0, "/token", cookie).body()).isEqualTo("access");
		assertThat(bean(0, LocalStateReport.class).inspect()).extracting(Finding::id).contains("oauth2-clients");
	}

	@Test
	void applicationWithJdbcSessionsFindsItsTokensInAServiceThatItLooksUpAtRunTime() throws Exception {
		this.roles = List.of("server");
		start(SessionStorage.JDBC, "remedied");
		logInWithProvider("carol");
		OAuth2AuthorizedClient client = bean(0, OAuth2AuthorizedClientService.class).loadAuthorizedClient("provider",
				"carol");
		assertThat(client.getAccessToken().getTokenValue()).isEqualTo("access");
	}

	/**
	 * Needs a separate application, because the default user exists only without other
	 * users.
	 */
	@ParameterizedTest
	@ValueSource(strings = { "", "configured" })
	void configuredPasswordIsValidOnEveryInstance(String password) {
		Set<String> passwords = new HashSet<>();
		for (int i = 0; i < 2; i++) {
			new WebApplicationContextRunner()
				.withConfiguration(AutoConfigurations.of(SecurityAutoConfiguration.class,
						UserDetailsServiceAutoConfiguration.class))
				.withUserConfiguration(ObjectPostProcessorConfiguration.class)
				.withPropertyValues("spring.security.user.name=admin", "spring.security.user.password=" + password)
				.run((context) -> {
					passwords.add(context.getBean(UserDetailsService.class).loadUserByUsername("admin").getPassword());
					assertThat(new LocalStateReport(context.getBeanFactory(), null, Set.of(), Set.of()).inspect())
						.filteredOn((finding) -> finding.id().equals("generated-password"))
						.hasSize(password.isEmpty() ? 1 : 0);
				});
		}
		assertThat(passwords).hasSize(password.isEmpty() ? 2 : 1);
	}

	private void start(SessionStorage storage, String profile, String... properties) throws JOSEException {
		this.shared = new RemedyApplication.Shared();
		String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
		DataSource database = new DriverManagerDataSource(url, "sa", "");
		String security = "org/springframework/security/";
		Stream
			.of("org/quartz/impl/jdbcjobstore/tables_h2.sql", security + "core/ott/jdbc/one-time-tokens-schema.sql",
					security + "oauth2/server/authorization/oauth2-authorization-schema.sql",
					security + "oauth2/server/authorization/oauth2-authorization-consent-schema.sql")
			.forEach((script) -> new ResourceDatabasePopulator(new ClassPathResource(script)).execute(database));
		new JdbcTemplate(database).execute(JdbcTokenRepositoryImpl.CREATE_TABLE_SQL);
		String address = "127.0.0.1:" + FreePorts.next();
		for (String role : this.roles) {
			this.instances.add(new SpringApplicationBuilder(RemedyApplication.class).profiles(profile)
				.properties(properties)
				.properties(storage.property)
				.properties("server.port=" + FreePorts.next(), "server.address=127.0.0.1", "server.shutdown=immediate",
						"spring.application.name=shop", "spring.datasource.url=" + url,
						"spring.quartz.jdbc.initialize-schema=never", "submarine.server.addr=" + address,
						"submarine.cluster.role=" + role, "submarine.cluster.data-dir=" + this.directory,
						"submarine.cluster.operation-timeout=30s")
				.initializers((context) -> context.getBeanFactory().registerSingleton("shared", this.shared))
				.run());
		}
	}

	private void probe(Map<String, Callable<Boolean>> probes) {
		SoftAssertions.assertSoftly((softly) -> probes.forEach((id, probe) -> softly
			.assertThatCode(() -> assertThat(probe.call()).as("the problem occurs").isEqualTo(!this.remedied))
			.as(id)
			.doesNotThrowAnyException()));
	}

	private List<String> findings() {
		return await().atMost(TIMEOUT)
			.until(bean(0, LocalStateReport.class)::findings, Optional::isPresent)
			.orElseThrow()
			.stream()
			.map(Finding::id)
			.toList();
	}

	private boolean loginIsLocal() {
		return !get(1, "/name", logIn(0, "alice")).body().equals("alice");
	}

	private boolean olderLoginSurvives() {
		String older = logIn(0, "bob");
		logIn(1, "bob");
		return get(0, "/name", older).body().equals("bob");
	}

	private boolean tokenIsLocal() throws JOSEException {
		String cookie = logInWithProvider("carol");
		assertThat(get(0, "/token", cookie).body()).isEqualTo("access");
		return !get(1, "/token", cookie).body().equals("access");
	}

	private boolean survivesBackChannelLogout(int instance) throws JOSEException {
		String cookie = logInWithProvider("dave");
		String token = sign("dave", "events", Map.of("http://schemas.openid.net/event/backchannel-logout", Map.of()));
		assertThat(send(post(instance, "/logout/connect/back-channel/provider", "logout_token=" + token)).statusCode())
			.isEqualTo(200);
		return get(0, "/name", cookie).body().equals("dave");
	}

	private boolean oneTimeTokenIsLocal() {
		String token = send(post(0, "/ott/generate", "username=erin")).body();
		return location(send(post(1, "/login/ott", "token=" + token))).contains("error");
	}

	private boolean isForgotten(String path, boolean rotated) {
		String cookie = cookie(send(request(0, path + "?remember-me=true").header("Authorization", basic("frank"))),
				"remember-me");
		if (rotated) {
			assertThat(get(0, path, cookie).body()).isEqualTo("frank");
		}
		return !get(1, path, cookie).body().equals("frank");
	}

	private boolean authorizationIsLocal() throws Exception {
		return callAsMachine(1, "/oauth2/introspect", "token=" + issueToken()).get("active").equals(false);
	}

	private boolean signatureIsRejected() throws Exception {
		RSAKey key = JWKSet.parse(send(request(1, "/oauth2/jwks")).body()).getKeys().get(0).toRSAKey();
		return !SignedJWT.parse(issueToken()).verify(new RSASSAVerifier(key));
	}

	private String issueToken() throws Exception {
		return callAsMachine(0, "/oauth2/token", "grant_type=client_credentials").get("access_token").toString();
	}

	private Map<String, Object> callAsMachine(int instance, String path, String form) throws Exception {
		return JSONObjectUtils.parse(send(post(instance, path, form).header("Authorization", basic("machine"))).body());
	}

	private boolean limitIsExceeded() {
		assertThat(bean(0, Bucket.class).tryConsume(1)).isTrue();
		return bean(1, Bucket.class).tryConsume(1);
	}

	private boolean runsTwice(AtomicInteger runs) {
		await().atMost(TIMEOUT).until(() -> runs.get() > 0);
		return happens(!this.remedied, () -> runs.get() > 1);
	}

	private boolean cacheIsStale() {
		Cache other = bean(1, CacheManager.class).getCache("prices");
		other.get("tea", () -> 1);
		bean(0, CacheManager.class).getCache("prices").evict("tea");
		return !happens(this.remedied, () -> other.get("tea") == null);
	}

	private boolean entityIsStale(long id) {
		bean(0, JdbcTemplate.class).update("INSERT INTO product (id, price) VALUES (?, 1)", id);
		Supplier<Integer> price = () -> bean(1, EntityManagerFactory.class)
			.callInTransaction((entities) -> entities.find(Product.class, id).price);
		assertThat(price.get()).isEqualTo(1);
		bean(0, EntityManagerFactory.class).runInTransaction((entities) -> entities.find(Product.class, id).price = 2);
		return !happens(this.remedied, () -> price.get() == 2);
	}

	private boolean fallbackFails() {
		if (send(post(0, "/socket/0/id/xhr", "")).statusCode() == 404) {
			// Without SockJS, the browser uses a WebSocket connection.
			return broadcastIsLocal();
		}
		assertThat(sendWithSockJs(0)).as("status with sticky routing").isEqualTo(204);
		return sendWithSockJs(1) == 404;
	}

	private int sendWithSockJs(int instance) {
		return send(request(instance, "/socket/0/id/xhr_send").POST(HttpRequest.BodyPublishers.ofString("[]")))
			.statusCode();
	}

	private boolean broadcastIsLocal() {
		return missesMessage("/topic/news",
				(instance, text) -> bean(instance, SimpMessagingTemplate.class).convertAndSend("/topic/news", text));
	}

	private boolean missesMessage(String destination, BiConsumer<Integer, String> sender) {
		List<String> frames = new CopyOnWriteArrayList<>();
		WebSocket socket = this.http.newWebSocketBuilder()
			.header("Cookie", logIn(1, "reader"))
			.buildAsync(uri("ws", 1, "/socket/websocket"), new WebSocket.Listener() {
				@Override
				public CompletionStage<?> onText(WebSocket source, CharSequence text, boolean last) {
					frames.add(text.toString());
					source.request(1);
					return null;
				}
			})
			.join();
		try {
			socket.sendText("CONNECT\naccept-version:1.2\n\n\0", true).join();
			await().atMost(TIMEOUT).until(() -> String.join("", frames).contains("CONNECTED"));
			socket.sendText("SUBSCRIBE\nid:1\ndestination:" + destination + "\n\n\0", true).join();
			// The simple broker confirms a subscription only by delivering a message.
			await().atMost(TIMEOUT).until(() -> {
				sender.accept(1, "local");
				return String.join("", frames).contains("local");
			});
			sender.accept(0, "remote");
			return !happens(this.remedied, () -> String.join("", frames).contains("remote"));
		}
		finally {
			socket.abort();
		}
	}

	/**
	 * Waits for an asynchronous effect, but only briefly if the effect is not expected.
	 */
	private static boolean happens(boolean expected, Callable<Boolean> effect) {
		try {
			await().pollInSameThread().atMost(expected ? TIMEOUT : Duration.ofMillis(500)).until(effect);
			return true;
		}
		catch (ConditionTimeoutException ex) {
			return false;
		}
	}

	private String logIn(int instance, String user) {
		return loginCookie(instance, user, send(post(instance, "/login", "password=password&username=" + user)));
	}

	private String logInWithProvider(String user) throws JOSEException {
		HttpResponse<String> redirect = send(request(0, "/oauth2/authorization/provider"));
		Map<String, String> query = UriComponentsBuilder.fromUriString(location(redirect))
			.build()
			.getQueryParams()
			.toSingleValueMap();
		return loginCookie(0, user, get(0, "/login/oauth2/code/provider?state=%s&code=%s".formatted(query.get("state"),
				sign(user, "nonce", query.get("nonce"))), cookie(redirect, "SESSION")));
	}

	private String loginCookie(int instance, String user, HttpResponse<String> response) {
		String cookie = cookie(response, "SESSION");
		assertThat(get(instance, "/name", cookie).body()).isEqualTo(user);
		return cookie;
	}

	private String sign(String user, String claim, Object value) throws JOSEException {
		Instant now = Instant.now();
		SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.RS256),
				new JWTClaimsSet.Builder().issuer("http://127.0.0.1")
					.audience("shop")
					.subject(user)
					.jwtID("id")
					.claim(claim, value)
					.issueTime(Date.from(now))
					.expirationTime(Date.from(now.plusSeconds(3600)))
					.build());
		token.sign(new RSASSASigner(this.shared.key));
		return token.serialize();
	}

	private static String basic(String user) {
		return "Basic " + HttpHeaders.encodeBasicAuth(user, "password", null);
	}

	private static String cookie(HttpResponse<?> response, String name) {
		return response.headers()
			.allValues("Set-Cookie")
			.stream()
			.filter((header) -> header.contains(name))
			.findFirst()
			.orElseThrow()
			.split(";", 2)[0];
	}

	private static String location(HttpResponse<?> response) {
		return response.headers().firstValue("Location").orElseThrow();
	}

	private HttpResponse<String> get(int instance, String path, String cookie) {
		return send(request(instance, path).header("Cookie", cookie));
	}

	private HttpRequest.Builder post(int instance, String path, String form) {
		return request(instance, path).header("Content-Type", "application/x-www-form-urlencoded")
			.POST(HttpRequest.BodyPublishers.ofString(form));
	}

	private HttpRequest.Builder request(int instance, String path) {
		return HttpRequest.newBuilder(uri("http", instance, path)).timeout(TIMEOUT);
	}

	private URI uri(String scheme, int instance, String path) {
		return URI.create(scheme + "://127.0.0.1:"
				+ this.instances.get(instance).getEnvironment().getProperty("server.port") + path);
	}

	private HttpResponse<String> send(HttpRequest.Builder request) {
		return this.http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
	}

	private <T> T bean(int instance, Class<T> type) {
		return this.instances.get(instance).getBean(type);
	}

	record ServiceUser(OAuth2AuthorizedClientService service) {
	}

	static class ServiceManager {

		@Bean
		OAuth2AuthorizedClientManager backgroundManager(ClientRegistrationRepository registrations,
				OAuth2AuthorizedClientService service) {
			return new AuthorizedClientServiceOAuth2AuthorizedClientManager(registrations, service);
		}

	}

}
