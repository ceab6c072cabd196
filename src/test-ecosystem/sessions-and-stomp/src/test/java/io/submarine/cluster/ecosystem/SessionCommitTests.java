package io.submarine.cluster.ecosystem;

import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;

import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the different ways in which an application can commit a response. */
class SessionCommitTests {

	private static ConfigurableApplicationContext context;

	@BeforeAll
	static void start(@TempDir Path directory) {
		context = new SpringApplicationBuilder(Application.class).web(WebApplicationType.SERVLET)
			.properties("server.port=0", "server.address=127.0.0.1", "server.shutdown=immediate",
					"submarine.cluster.operation-timeout=30s", "submarine.cluster.data-dir=" + directory)
			.run();
	}

	@AfterAll
	static void stop() {
		context.close();
	}

	@ParameterizedTest
	@CsvSource({ "empty,200", "print,200", "multibyte,200", "multibyte-length,200", "large,200", "redirect,302",
			"redirect-status,303", "redirect-body,302", "error,409" })
	void sessionIsSavedBeforeTheResponseIsSent(String kind, int status) {
		HttpClient browser = HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
		assertThat(get(browser, "/set/" + kind).statusCode()).isEqualTo(status);
		assertThat(get(browser, "/get").body()).isEqualTo("saved");
	}

	private static HttpResponse<String> get(HttpClient browser, String path) {
		URI uri = URI.create("http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port") + path);
		return browser.sendAsync(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString()).join();
	}

	@EnableAutoConfiguration
	@RestController
	static class Application {

		@Bean
		SecurityFilterChain security(HttpSecurity http) {
			return http.build();
		}

		@GetMapping("/get")
		String get(HttpSession session) {
			return String.valueOf(session.getAttribute("value"));
		}

		@GetMapping("/set/empty")
		String empty(HttpSession session) {
			session.setAttribute("value", "saved");
			return "";
		}

		@GetMapping("/set/{kind}")
		void set(@PathVariable String kind, HttpSession session, HttpServletResponse response) throws IOException {
			session.setAttribute("value", "saved");
			response.setCharacterEncoding("UTF-8");
			switch (kind) {
				case "print" -> {
					response.setContentLength(0);
					response.getOutputStream().print("");
				}
				case "multibyte" -> response.getWriter().write("€".repeat(5000));
				case "multibyte-length" -> {
					response.setContentLength(3);
					response.getWriter().write("€");
				}
				case "large" -> response.getOutputStream().write(new byte[50_000]);
				case "redirect" -> response.sendRedirect("/get");
				case "redirect-status" -> response.sendRedirect("/get", 303);
				case "redirect-body" -> response.sendRedirect("/get", false);
				default -> response.sendError(409);
			}
		}

	}

}
