package io.submarine.cluster.ecosystem;

import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;

import jakarta.servlet.SessionCookieConfig;
import jakarta.servlet.http.HttpSession;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.web.servlet.ServletContextInitializer;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.session.SessionRepository;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

import static org.assertj.core.api.Assertions.assertThat;

/** Expects the same results with the sessions of Tomcat and with those in the cluster. */
class ServletSettingsTests {

	private final HttpClient browser = HttpClient.newBuilder().cookieHandler(new CookieManager()).build();

	@ParameterizedTest(name = "sessions in the cluster: {0}")
	@ValueSource(booleans = { false, true })
	void settingsOfTheServletApiApply(boolean inCluster, @TempDir Path directory) {
		try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
			.web(WebApplicationType.SERVLET)
			.properties("server.port=0", "server.address=127.0.0.1", "server.shutdown=immediate",
					"server.servlet.session.timeout=2h", "server.servlet.session.cookie.max-age=1h",
					"submarine.cluster.enabled=" + inCluster, "submarine.cluster.operation-timeout=30s",
					"submarine.cluster.data-dir=" + directory)
			.run()) {
			assertThat(context.getBeanNamesForType(SessionRepository.class)).hasSize(inCluster ? 1 : 0);
			HttpResponse<String> first = get(context, "/shop/describe");
			assertThat(first.body()).isEqualTo("new=true timeout=420");
			assertThat(first.headers().firstValue("Set-Cookie").orElseThrow()).startsWith("SHOP=")
				.contains("Max-Age=3600", "Path=/shop", "HttpOnly", "SameSite=Strict");
			for (int seconds : new int[] { 0, -1, 90 }) {
				assertThat(get(context, "/shop/timeout/" + seconds).statusCode()).isEqualTo(200);
				assertThat(get(context, "/shop/describe").body())
					.isEqualTo("new=false timeout=" + ((seconds > 0) ? seconds : "none"));
			}
		}
	}

	private HttpResponse<String> get(ApplicationContext context, String path) {
		URI uri = URI.create("http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port") + path);
		return this.browser.sendAsync(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString()).join();
	}

	@EnableAutoConfiguration
	@RestController
	static class Application {

		@Bean
		SecurityFilterChain security(HttpSecurity http) {
			return http.build();
		}

		@Bean
		ServletContextInitializer settings() {
			return (context) -> {
				context.setSessionTimeout(7);
				SessionCookieConfig cookie = context.getSessionCookieConfig();
				cookie.setName("SHOP");
				cookie.setPath("/shop");
				cookie.setAttribute("SameSite", "Strict");
			};
		}

		@GetMapping("/shop/describe")
		String describe(HttpSession session) {
			int seconds = session.getMaxInactiveInterval();
			return "new=" + session.isNew() + " timeout=" + ((seconds > 0) ? seconds : "none");
		}

		@GetMapping("/shop/timeout/{seconds}")
		void setTimeout(@PathVariable int seconds, HttpSession session) {
			session.setMaxInactiveInterval(seconds);
		}

	}

}
