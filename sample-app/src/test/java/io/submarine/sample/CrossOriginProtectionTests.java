package io.submarine.sample;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.submarine.sample.SampleServer.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests the protection against requests from another site's page in a browser that can
 * reach the sample application.
 */
@ExtendWith(SharedSampleServer.class)
class CrossOriginProtectionTests {

	private final SampleServer server;

	CrossOriginProtectionTests(SampleServer server) {
		this.server = server;
	}

	@ParameterizedTest
	@ValueSource(strings = { "https://example.com", "http://127.0.0.1:1", "http://localhost", "null" })
	void crossOriginWritesAndEventStreamsAreRejectedWith403(String origin) {
		assertThat(
				problem(this.server.put("/api/metadata/foreign", "1", "Origin", origin), 403).get("detail").asString())
			.contains("'" + origin + "'", "--sample.allowed-origins");
		assertThat(this.server.get("/api/metadata/foreign").statusCode()).isEqualTo(404);
		problem(this.server.get("/api/events", "Origin", origin), 403);
		problem(this.server.get("/api/metadata-watch", "Origin", origin), 403);
	}

	/**
	 * In a DNS rebinding attack, the attacker points a host name at this machine after
	 * the page has loaded.
	 */
	@ParameterizedTest
	@ValueSource(strings = { "GET /api/notes", "POST /api/notes", "GET /ws", "GET /", "GET /actuator/health" })
	void unknownHostHeaderIsRejectedToPreventDnsRebinding(String request) throws IOException {
		for (String name : new String[] { "evil.example", "127.0.0.1.evil.example", "localhost.evil.example" }) {
			assertThat(answer(request, name)).startsWith("HTTP/1.1 403")
				.contains("application/problem+json", "'" + name + "'", "http://127.0.0.1:",
						"--sample.allowed-origins");
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "127.0.0.1", "10.1.2.3", "[::1]", "localhost", "LocalHost" })
	void ipAddressOrLocalhostIsAcceptedAsHostHeader(String host) throws IOException {
		assertThat(answer("GET /api/notes", host)).startsWith("HTTP/1.1 200");
	}

	@Test
	void localMachineNameIsAcceptedAsHostHeader() throws IOException {
		assertThat(answer("GET /api/notes", InetAddress.getLocalHost().getHostName())).startsWith("HTTP/1.1 200");
	}

	/**
	 * All 127.x.x.x addresses belong to this machine, but by default the server listens
	 * on only one. The test therefore uses 127.0.0.2 in place of an external address.
	 */
	@Test
	@EnabledOnOs(value = OS.LINUX, disabledReason = "needs more than one loopback address")
	void unsecuredServerAcceptsOtherAddressesAndOriginsOnlyWhenConfigured() throws IOException {
		InetAddress other = InetAddress.getByAddress(new byte[] { 127, 0, 0, 2 });
		assertThatExceptionOfType(ConnectException.class)
			.isThrownBy(() -> new Socket(other, this.server.uri("/").getPort()).close());
		try (SampleServer open = SampleServer.start("server.address=0.0.0.0",
				"sample.allowed-origins=https://notes.example")) {
			new Socket(other, open.uri("/").getPort()).close();
			problem(open.post("/api/notes", "{}", "Origin", "https://example.com"), 403);
			assertThat(open.get("/api/cluster", "Origin", "https://notes.example").statusCode()).isEqualTo(200);
			assertThat(answer(open, "GET /api/cluster", "notes.example")).startsWith("HTTP/1.1 200");
		}
	}

	private String answer(String request, String host) throws IOException {
		return answer(this.server, request, host);
	}

	/**
	 * Sends a request with the given host name in the Host and Origin headers, and
	 * returns the raw HTTP response.
	 */
	static String answer(SampleServer server, String request, String host) throws IOException {
		int port = server.uri("/").getPort();
		try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
			socket.getOutputStream()
				.write("%s HTTP/1.1\r\nHost: %s:%s\r\nOrigin: http://%2$s:%3$s\r\nConnection: close\r\n\r\n"
					.formatted(request, host, port)
					.getBytes(StandardCharsets.US_ASCII));
			return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
		}
	}

}
