package io.submarine.docs.readme;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Principal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.testing.FreePorts;
import io.submarine.docs.readme.Notebook.Note;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.test.json.JsonComparator;
import org.springframework.test.json.JsonCompareMode;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Starts three servers with the README's configuration, runs its examples of shared data
 * and events, and compares its excerpts with the real responses of the Raft leader.
 * {@code BillingExampleTests} runs the job and the locked method.
 */
class ReadmeTests {

	private static final List<ConfigurableApplicationContext> servers = new ArrayList<>();

	@TempDir
	static Path directory;

	/**
	 * The servers share one machine here, so each server needs a separate port and data
	 * directory, and has to be told which of the listed addresses it has.
	 */
	@BeforeAll
	static void startServers() throws IOException {
		List<String> addresses = FreePorts.next(3).stream().map((port) -> "127.0.0.1:" + port).toList();
		String serverList = block("yaml", "10.0.0.1").replace("10.0.0.1, 10.0.0.2, 10.0.0.3",
				String.join(", ", addresses));
		Path configuration = Files.writeString(directory.resolve("readme.yml"),
				serverList + block("yaml", "management."));
		String secret = UUID.randomUUID().toString();
		for (String address : addresses) {
			servers.add(SpringApplication.run(Application.class, "--spring.config.import=" + configuration.toUri(),
					"--CLUSTER_SECRET=" + secret, "--server.port=0", "--submarine.cluster.self=" + address,
					"--submarine.cluster.data-dir=" + directory.resolve("server-" + servers.size())));
		}
		await().until(() -> servers.stream().allMatch((server) -> cluster(server).status() == ClusterStatus.AVAILABLE));
	}

	@AfterAll
	static void stopServers() {
		servers.forEach(ConfigurableApplicationContext::close);
	}

	@Test
	void instancesShareEntriesAndReceiveTheNoteEvent() {
		List<Notebook> notebooks = servers.stream().map((server) -> server.getBean(Notebook.class)).toList();
		assertThat(notebooks.stream().map(Notebook::visit)).containsExactly(1L, 2L, 3L);
		assertThat(notebooks).extracting(Notebook::cache).containsOnly(Map.of("7", new Note("Shopping", "milk")));

		notebooks.get(0).delete("7");
		assertThat(cluster(servers.get(1)).metadata().get("notes/7", Note.class)).isEmpty();
		await().until(() -> notebooks.stream().allMatch((notebook) -> notebook.cache().isEmpty()));
	}

	@Test
	void healthResponseContainsTheExcerpt() {
		await().untilAsserted(() -> {
			ConfigurableApplicationContext leader = leader();
			String excerpt = block("json", "submarineCluster").replace("10.0.0.1:6060", cluster(leader).view().self());
			JsonComparator.of(JsonCompareMode.LENIENT).assertIsMatch(excerpt, get(leader, "/actuator/health"));
		});
	}

	@Test
	void prometheusResponseContainsTheExcerpt() throws IOException {
		String first = servers.stream().map((server) -> cluster(server).view().self()).sorted().toList().get(0);
		List<String> excerpt = block("text", "submarine_cluster_").replace("10.0.0.1:6060", first).lines().toList();
		await().untilAsserted(() -> assertThat(get(leader(), "/actuator/prometheus").lines()).containsAll(excerpt));
	}

	/**
	 * Returns the README's only code block that has the language and contains the text.
	 */
	private static String block(String language, String text) throws IOException {
		List<String> blocks = Pattern.compile("(?s)```" + language + "\n(.*?)```")
			.matcher(Files.readString(Path.of("../../README.md")))
			.results()
			.map((found) -> found.group(1))
			.filter((block) -> block.contains(text))
			.toList();
		assertThat(blocks).as("%s blocks that contain '%s'", language, text).hasSize(1);
		return blocks.get(0);
	}

	private static ConfigurableApplicationContext leader() {
		return servers.stream()
			.filter((server) -> cluster(server).view().role() == RaftRole.LEADER)
			.findFirst()
			.orElseThrow(() -> new AssertionError("No server is the Raft leader"));
	}

	private static Cluster cluster(ConfigurableApplicationContext server) {
		return server.getBean(Cluster.class);
	}

	private static String get(ConfigurableApplicationContext server, String path) {
		String port = server.getEnvironment().getRequiredProperty("local.server.port");
		return RestClient.create()
			.get()
			.uri("http://127.0.0.1:" + port + path)
			.exchange((request, response) -> response.bodyTo(String.class));
	}

	private static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofSeconds(60));
	}

	@EnableAutoConfiguration
	@Import(Notebook.class)
	static class Application {

		/** Logs every request in, because the README shows health details only then. */
		@Bean
		Filter operator() {
			return (request, response, chain) -> chain
				.doFilter(new HttpServletRequestWrapper((HttpServletRequest) request) {

					@Override
					public Principal getUserPrincipal() {
						return () -> "operator";
					}

				}, response);
		}

	}

}
