package io.submarine.cluster.ecosystem;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.lock.TicketLocks;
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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.security.core.Authentication;
import org.springframework.security.oauth2.client.OAuth2AuthorizeRequest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Runs two instances against a provider that accepts each refresh token once. The
 * application refreshes tokens with one of these managers:
 * <ul>
 * <li>{@code bean} is a bean with the default settings.
 * <li>{@code custom} is a bean of the application that refreshes ten minutes early.
 * <li>{@code inline} exists only inside an HTTP client.
 * <li>{@code hidden} is created for each request, so the library cannot find it.
 * <li>{@code explicit} is also created for each request and refreshes ten minutes early,
 * but the application adds the lock.
 * <li>{@code nested} is a bean that receives the lock both from the application and
 * automatically.
 * </ul>
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(OutputCaptureExtension.class)
abstract class AbstractTokenRefreshTests {

	static final Duration TIMEOUT = Duration.ofSeconds(60);

	/** The points at which a request or the provider waits for the test. */
	private static final Map<String, Gate> gates = new ConcurrentHashMap<>();

	final List<ConfigurableApplicationContext> instances = new ArrayList<>();

	private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private final ExecutorService threads = Executors.newCachedThreadPool();

	private HttpServer provider;

	final AtomicInteger refreshes = new AtomicInteger();

	volatile String cookie;

	abstract SpringApplicationBuilder application();

