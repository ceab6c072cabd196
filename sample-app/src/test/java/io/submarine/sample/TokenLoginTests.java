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
			"GET, /actuator/clusterbackup/submarine-server" })
	void everyRouteToRunningCodeNeedsTheToken(String method, String path) {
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
	void loopbackPortAcceptsWritesWithTheTokenAndReadsWithoutIt() {
		assertThat(server.put("/api/metadata/a", "1", "Authorization", "Bearer " + token).statusCode()).isEqualTo(201);
		assertThat(server.get("/api/metadata/a").statusCode()).isEqualTo(200);
		await().until(() -> server.get("/api/metadata").body().contains("logins/"));
		assertThat(server.get("/api/metadata").body()).doesNotContain(token);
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
	void instanceOnAllAddressesOpensOnlyHealthAndAcceptsTheTokenOfAnotherServer() {
		try (SampleServer open = SampleServer.start(LOGIN, ADDRESS, "server.address=0.0.0.0",
				"spring.profiles.active=interpreter", "submarine.interpreter.group-id=one")) {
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
