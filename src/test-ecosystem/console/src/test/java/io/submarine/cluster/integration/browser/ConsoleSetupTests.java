package io.submarine.cluster.integration.browser;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.internal.actuator.endpoint.ClusterEndpoint;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.member.ClusterMembers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.BDDMockito.willReturn;
import static org.mockito.Mockito.mock;

/**
 * Tests the console with application configurations that ConsoleTests does not cover.
 */
@EnabledIf(value = "io.submarine.cluster.integration.browser.Chromium#isThereOrMustBe",
		disabledReason = "needs chromium and chromedriver, of Debian's packages chromium and chromium-driver")
class ConsoleSetupTests {

	private static final RestClient http = RestClient.builder()
		.defaultStatusHandler((status) -> true, (request, response) -> {
		})
		.build();

	private static Chromium chromium;

	@TempDir
	Path directory;

	private ConsoleApplication application;

	private ConsoleWindow window;

	@RegisterExtension
	final AfterTestExecutionCallback screenshot = (context) -> this.window
		.takeScreenshot(context.getRequiredTestMethod().getName());

	@BeforeAll
	static void startBrowser() {
		chromium = new Chromium();
	}

	@AfterAll
	static void stopBrowser() {
		chromium.close();
	}

	@BeforeEach
	void openWindow() {
		this.window = new ConsoleWindow(chromium);
	}

	@AfterEach
	void stop() {
		try {
			this.window.close();
		}
		finally {
			this.application.close();
		}
	}

	/** Runs on Netty with Spring Boot's default security configuration. */
	@Test
	void consoleCanEditEntriesOnWebFluxWithACustomManagementPortAndPath() {
		this.application = new ConsoleApplication(this.directory, List.of(), ConsoleApplication.WRITABLE,
				ConsoleApplication.VALUES, "spring.main.web-application-type=reactive",
				"spring.autoconfigure.exclude=org.springframework.boot.tomcat.autoconfigure.reactive.TomcatReactiveWebServerAutoConfiguration,"
						+ "org.springframework.boot.tomcat.autoconfigure.actuate.web.server.TomcatReactiveManagementContextAutoConfiguration",
				"management.server.port=0", "management.server.address=127.0.0.1", "management.server.base-path=/ops",
				"management.endpoint.cluster.roles=OPERATOR", "spring.security.user.roles=OPERATOR",
				"management.endpoints.web.base-path=/", "management.endpoints.web.path-mapping.cluster=raft");
		String url = this.application.url("/ops/raft");
		assertOnlyBrowsersGetThePage(url);
		this.window.open(url);
		this.window.logIn("operator");
		this.application.cluster().metadata().put("a+b c", 1);
		this.window.click("nav", "Changes");
		this.window.click("[aria-label=Changes]", "a+b c");
		this.window.click(".entry", "Edit");
		saveAndAssertStored("a+b c");
		assertThat(post(url + "/submarine-server/snapshot", MediaType.APPLICATION_JSON)).isEqualTo(403);
		this.window.dropCookies();
		this.window.awaitText(".verdict", "Signed out");
	}

	@Test
	void consoleWritesWithACookieCsrfTokenAndHidesValuesWhenOnlyKeysAreExposed() {
		this.application = new ConsoleApplication(this.directory, List.of(ConsoleApplication.CookieToken.class),
				ConsoleApplication.WRITABLE, "management.endpoint.cluster.show-entries=keys",
				"management.endpoint.cluster.cache.time-to-live=1h", "management.server.port=0",
				"management.server.address=127.0.0.1");
		String url = this.application.url("/actuator/cluster");
		assertOnlyBrowsersGetThePage(url);
		this.application.cluster().metadata().put("secret", "not to be seen");
		this.window.open(url + "#view=entries&key=secret");
		this.window.awaitText(".entry", "Values are hidden");
		this.window.click(".entry", "Replace");
		saveAndAssertStored("secret");
		assertThat(post(url + "/submarine-server/snapshot", MediaType.APPLICATION_JSON)).isEqualTo(403);
	}