	@BeforeAll
	void start(@TempDir Path directory) throws IOException {
		this.provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next()), 0);
		this.provider.setExecutor(this.threads);
		this.provider.createContext("/token", this::issueTokens);
		this.provider.createContext("/user", (exchange) -> respond(exchange, 200, "{\"id\":\"alice\"}"));
		this.provider.createContext("/echo", (exchange) -> respond(exchange, 200,
				exchange.getRequestHeaders().getFirst("Authorization").replace("Bearer ", "")));
		this.provider.start();
		String address = "127.0.0.1:" + FreePorts.next();
		String client = "spring.security.oauth2.client.";
		for (String role : List.of("server", "client")) {
			this.instances.add(application().properties("server.port=0", "server.address=127.0.0.1",
					"server.shutdown=immediate", "spring.application.name=shop", "submarine.server.addr=" + address,
					"submarine.cluster.role=" + role, "submarine.cluster.data-dir=" + directory,
					"submarine.cluster.operation-timeout=30s",
					"provider=http://127.0.0.1:" + this.provider.getAddress().getPort(),
					client + "registration.github.client-id=shop", client + "registration.github.client-secret=secret",
					client + "provider.github.token-uri=${provider}/token",
					client + "provider.github.user-info-uri=${provider}/user")
				.run());
		}
	}

	@AfterEach
	void openGates() {
		gates.values().forEach(Gate::open);
		gates.clear();
	}

	@AfterAll
	void stop() {
		Collections.reverse(this.instances);
		this.instances.forEach(ConfigurableApplicationContext::close);
		this.provider.stop(0);
		this.threads.shutdown();
	}

	@ParameterizedTest
	@CsvSource({ "bean,1", "custom,300", "inline,1", "explicit,300", "nested,1" })
	void parallelRequestsOnTwoInstancesShareOneRefresh(String manager, int lifetime) {
		logIn(lifetime);
		Gate provider = closeGate("refresh1");
		List<CompletableFuture<HttpResponse<String>>> requests = IntStream.range(0, 6)
			.mapToObj((i) -> send(i % 2, "/token/" + manager))
			.toList();
		TicketLocks locks = this.instances.get(0).getBean(ClusterInstance.class).locks();
		await().atMost(TIMEOUT)
			.until(() -> this.refreshes.get() > 1
					|| locks.tickets("", true).values().stream().anyMatch((queue) -> queue.size() > 1));
		provider.open();
		assertThat(requests).extracting((request) -> request.join().body()).containsOnly("new");
		assertThat(this.refreshes).hasValue(1);
	}

	@ParameterizedTest
	@ValueSource(strings = { "bean", "hidden" })
	void refreshedTokensAreSharedImmediatelyAndNotSavedAgainWhenTheRequestEnds(String manager) {
		logIn(1);
		Gate work = closeGate("work");
		CompletableFuture<?> slow = send(0, "/token/" + manager + "?gate=work");
		work.awaitArrival();
		assertNewToken();
		assertThat(send(1, "/remove").join().statusCode()).isEqualTo(200);
		work.open();
		slow.join();
		assertAuthorizationRequired();
	}

	/** Runs first, because the warning is rate-limited. */
	@Test
	@Order(1)
	void rejectedDuplicateRefreshDoesNotRemoveTheNewTokens(CapturedOutput log) {
		logIn(1);
		Gate success = closeGate("refresh1");
		Gate rejection = closeGate("refresh2");
		CompletableFuture<?> winner = send(0, "/token/hidden");
		success.awaitArrival();
		CompletableFuture<?> loser = send(1, "/token/hidden");
		rejection.awaitArrival();
		success.open();
		winner.join();
		rejection.open();
		loser.join();
		assertThat(log).contains("refreshed without a cluster lock");
		assertNewToken();
	}

	@Test
	void revokedTokenIsRemoved() {
		logIn(1);
		this.refreshes.set(1);
		assertThat(send(0, "/token/bean").join().statusCode()).isEqualTo(500);
		assertAuthorizationRequired();
	}

	@Test
	void refreshedTokensAreKeptIfTheSessionIdChangesDuringTheRefresh() {
		logIn(1);
		Gate provider = closeGate("refresh1");
		CompletableFuture<?> request = send(0, "/token/bean");
		provider.awaitArrival();
		navigate("/rename");
		provider.open();
		request.join();
		assertNewToken();
	}

	@Test
	void refreshDoesNotRestoreAConcurrentlyRemovedAuthorizedClient() {
		logIn(1);
		Gate provider = closeGate("refresh1");
		CompletableFuture<?> request = send(0, "/token/bean");
		provider.awaitArrival();
		assertThat(send(1, "/remove").join().statusCode()).isEqualTo(200);
		provider.open();
		request.join();
		assertAuthorizationRequired();
	}

	void assertNewToken() {
		assertThat(send(1, "/token/bean").join().body()).isEqualTo("new");
	}

	private void assertAuthorizationRequired() {
		assertThat(send(1, "/token/bean").join().headers().firstValue("Location").orElse("")).contains("/authorize");
	}

	/**
	 * Logs in with an authorization code that states the lifetime of the access token.
	 */
	void logIn(int lifetimeSeconds) {
		this.cookie = "none=none";
		this.refreshes.set(0);
		String state = IdentityProvider.parameter(navigate("/oauth2/authorization/github"), "state");
		assertThat(navigate("/login/oauth2/code/github?code=" + lifetimeSeconds + "&state=" + state))
			.doesNotContain("error");
	}

	String navigate(String path) {
		HttpResponse<String> response = send(0, path).join();
		this.cookie = response.headers().firstValue("Set-Cookie").orElseThrow().split(";", 2)[0];
		return response.headers().firstValue("Location").orElse("");
	}

	CompletableFuture<HttpResponse<String>> send(int instance, String path) {
		String port = this.instances.get(instance).getEnvironment().getProperty("local.server.port");
		return this.http.sendAsync(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
			.header("Cookie", this.cookie)
			.timeout(TIMEOUT)
			.build(), HttpResponse.BodyHandlers.ofString());
	}

	private void issueTokens(HttpExchange exchange) throws IOException {
		String code = IdentityProvider
			.parameter("?" + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8), "code");
		int refresh = (code != null) ? 0 : this.refreshes.incrementAndGet();
		pass("refresh" + refresh).join();
		if (refresh > 1) {
			respond(exchange, 400, "{\"error\":\"invalid_grant\"}");
		}
		else {
			respond(exchange, 200,
					"{\"access_token\":\"%s\",\"refresh_token\":\"%s\",\"token_type\":\"Bearer\",\"expires_in\":%s}"
						.formatted((refresh == 0) ? "old" : "new", refresh, (refresh == 0) ? code : "3600"));
		}
	}

	private static void respond(HttpExchange exchange, int status, String body) throws IOException {
		exchange.getResponseHeaders().add("Content-Type", "application/json");
		exchange.sendResponseHeaders(status, 0);
		exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
		exchange.close();
	}

	static OAuth2AuthorizeRequest authorizeRequest(Authentication user) {
		return OAuth2AuthorizeRequest.withClientRegistrationId("github").principal(user).build();
	}

	static Gate closeGate(String name) {
		return gates.computeIfAbsent(name, (key) -> new Gate(new AtomicBoolean(), new CompletableFuture<>()));
	}

	static CompletableFuture<Boolean> pass(String name) {
		Gate gate = gates.get(name);
		if (gate == null) {
			return CompletableFuture.completedFuture(true);
		}
		gate.reached().set(true);
		return gate.opened();
	}

	record Gate(AtomicBoolean reached, CompletableFuture<Boolean> opened) {

		void awaitArrival() {
			await().atMost(TIMEOUT).untilTrue(this.reached);
		}

		void open() {
			this.opened.complete(true);
		}

	}

}
