package io.submarine.sample;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.util.StringUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Tests the roles and their permissions in the {@code secured} profile. */
class SampleAuthorizationTests {

	private static final String PROFILES = "spring.profiles.active=server,secured";

	private static SampleServer server;

	@BeforeAll
	static void start() {
		server = SampleServer.start(PROFILES, "sample.access.passwords.reader={noop}r-secret",
				"sample.access.passwords.writer={noop}w-secret", "sample.access.passwords.operator={noop}o-secret",
				"management.endpoint.cluster.access=unrestricted",
				"management.endpoint.clusterbackup.access=read-only");
	}

	@AfterAll
	static void stop() {
		server.close();
	}

	private static HttpResponse<String> send(String method, String path, String user, String... headers) {
		String password = user.charAt(0) + "-secret";
		String proof = Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
		return server.send(method, path, "{}".getBytes(StandardCharsets.UTF_8), StringUtils.concatenateStringArrays(
				new String[] { "Authorization", "Basic " + proof, "Content-Type", "application/json" }, headers));
	}

	@ParameterizedTest
	@CsvSource({ "GET, /api/metadata, 200, 200, 200", "PUT, /api/metadata/secured/a, 403, 201, 200",
			"GET, /actuator/cluster, 200, 200, 200", "GET, /actuator/prometheus, 200, 200, 200",
			"GET, /actuator/clusterbackup/submarine-server, 403, 403, 200",
			"POST, /actuator/cluster/submarine-server/snapshot, 403, 403, 200", "GET, /ws, 403, 400, 400" })
	void readerWriterAndOperatorCanAccessOnlyTheirPermittedEndpoints(String method, String path, int reader, int writer,
			int operator) {
		assertThat(send(method, path, "reader").statusCode()).isEqualTo(reader);
		assertThat(send(method, path, "writer").statusCode()).isEqualTo(writer);
		assertThat(send(method, path, "operator").statusCode()).isEqualTo(operator);
	}

	@Test
	void unauthenticatedUserCanAccessOnlyTheHealthEndpoint() {
		assertThat(server.get("/actuator/health/liveness").statusCode()).isEqualTo(200);
		assertThat(server.get("/api/metadata").statusCode()).isEqualTo(401);
		assertThat(server.get("/actuator/cluster").statusCode()).isEqualTo(401);
		assertThat(server.put("/api/metadata/secured/b", "1").statusCode()).isEqualTo(401);
		assertThat(send("GET", "/api/metadata", "rascal").statusCode()).isEqualTo(401);
	}

	/**
	 * A browser attaches cached credentials regardless of which site's page sends the
	 * request.
	 */
	@Test
	void crossOriginWriteIsRejectedEvenWithValidCredentials() {
		String path = "/api/metadata/secured/c";
		assertThat(send("PUT", path, "writer", "Origin", "https://example.com").statusCode()).isEqualTo(403);
		assertThat(send("PUT", path, "writer", "Origin", "http://" + server.uri("").getAuthority()).statusCode())
			.isEqualTo(201);
	}

	/**
	 * The host name does not need to be checked, because a browser does not send cached
	 * credentials to a different host name.
	 */
	@Test
	void anyHostHeaderIsAcceptedButTheApiStillRequiresAuthentication() throws IOException {
		assertThat(CrossOriginProtectionTests.answer(server, "GET /actuator/health/liveness", "notes.example"))
			.startsWith("HTTP/1.1 200");
		assertThat(CrossOriginProtectionTests.answer(server, "GET /api/notes", "notes.example"))
			.startsWith("HTTP/1.1 401");
	}

	@Test
	void startupFailsIfNoPasswordIsConfigured() {
		assertThatThrownBy(() -> SampleServer.start(PROFILES).close()).rootCause()
			.hasMessageContaining("sample.access.passwords.writer");
	}

}
