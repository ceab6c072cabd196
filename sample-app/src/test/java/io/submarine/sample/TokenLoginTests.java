package io.submarine.sample;

import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;

import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.submarine.sample.SampleServer.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Tests the login with a token, which the sample requires by default. */
@ExtendWith(OutputCaptureExtension.class)
class TokenLoginTests {

	private static final String LOGIN = "sample.login=token";

	private static final String ADDRESS = "submarine.server.addr=127.0.0.1:" + FreePorts.next();

	private static SampleServer server;

	private static String token;

	@BeforeAll
	static void start(CapturedOutput log) {
		server = SampleServer.start(LOGIN, ADDRESS, "management.endpoint.clusterbackup.access=read-only");
		token = Pattern.compile(Pattern.quote("To log in, open " + server.uri("/?token=")) + "(\\w+)")
			.matcher(log.getAll())
			.results()
			.findFirst()
			.orElseThrow()
			.group(1);
		awaitReady(server);
	}

	@AfterAll
	static void stop() {
		server.close();
	}

	@ParameterizedTest
	@CsvSource({ "POST, /api/notes", "PUT, /api/notes/n", "POST, /api/notes/n/run/p", "POST, /api/interpreters",
			"PUT, /api/metadata/runs/n/p", "PUT, /api/metadata/notes/paragraphs/n/p", "POST, /api/transactions",
			"POST, /api/events/test", "POST, /actuator/cluster/submarine-server/snapshot", "GET, /ws", "GET, /",
			"GET, /actuator/clusterbackup/submarine-server", "GET, /api/notes", "GET, /api/notes/n",
			"GET, /api/metadata", "GET, /api/metadata/a", "GET, /api/metadata-watch", "GET, /api/events",
			"GET, /api/members", "GET, /api/cluster", "GET, /actuator", "GET, /actuator/info", "GET, /actuator/cluster",
			"GET, /actuator/prometheus", "GET, /css/base.css", "GET, /actuator/health/../../api/notes" })
	void everythingExceptHealthNeedsTheTokenOnLoopback(String method, String path) {
		byte[] body = "{}".getBytes(StandardCharsets.UTF_8);
		problem(server.send(method, path, body), 401);
		problem(server.send(method, path, body, "Authorization", "Bearer " + "0".repeat(48)), 401);
	}

	@Test
	void webSocketNeedsTheTokenAndReturnsItForAFailoverToAnotherHost() {
		assertThatExceptionOfType(CompletionException.class).isThrownBy(() -> NotebookClient.connect(server));
		try (NotebookClient browser = NotebookClient.logIn(server, token)) {
			assertThat(browser.ask("GET_CLUSTER", "{}").get("token").asString()).isEqualTo(token);
		}
	}

	@Test
	void tokenAllowsWritesAndReadsAndIsNotStored() {
		String bearer = "Bearer " + token;
		assertThat(server.put("/api/metadata/a", "1", "Authorization", bearer).statusCode()).isEqualTo(201);
		assertThat(server.get("/api/metadata/a", "Authorization", bearer).statusCode()).isEqualTo(200);
		await().until(() -> server.get("/api/metadata", "Authorization", bearer).body().contains("logins/"));
		assertThat(server.get("/api/metadata", "Authorization", bearer).body()).doesNotContain(token);
	}

	@ParameterizedTest
	@ValueSource(strings = { "+", "%20", "%0A", "%C2%A0" })
	void whiteSpaceAroundATokenIsIgnored(String space) {
		HttpResponse<String> login = server.get("/?token=" + space + token + space, "Accept", "text/html");
		assertThat(login.headers().firstValue("Location").orElseThrow()).endsWith("/");
		assertThat(login.headers().firstValue("Set-Cookie").orElseThrow()).contains("=" + token + ";");
	}

	@ParameterizedTest
	@ValueSource(strings = { "wrong", "", "+" })
	void wrongTokenIsRemovedFromTheAddressAndExplained(String wrong) {
		HttpResponse<String> refused = server.get("/cluster.html?a=b&token=" + wrong, "Accept", "text/html");
		assertThat(refused.headers().firstValue("Set-Cookie")).isEmpty();
		assertThat(refused.headers().firstValue("Location").orElseThrow()).endsWith("/cluster.html?a=b&login=invalid");
		HttpResponse<String> form = server.get("/cluster.html?a=b&login=invalid", "Accept", "text/html");
		assertThat(form.statusCode()).isEqualTo(401);
		assertThat(form.body()).contains("That token is not valid");
	}

	@Test
	void linkSetsACookieAndRemovesTheTokenFromTheAddress() {
		HttpResponse<String> form = server.get("/cluster.html", "Accept", "text/html");
		assertThat(form.statusCode()).isEqualTo(401);
		assertThat(form.body()).contains("name=\"token\"");
		HttpResponse<String> login = server.get("/cluster.html?token=" + token + "&a=b", "Accept", "text/html");
		assertThat(login.headers().firstValue("Location").orElseThrow()).endsWith("/cluster.html?a=b");
		String cookie = login.headers().firstValue("Set-Cookie").orElseThrow();
		assertThat(cookie).contains("HttpOnly", "SameSite=Lax");
		assertThat(server.get("/cluster.html", "Cookie", cookie.replaceFirst(";.*", "")).statusCode()).isEqualTo(200);
	}

	@Test
	void interpreterOpensOnlyHealthAndAcceptsTheTokenOfAnotherServer() {
		try (SampleServer open = SampleServer.start(LOGIN, ADDRESS, "spring.profiles.active=interpreter",
				"submarine.interpreter.group-id=one")) {
			awaitReady(open);
			for (String path : new String[] { "/api/notes", "/api/events", "/interpreter", "/actuator/cluster",
					"/actuator/prometheus", "/actuator/health/../../api/notes" }) {
				problem(open.get(path), 401);
			}
			await().until(() -> open.get("/api/notes", "Authorization", "Bearer " + token).statusCode() == 200);
		}
	}

	private static void awaitReady(SampleServer instance) {
		await().atMost(Duration.ofSeconds(60))
			.until(() -> instance.get("/actuator/health/readiness").statusCode() == 200);
	}

}