	@Test
	void formPostsAreRejectedAndTheConsoleIsReadOnlyInACrossOriginFrame() throws IOException {
		this.application = new ConsoleApplication(this.directory, List.of(ConsoleApplication.Open.class),
				ConsoleApplication.WRITABLE);
		String url = this.application.url("/actuator/cluster");
		// A page can send these content types to another site without a CORS preflight
		// request.
		assertThat(List.of(MediaType.TEXT_PLAIN, MediaType.APPLICATION_FORM_URLENCODED))
			.allSatisfy((type) -> assertThat(post(url + "/submarine-server/drain", type)).isEqualTo(415));
		this.window.open(url);
		this.window.click(".view", "Snapshot");
		this.window.click("dialog", "Write snapshot");
		this.window.awaitText(".result", "snapshot is stored");
		HttpServer site = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
		site.createContext("/", (exchange) -> answer(exchange, 200, "text/html",
				"<iframe width=1000 height=700 src='%s'></iframe>".formatted(url).getBytes(StandardCharsets.UTF_8)));
		site.start();
		try {
			this.window.open("http://127.0.0.1:" + site.getAddress().getPort());
			this.window.enterFrame();
			this.window.awaitText("header", "View only");
			this.window.awaitText("[aria-label=Servers]", "Raft leader");
			assertThat(this.window.count(".view button")).isZero();
		}
		finally {
			site.stop(0);
		}
	}

	@Test
	void readOnlyConsoleBehindAProxyPaginatesMembersAndReportsAProxyOutage() throws IOException {
		this.application = new ConsoleApplication(this.directory,
				List.of(ConsoleApplication.Open.class, ThousandMembers.class));
		HttpServer proxy = proxy("/tools/state", this.application.url("/actuator/cluster"));
		try {
			this.window.open("http://127.0.0.1:%s/tools/state/".formatted(proxy.getAddress().getPort()));
			this.window.awaitText("header", "View only");
			this.window.awaitText("[aria-label=Members]", "1,000", "1 suspect");
			assertThat(this.window.count(".view button")).isZero();
			this.window.takeScreenshot("client");
			this.window.click("nav", "Changes");
			this.window.awaitText("[aria-label=Changes]", "Send the request to a server");
			this.window.click("nav", "Entries");
			this.window.awaitText(".view", "management.endpoint.cluster.show-entries=keys");
			this.window.takeScreenshot("no-entries");
			this.window.click("nav", "Members");
			this.window.click(".view", "Next");
			this.window.awaitText(".view", "web-1100", "Page 2");
			assertThat(this.window.count("tbody tr")).isEqualTo(100);
			this.window.type("[type=search]", "suspect");
			this.window.awaitText("tbody", "web-1777");
			assertThat(this.window.count("tbody tr")).isEqualTo(1);
		}
		finally {
			proxy.stop(0);
		}
		this.window.awaitText(".verdict", "No response", "The information below was last updated at");
		this.window.awaitText("tbody", "web-1777");
	}

	@Test
	void databaseModeShowsTheLogAndADrainedInstanceAndEditsEntries() {
		List<Class<?>> configurations = List.of(ConsoleApplication.Open.class, Database.class);
		String address = "submarine.server.addr=database:shop";
		this.application = new ConsoleApplication(this.directory, configurations, address, ConsoleApplication.WRITABLE,
				ConsoleApplication.VALUES);
		try (ConsoleApplication other = new ConsoleApplication(this.directory.resolve("other"), configurations,
				address)) {
			other.cluster().metadata().put("limit", 1);
			this.window.open(this.application.url("/actuator/cluster"));
			this.window.awaitText(".verdict", "can write to the database");
			String row = "[aria-label=Servers] [data-key='%s']".formatted(other.cluster().view().self());
			this.window.awaitText(row, URI.create(other.url("")).getAuthority());
			this.window.awaitText("[aria-label=Servers]", "Housekeeper");
			assertThat(this.window.find("cluster-console").getText()).doesNotContain("Raft", "Draining");
			other.cluster().drain(Duration.ofSeconds(5));
			this.window.awaitText(row, "Draining");
			this.window.takeScreenshot("database-mode");
			this.window.click("nav", "Database");
			this.window.awaitText("[aria-label=Database]", "Working", "Log size");
			this.window.click("nav", "Changes");
			this.window.click("[aria-label=Changes]", "limit");
			this.window.click(".entry", "Edit");
			saveAndAssertStored("limit");
		}
	}

