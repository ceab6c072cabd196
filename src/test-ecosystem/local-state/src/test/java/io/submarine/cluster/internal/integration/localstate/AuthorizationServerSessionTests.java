package io.submarine.cluster.internal.integration.localstate;

import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

import com.nimbusds.jose.util.JSONObjectUtils;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.security.config.Customizer.withDefaults;

/** Runs Spring Authorization Server with each session store. */
class AuthorizationServerSessionTests {

	private static final String CLIENT = "client_id=shop&redirect_uri=https://shop.example/code";

	private String url;

	@ParameterizedTest
	@EnumSource
	void eachSessionOfAUserCanLogOutWithItsOwnIdToken(SessionStorage storage, @TempDir Path directory)
			throws Exception {
		try (ConfigurableApplicationContext server = start(storage, directory)) {
			storage.assertIsUsedBy(server);
			this.url = "http://127.0.0.1:" + server.getEnvironment().getProperty("local.server.port");
			HttpClient laptop = logIn();
			HttpClient phone = logIn();
			String laptopToken = idToken(laptop);
			String phoneToken = idToken(phone);
			assertThat(post(laptop, "/connect/logout", "id_token_hint=" + laptopToken).statusCode()).isEqualTo(302);
			assertThat(post(phone, "/connect/logout", "id_token_hint=" + phoneToken).statusCode()).isEqualTo(302);
		}
	}

	private static ConfigurableApplicationContext start(SessionStorage storage, Path directory) {
		return new SpringApplicationBuilder(Provider.class).properties(storage.property)
			.properties("server.port=0", "server.address=127.0.0.1", "server.shutdown=immediate",
					"spring.application.name=provider", "submarine.server.addr=127.0.0.1:" + FreePorts.next(),
					"submarine.cluster.role=server", "submarine.cluster.data-dir=" + directory,
					"submarine.cluster.operation-timeout=30s", "spring.security.user.password=password")
			.properties(Stream
				.of("client-id=shop", "client-secret={noop}secret", "client-authentication-methods=client_secret_post",
						"authorization-grant-types=authorization_code", "redirect-uris=https://shop.example/code",
						"scopes=openid")
				.map("spring.security.oauth2.authorizationserver.client.shop.registration."::concat)
				.toArray(String[]::new))
			.run("--spring.security.oauth2.authorizationserver.client.shop.require-proof-key=false");
	}

	private HttpClient logIn() throws Exception {
		HttpClient browser = HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
		assertThat(post(browser, "/login", "username=user&password=password").headers().firstValue("Location"))
			.hasValueSatisfying((location) -> assertThat(location).endsWith("/"));
		return browser;
	}

	private String idToken(HttpClient browser) throws Exception {
		String redirect = post(browser, "/oauth2/authorize", CLIENT + "&response_type=code&scope=openid").headers()
			.firstValue("Location")
			.orElseThrow();
		HttpResponse<String> tokens = post(HttpClient.newHttpClient(), "/oauth2/token",
				CLIENT + "&client_secret=secret&grant_type=authorization_code&" + URI.create(redirect).getQuery());
		assertThat(tokens.statusCode()).isEqualTo(200);
		return JSONObjectUtils.getString(JSONObjectUtils.parse(tokens.body()), "id_token");
	}

	private HttpResponse<String> post(HttpClient client, String path, String form) throws Exception {
		return client.send(HttpRequest.newBuilder(URI.create(this.url + path))
			.timeout(Duration.ofSeconds(60))
			.header("Content-Type", "application/x-www-form-urlencoded")
			.POST(HttpRequest.BodyPublishers.ofString(form))
			.build(), HttpResponse.BodyHandlers.ofString());
	}

	@EnableAutoConfiguration
	static class Provider {

		@Bean
		SecurityFilterChain security(HttpSecurity http) {
			return http.oauth2AuthorizationServer((server) -> server.oidc(withDefaults()))
				.formLogin(withDefaults())
				.authorizeHttpRequests(
						(requests) -> requests.requestMatchers("/error").permitAll().anyRequest().authenticated())
				.csrf((csrf) -> csrf.ignoringRequestMatchers("/login"))
				.build();
		}

	}

}
