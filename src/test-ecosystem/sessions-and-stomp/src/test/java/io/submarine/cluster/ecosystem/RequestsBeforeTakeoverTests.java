package io.submarine.cluster.ecosystem;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

import javax.sql.DataSource;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.lock.ClusterLocked;
import io.submarine.cluster.testing.FreePorts;
import jakarta.servlet.http.HttpSession;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Mono;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.server.SecurityWebFilterChain;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.WebSession;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Sends requests to an application that has started after the crash of the only server.
 * The lease of that server lasts until the test lets it expire.
 */
class RequestsBeforeTakeoverTests {

	private static final List<String> CLUSTER_PATHS = List.of("/entry", "/locked", "/session");

	private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private final DataSource database = new DriverManagerDataSource(
			"jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1".formatted(UUID.randomUUID()));

	@TempDir
	Path directory;

	@ParameterizedTest
	@EnumSource(names = { "SERVLET", "REACTIVE" })
	void onlyRequestsThatNeedTheClusterReceiveStatus503(WebApplicationType type) throws Exception {
		start(WebApplicationType.NONE).close();
		JdbcTemplate admin = new JdbcTemplate(this.database);
		admin.update("UPDATE submarine_cluster SET released_at = NULL, idle_ms = 5000, lease_ms = 3600000");
		try (ConfigurableApplicationContext context = start(type)) {
			assertThat(get(context, "/plain").statusCode()).isEqualTo(200);
			for (String path : CLUSTER_PATHS) {
				HttpResponse<String> response = get(context, path);
				assertThat(response.statusCode()).as(path).isEqualTo(503);
				assertThat(response.headers().firstValue("Retry-After")).as(path).contains("1");
			}

			admin.update("UPDATE submarine_cluster SET idle_ms = lease_ms + lock_ms, version = 0");
			await().atMost(Duration.ofMinutes(1))
				.until(() -> context.getBean(Cluster.class).status() == ClusterStatus.AVAILABLE);
			for (String path : CLUSTER_PATHS) {
				assertThat(get(context, path).statusCode()).as(path).isEqualTo(200);
			}
		}
	}

	/**
	 * Gives up long before the operation timeout, so a call that waits fails the test.
	 */
	private HttpResponse<String> get(ConfigurableApplicationContext context, String path)
			throws IOException, InterruptedException {
		URI uri = URI.create("http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port") + path);
		return this.client.send(HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(30)).build(),
				HttpResponse.BodyHandlers.ofString());
	}

	private ConfigurableApplicationContext start(WebApplicationType type) {
		Class<?> source = (type == WebApplicationType.NONE) ? Endpoints.class
				: (type == WebApplicationType.SERVLET) ? Servlet.class : Reactive.class;
		return new SpringApplicationBuilder(source).web(type)
			.initializers(
					(GenericApplicationContext context) -> context.registerBean(DataSource.class, () -> this.database))
			.properties("server.port=0", "server.address=127.0.0.1", "server.shutdown=immediate",
					"submarine.server.addr=database:shop", "submarine.cluster.self=127.0.0.1:" + FreePorts.next(),
					"submarine.cluster.operation-timeout=5m",
					"submarine.cluster.data-dir=" + this.directory.resolve(type.name()))
			.run();
	}

	@RestController
	@EnableAutoConfiguration
	static class Endpoints {

		@GetMapping("/plain")
		String plain() {
			return "plain";
		}

	}

	static class Servlet extends Endpoints {

		@Autowired
		private Cluster cluster;

		@Bean
		SecurityFilterChain security(HttpSecurity http) {
			return http.build();
		}

		@GetMapping("/entry")
		String entry() {
			return this.cluster.metadata().get("entry", String.class).orElse("none");
		}

		@GetMapping("/locked")
		@ClusterLocked(name = "locked")
		String locked() {
			return "locked";
		}

		@GetMapping("/session")
		String session(HttpSession session) {
			session.setAttribute("cart", 1);
			return "saved";
		}

	}

	static class Reactive extends Endpoints {

		@Autowired
		private Cluster cluster;

		@Bean
		SecurityWebFilterChain security(ServerHttpSecurity http) {
			return http.build();
		}

		@GetMapping("/entry")
		Mono<String> entry() {
			return Mono.fromFuture(this.cluster.metadata().async().get("entry", String.class))
				.map((value) -> value.orElse("none"));
		}

		@GetMapping("/locked")
		@ClusterLocked(name = "locked")
		Mono<String> locked() {
			return Mono.just("locked");
		}

		@GetMapping("/session")
		String session(WebSession session) {
			session.getAttributes().put("cart", 1);
			return "saved";
		}

	}

}