	@Test
	void consoleShowsNoDataWithoutARequiredLogin() {
		this.application = new ConsoleApplication(this.directory, List.of(ConsoleApplication.Open.class),
				"management.endpoint.cluster.require-login=true");
		this.window.open(this.application.url("/actuator/cluster"));
		this.window.awaitText(".verdict", "Access denied", "The request has no login");
	}

	@Test
	void consoleShowsNoDataToAUserWithoutAConfiguredRole() {
		this.application = new ConsoleApplication(this.directory, List.of(ConsoleApplication.Login.class),
				"management.endpoint.cluster.roles=operator");
		this.window.open(this.application.url("/actuator/cluster"));
		this.window.logIn("reader", "Access denied", "The user has none of the roles");
	}

	private void saveAndAssertStored(String key) {
		this.window.type("dialog textarea", "42");
		this.window.click("dialog", "Save");
		this.window.awaitText(".result", "was stored as version 2");
		assertThat(this.application.cluster().metadata().get(key, Integer.class)).contains(42);
	}

	private static void assertOnlyBrowsersGetThePage(String url) {
		assertThat(get(url, "text/html").getHeaders().getContentType()).hasToString("text/html;charset=UTF-8");
		for (String accept : List.of("*/*", "application/json", "application/json, text/plain, */*",
				"text/plain, application/json, application/*+json, */*", "application/json, text/html;q=0.9",
				"application/vnd.spring-boot.actuator.v3+json")) {
			assertThat(get(url, accept).getBody()).as(accept)
				.asString(StandardCharsets.UTF_8)
				.startsWith("{\"clusters\":{\"submarine-server\":");
		}
	}

	private static ResponseEntity<byte[]> get(String url, String accept) {
		return http.get()
			.uri(URI.create(url))
			.header(HttpHeaders.ACCEPT, accept)
			.headers(ConsoleSetupTests::authenticate)
			.retrieve()
			.toEntity(byte[].class);
	}

	private static int post(String url, MediaType type) {
		return http.post()
			.uri(url)
			.contentType(type)
			.headers(ConsoleSetupTests::authenticate)
			.body("{}")
			.exchange((request, response) -> response.getStatusCode().value());
	}

	private static void authenticate(HttpHeaders headers) {
		headers.setBasicAuth("operator", ConsoleApplication.PASSWORD);
	}

	/**
	 * Starts a proxy for the path, with or without a trailing slash. The proxy does not
	 * send any forwarding headers to the target.
	 */
	private static HttpServer proxy(String path, String target) throws IOException {
		HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
		proxy.createContext(path, (exchange) -> {
			String rest = exchange.getRequestURI().toString().substring(path.length()).replaceFirst("^/(?=\\?|$)", "");
			ResponseEntity<byte[]> response = get(target + rest,
					exchange.getRequestHeaders().getFirst(HttpHeaders.ACCEPT));
			answer(exchange, response.getStatusCode().value(), String.valueOf(response.getHeaders().getContentType()),
					response.getBody());
		});
		proxy.start();
		return proxy;
	}

	private static void answer(HttpExchange exchange, int status, String type, byte[] body) {
		try (exchange) {
			exchange.getResponseHeaders().set(HttpHeaders.CONTENT_TYPE, type);
			exchange.sendResponseHeaders(status, body.length);
			exchange.getResponseBody().write(body);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	static class Database {

		@Bean
		DataSource dataSource() {
			return new DriverManagerDataSource("jdbc:h2:mem:console;DB_CLOSE_DELAY=-1");
		}

	}

	/** Provides the endpoint of a client instance with 1,000 fake members. */
	static class ThousandMembers {

		@Bean
		ClusterEndpoint endpoint(Cluster real) {
			ClusterMembers directory = mock(ClusterMembers.class);
			willReturn(IntStream.range(1000, 2000)
				.mapToObj((i) -> new ClusterMember("web-" + i, ClusterMember.Kind.CLIENT, real.name(), "host", 8080,
						null, (i == 1777) ? ClusterMember.State.SUSPECT : ClusterMember.State.UP, i,
						Instant.parse("2026-01-02T03:04:05Z"), Map.of()))
				.toList()).given(directory).list();
			Cluster cluster = mock(Cluster.class, delegatesTo(real));
			willReturn(directory).given(cluster).members();
			return new ClusterEndpoint(List.of(ClusterParts.of(cluster, List.of())), ClusterEndpoint.ShowEntries.NONE,
					null);
		}

	}

}
