package io.submarine.cluster.ecosystem;

import java.net.HttpCookie;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.Principal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import io.micrometer.core.instrument.MeterRegistry;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.store.TransientEntries;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClient;
import org.springframework.security.oauth2.client.annotation.RegisteredOAuth2AuthorizedClient;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.session.events.SessionExpiredEvent;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Runs an application with Spring Security on three servers, and sends each request to
 * the next server. The tests that stop servers run last.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(OutputCaptureExtension.class)
abstract class AbstractLoginTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(60);

	private final List<String> addresses = FreePorts.next(3).stream().map((port) -> "127.0.0.1:" + port).toList();

	private final Map<Integer, ConfigurableApplicationContext> running = new ConcurrentHashMap<>();

	private final Set<String> cookies = ConcurrentHashMap.newKeySet();

	private final AtomicInteger requests = new AtomicInteger();

	private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private final ExecutorService threads = Executors.newCachedThreadPool();

	private IdentityProvider provider;

	private Path directory;

	abstract SpringApplicationBuilder application();

	abstract String sessionId(String cookie);

	static UserDetails user(String name) {
		return User.withUsername(name).password("{noop}password").roles("USER").build();
	}

	@BeforeAll
	void startAll(@TempDir Path directory) throws Exception {
		this.directory = directory;
		this.provider = new IdentityProvider();
		start(0, 1, 2);
	}

	@AfterAll
	void stopAll() {
		inParallel(IntStream.range(0, 3).filter(this.running::containsKey), this::stop);
		this.provider.close();
		this.threads.shutdown();
	}

	@AfterEach
	void logContainsNoSessionIds(CapturedOutput output) {
		String log = output.getAll();
		assertThat(this.cookies).noneMatch((cookie) -> log.contains(cookie) || log.contains(sessionId(cookie)));
	}

	@Test
	void formLoginChangesTheSessionIdAndRedirectsToTheRequestedPage() {
		Browser browser = new Browser();
		assertThat(browser.get("/name").statusCode()).isIn(302, 303);
		Browser attacker = browser.copy();
		assertThat(location(browser.submitLogin("alice"))).contains("/name");
		browser.assertEverywhere("/name", "alice");
		attacker.assertLoggedOut();
	}

	@Test
	void logoutAppliesToEveryInstanceAndPublishesEvents() {
		Browser browser = new Browser().logIn("bob");
		Browser stolen = browser.copy();
		assertThat(location(browser.post("/logout", browser.csrf("/logout")))).endsWith("?logout");
		stolen.assertLoggedOut();
		await().atMost(TIMEOUT)
			.untilAsserted(() -> assertThat(this.running.values())
				.allSatisfy((instance) -> assertThat(instance.getBean(Pages.class).deleted)
					.containsOnlyOnce(sessionId(stolen.cookie))));
	}

	@Test
	void exceedingMaximumSessionsLogsOutTheOlderSession() {
		Browser older = new Browser().logIn("carol");
		Browser newer = new Browser().logIn("carol");
		assertThat(older.get("/name").body()).isNotEqualTo("carol");
		older.assertLoggedOut();
		newer.assertEverywhere("/name", "carol");
	}

	@ParameterizedTest
	@ValueSource(strings = { "openid", "profile" })
	void oauth2LoginSharesTokensButNotTheClientSecret(String registration) {
		Browser browser = new Browser().logInWith(registration, registration + "-user");
		browser.assertEverywhere("/name", registration + "-user");
		browser.assertEverywhere("/token", "token-of-" + registration + "-user");
		assertThat(entry(browser).getValue().toStringUtf8()).contains("token-of-")
			.doesNotContain(IdentityProvider.SECRET);
	}

	@Test
	void nextUserOfASessionDoesNotInheritTokens() {
		Browser browser = new Browser().logInWith("openid", "dave");
		browser.assertEverywhere("/openid-token", "token-of-dave");
		assertThat(location(browser.logIn("erin").get("/openid-token"))).contains("/authorize");
	}

	@Test
	void clientCredentialsAreNotStoredInTheSession() {
		Browser browser = new Browser().logIn("frank");
		browser.assertEverywhere("/machine-token", "token-of-machine");
		assertThat(entry(browser).getValue().toStringUtf8()).doesNotContain("token-of-");
	}

	@Test
	void readOnlyRequestsDoNotRewriteTheStoredSession() {
		Browser form = new Browser().logIn("grace");
		Browser oidc = new Browser().logInWith("openid", "heidi");
		List<Long> versions = List.of(entry(form).getVersion(), entry(oidc).getVersion());
		form.assertEverywhere("/name", "grace");
		oidc.assertEverywhere("/token", "token-of-heidi");
		assertThat(List.of(entry(form).getVersion(), entry(oidc).getVersion())).isEqualTo(versions);
	}

	@Test
	void concurrentRequestsLoseNoSessionAttribute() {
		Browser browser = new Browser().logIn("ivan");
		inParallel(IntStream.range(10, 34),
				(i) -> assertThat(browser.get("/set/item" + i).statusCode()).isEqualTo(200));
		String stored = entry(browser).getValue().toStringUtf8();
		assertThat(IntStream.range(10, 34)).allMatch((i) -> stored.contains("item" + i));
	}

	@Test
	@Order(Order.DEFAULT + 1)
	void rollingRestartKeepsLoginsAndDoesNotRepeatExpiryEvents() {
		Browser browser = new Browser().logInWith("openid", "judy");
		expireASession();
		for (int i = 0; i < 3; i++) {
			stop(i);
			browser.assertEverywhere("/token", "token-of-judy");
			start(i);
		}
		browser.assertEverywhere("/token", "token-of-judy");
		expireASession();
	}

	private void expireASession() {
		Browser browser = new Browser().logIn("ken");
		String id = sessionId(browser.cookie);
		browser.get("/shorten");
		await().atMost(TIMEOUT)
			.untilAsserted(() -> assertThat(this.running.values())
				.allSatisfy((instance) -> assertThat(instance.getBean(Pages.class).expired).containsExactly(id)));
	}

	@Test
	@Order(Order.DEFAULT + 2)
	void lostQuorumIsNeverTreatedAsALogout(CapturedOutput output) {
		Browser browser = new Browser().logIn("laura");
		String logout = browser.csrf("/logout");
		browser.assertEverywhere("/name", "laura");
		Browser anonymous = new Browser();
		String login = anonymous.csrf("/login") + "&username=mike&password=password";
		this.running.values().forEach((instance) -> entry(instance, anonymous));
		loseQuorumExceptFor(0);
		browser.assertEverywhere("/name", "laura");
		HttpResponse<String> crossOrigin = browser.send("/set/item",
				HttpRequest.newBuilder().header("Origin", "https://app.example"));
		assertUnavailable(crossOrigin);
		assertThat(crossOrigin.headers().allValues("Access-Control-Allow-Origin")).containsExactly("*");
		assertUnavailable(browser.post("/logout", logout));
		assertUnavailable(browser.get("/invalidate"));
		// The user may have logged in to this session on another instance.
		assertUnavailable(anonymous.get("/login"));
		assertUnavailable(anonymous.post("/login", login));
		assertUnavailable(new Browser().get("/name"));
		Browser unknown = new Browser();
		unknown.cookie = "dW5rbm93bg";
		assertUnavailable(unknown.get("/name"));
		assertThat(output.getAll()).as("one warning instead of a stack trace for each request")
			.containsOnlyOnce("HTTP sessions are unavailable")
			.doesNotContain("SessionUnavailableException");
		start(1);
		browser.assertEverywhere("/name", "laura");
		// This server has the default settings, so it never trusts its own copy.
		loseQuorumExceptFor(1);
		assertUnavailable(browser.get("/name"));
		assertThat(this.running.get(1)
			.getBean(MeterRegistry.class)
			.get("submarine.cluster.http.sessions.failures")
			.functionCounter()
			.count()).isEqualTo(1);
	}

	private void loseQuorumExceptFor(int survivor) {
		inParallel(IntStream.range(0, 3).filter((i) -> i != survivor && this.running.containsKey(i)), this::stop);
		awaitStatus(ClusterStatus.READ_ONLY);
	}

	private static void assertUnavailable(HttpResponse<String> response) {
		assertThat(response.statusCode()).as("%s", response).isEqualTo(503);
		assertThat(response.headers().map()).as("%s", response)
			.containsKey("retry-after")
			.doesNotContainKeys("set-cookie", "location");
	}

	private void start(int... servers) {
		for (int i : servers) {
			this.running.put(i,
					application().sources(Pages.class)
						.properties(this.provider.properties().toArray(String[]::new))
						.properties("spring.application.name=shop", "server.port=0", "server.address=127.0.0.1",
								"server.shutdown=immediate", "server.forward-headers-strategy=framework",
								"submarine.server.addr=" + String.join(",", this.addresses),
								"submarine.cluster.self=" + this.addresses.get(i),
								"submarine.cluster.data-dir=" + this.directory.resolve("server" + i),
								"submarine.cluster.operation-timeout=30s")
						.properties((i == 1) ? Map.of() : Map.of("submarine.cluster.sessions.max-staleness", "5m"))
						.run());
		}
		awaitStatus(ClusterStatus.AVAILABLE);
	}

	private void stop(int server) {
		this.running.remove(server).close();
	}

	private void awaitStatus(ClusterStatus status) {
		await().atMost(TIMEOUT)
			.until(() -> this.running.values()
				.stream()
				.allMatch((instance) -> instance.getBean(Cluster.class).view().status() == status));
	}

	private void inParallel(IntStream numbers, IntConsumer action) {
		numbers.mapToObj((i) -> CompletableFuture.runAsync(() -> action.accept(i), this.threads))
			.toList()
			.forEach(CompletableFuture::join);
	}

	private Entry entry(Browser browser) {
		return entry(this.running.get(0), browser);
	}

	private Entry entry(ApplicationContext instance, Browser browser) {
		String key = Keys.HTTP_SESSIONS + "shop/" + TransientEntries.hash(sessionId(browser.cookie));
		return instance.getBean(ClusterInstance.class).transientEntries().get("get", key, TIMEOUT).join().orElseThrow();
	}

	private static String location(HttpResponse<String> response) {
		assertThat(response.statusCode()).isIn(302, 303);
		return response.headers().firstValue("Location").orElseThrow();
	}

	private HttpResponse<String> sendToNextServer(String path, HttpRequest.Builder request) {
		ApplicationContext instance = List.copyOf(this.running.values())
			.get(this.requests.incrementAndGet() % this.running.size());
		request.uri(URI.create("http://127.0.0.1:" + instance.getEnvironment().getProperty("local.server.port") + path))
			.header("X-Forwarded-Host", "shop.example")
			.header("Accept", "text/html")
			.timeout(TIMEOUT);
		return this.http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
	}

	private final class Browser {

		private volatile String cookie = "";

		Browser copy() {
			Browser copy = new Browser();
			copy.cookie = this.cookie;
			return copy;
		}

		Browser logIn(String user) {
			assertThat(location(submitLogin(user))).doesNotContain("error");
			return this;
		}

		HttpResponse<String> submitLogin(String user) {
			return post("/login", csrf("/login") + "&password=password&username=" + user);
		}

		Browser logInWith(String registration, String user) {
			String url = location(get("/oauth2/authorization/" + registration));
			assertThat(location(get("/login/oauth2/code/%s?code=%s.%s&state=%s".formatted(registration, user,
					IdentityProvider.parameter(url, "nonce"), IdentityProvider.parameter(url, "state")))))
				.doesNotContain("error");
			return this;
		}

		String csrf(String page) {
			return "_csrf=" + Pattern.compile("name=\"_csrf\"[^>]*value=\"([^\"]+)")
				.matcher(get(page).body())
				.results()
				.findFirst()
				.orElseThrow()
				.group(1);
		}

		void assertEverywhere(String path, String body) {
			for (int i = 0; i < 3; i++) {
				HttpResponse<String> response = get(path);
				assertThat(response.body()).as("%s", response).isEqualTo(body);
			}
		}

		void assertLoggedOut() {
			for (int i = 0; i < 3; i++) {
				assertThat(location(copy().get("/name"))).endsWith("/login");
			}
		}

		HttpResponse<String> get(String path) {
			return send(path, HttpRequest.newBuilder());
		}

		HttpResponse<String> post(String path, String form) {
			return send(path,
					HttpRequest.newBuilder()
						.header("Content-Type", "application/x-www-form-urlencoded")
						.POST(HttpRequest.BodyPublishers.ofString(form)));
		}

		private HttpResponse<String> send(String path, HttpRequest.Builder request) {
			if (!this.cookie.isEmpty()) {
				request.header("Cookie", "SESSION=" + this.cookie);
			}
			HttpResponse<String> response = sendToNextServer(path, request);
			response.headers()
				.allValues("Set-Cookie")
				.forEach((header) -> this.cookie = HttpCookie.parse(header).get(0).getValue());
			if (!this.cookie.isEmpty()) {
				AbstractLoginTests.this.cookies.add(this.cookie);
			}
			return response;
		}

	}

	@RestController
	static class Pages {

		final List<String> deleted = new CopyOnWriteArrayList<>();

		final List<String> expired = new CopyOnWriteArrayList<>();

		@EventListener
		void onDeleted(SessionDeletedEvent event) {
			this.deleted.add(event.getSessionId());
		}

		@EventListener
		void onExpired(SessionExpiredEvent event) {
			this.expired.add(event.getSessionId());
		}

		@GetMapping("/name")
		String name(Principal user) {
			return user.getName();
		}

		@GetMapping("/token")
		String token(@RegisteredOAuth2AuthorizedClient OAuth2AuthorizedClient client) {
			return client.getAccessToken().getTokenValue();
		}

		@GetMapping("/openid-token")
		String openidToken(@RegisteredOAuth2AuthorizedClient("openid") OAuth2AuthorizedClient client) {
			return token(client);
		}

		@GetMapping("/machine-token")
		String machineToken(@RegisteredOAuth2AuthorizedClient("machine") OAuth2AuthorizedClient client) {
			return token(client);
		}

	}

}
