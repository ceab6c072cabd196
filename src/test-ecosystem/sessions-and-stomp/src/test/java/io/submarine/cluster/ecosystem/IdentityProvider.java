package io.submarine.cluster.ecosystem;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.web.util.UriComponentsBuilder;

/** A minimal OpenID Connect provider, whose authorization code is {@code user.nonce}. */
final class IdentityProvider implements AutoCloseable {

	static final String SECRET = "secret-of-the-client";

	private final RSAKey key = new RSAKeyGenerator(2048).generate();

	private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

	IdentityProvider() throws Exception {
		this.server.createContext("/keys", (exchange) -> respond(exchange, new JWKSet(this.key).toJSONObject()));
		this.server.createContext("/user", (exchange) -> respond(exchange,
				Map.of("sub", exchange.getRequestHeaders().getFirst("Authorization").replace("Bearer token-of-", ""))));
		this.server.createContext("/token", this::issueToken);
		this.server.start();
	}

	List<String> properties() {
		String provider = "spring.security.oauth2.client.provider.test.";
		List<String> properties = new ArrayList<>(List.of(provider + "authorization-uri=" + url() + "/authorize",
				provider + "token-uri=" + url() + "/token", provider + "jwk-set-uri=" + url() + "/keys",
				provider + "user-info-uri=" + url() + "/user", provider + "user-name-attribute=sub"));
		for (String scope : List.of("openid", "profile", "machine")) {
			Stream
				.of("provider=test", "client-id=shop", "client-secret=" + SECRET, "scope=" + scope,
						"redirect-uri={baseUrl}/login/oauth2/code/{registrationId}",
						"authorization-grant-type="
								+ (scope.equals("machine") ? "client_credentials" : "authorization_code"))
				.forEach((property) -> properties
					.add("spring.security.oauth2.client.registration." + scope + "." + property));
		}
		return properties;
	}

	private String url() {
		return "http://127.0.0.1:" + this.server.getAddress().getPort();
	}

	static String parameter(String url, String name) {
		return UriComponentsBuilder.fromUriString(url).build().getQueryParams().getFirst(name);
	}

	private void issueToken(HttpExchange exchange) throws IOException {
		String form = "?" + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
		String[] code = Objects.toString(parameter(form, "code"), "machine.none").split("\\.", 2);
		Instant now = Instant.now();
		SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.RS256),
				new JWTClaimsSet.Builder().issuer(url())
					.subject(code[0])
					.audience("shop")
					.claim("nonce", code[1])
					.issueTime(Date.from(now))
					.expirationTime(Date.from(now.plusSeconds(3600)))
					.build());
		try {
			token.sign(new RSASSASigner(this.key));
		}
		catch (JOSEException ex) {
			throw new IOException(ex);
		}
		respond(exchange, Map.of("access_token", "token-of-" + code[0], "token_type", "Bearer", "expires_in", 3600,
				"refresh_token", "refresh", "id_token", token.serialize()));
	}

	private static void respond(HttpExchange exchange, Object json) throws IOException {
		exchange.getResponseHeaders().add("Content-Type", "application/json");
		exchange.sendResponseHeaders(200, 0);
		exchange.getResponseBody().write(JsonMapper.shared().writeValueAsBytes(json));
		exchange.close();
	}

	@Override
	public void close() {
		this.server.stop(0);
	}

}
