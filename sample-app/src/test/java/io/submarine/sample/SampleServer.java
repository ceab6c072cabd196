package io.submarine.sample;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.submarine.cluster.Cluster;
import io.submarine.sample.cluster.Clusters;
import io.submarine.sample.note.Notes;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs the sample application as a user would, on free ports and with a dedicated data
 * directory.
 */
public final class SampleServer implements AutoCloseable {

	private static final Duration LONGEST_ANSWER = Duration.ofSeconds(10);

	private final Path directory;

	private final ConfigurableApplicationContext context;

	private final HttpClient client = HttpClient.newHttpClient();

	private SampleServer(Path directory, ConfigurableApplicationContext context) {
		this.directory = directory;
		this.context = context;
	}

	/**
	 * Starts the sample. The login is disabled unless the properties set
	 * {@code sample.login}.
	 * @param properties more properties, as on the command line
	 * @return the running sample
	 */
	public static SampleServer start(String... properties) {
		return startWith(SampleApplication.class, properties);
	}

	/**
	 * Starts the sample with an additional component.
	 * @param extra a configuration or component
	 * @param properties more properties, as on the command line
	 * @return the running sample
	 */
	static SampleServer startWith(Class<?> extra, String... properties) {
		try {
			Path directory = Files.createTempDirectory("sample-test-");
			List<String> arguments = new ArrayList<>();
			arguments.add("--server.port=0");
			arguments.add("--submarine.cluster.data-dir=" + directory);
			if (Stream.of(properties).noneMatch((property) -> property.startsWith("sample.login="))) {
				arguments.add("--sample.login=none");
			}
			for (String property : properties) {
				arguments.add("--" + property);
			}
			try {
				return new SampleServer(directory, new SpringApplicationBuilder(SampleApplication.class, extra)
					.run(arguments.toArray(String[]::new)));
			}
			catch (RuntimeException ex) {
				FileSystemUtils.deleteRecursively(directory);
				throw ex;
			}
		}
		catch (IOException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/**
	 * Starts the servers of a new cluster concurrently. Each server starts as soon as the
	 * previous server has opened its cluster port, because startup blocks for several
	 * seconds while there is no quorum.
	 */
	static List<SampleServer> startTogether(Class<?> extra, List<Integer> ports, String... properties) {
		List<CompletableFuture<SampleServer>> starts = new ArrayList<>();
		for (int port : ports) {
			String[] own = Stream.concat(Stream.of(properties), Stream.of("submarine.cluster.self=127.0.0.1:" + port))
				.toArray(String[]::new);
			CompletableFuture<SampleServer> start = CompletableFuture.supplyAsync(() -> startWith(extra, own),
					(task) -> new Thread(task, "start-" + port).start());
			starts.add(start);
			Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> start.isDone() || isOpen(port));
		}
		return starts.stream().map(CompletableFuture::join).toList();
	}

	private static boolean isOpen(int port) {
		try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
			return socket.isConnected();
		}
		catch (IOException ex) {
			return false;
		}
	}

	/**
	 * Sends a request, which must be answered within the time limit of the contract.
	 * @param method the method
	 * @param path the path and query, encoded
	 * @param body the body, if any
	 * @param headers names and values
	 * @return the answer
	 */
	public HttpResponse<String> send(String method, String path, byte[] body, String... headers) {
		HttpRequest.Builder request = HttpRequest.newBuilder(uri(path))
			.method(method, HttpRequest.BodyPublishers.ofByteArray(body))
			.timeout(LONGEST_ANSWER);
		if (headers.length > 0) {
			request.headers(headers);
		}
		try {
			return this.client.send(request.build(), HttpResponse.BodyHandlers.ofString());
		}
		catch (IOException | InterruptedException ex) {
			throw new AssertionError("%s %s was not answered".formatted(method, path), ex);
		}
	}

	HttpResponse<String> get(String path, String... headers) {
		return send("GET", path, new byte[0], headers);
	}

	HttpResponse<String> put(String path, String body, String... headers) {
		return send("PUT", path, body.getBytes(StandardCharsets.UTF_8), headers);
	}

	HttpResponse<String> post(String path, String body, String... headers) {
		return send("POST", path, body.getBytes(StandardCharsets.UTF_8), headers);
	}

	HttpResponse<String> delete(String path, String... headers) {
		return send("DELETE", path, new byte[0], headers);
	}

	/**
	 * The address of a path.
	 * @param path the path and query, encoded
	 * @return the address
	 */
	public URI uri(String path) {
		String port = this.context.getEnvironment().getRequiredProperty("local.server.port");
		return URI.create("http://127.0.0.1:%s%s".formatted(port, path));
	}

	HttpClient client() {
		return this.client;
	}

	Notes notes() {
		Cluster cluster = this.context.getBean(Clusters.class).primary();
		return new Notes(cluster.metadata());
	}

	ConfigurableApplicationContext context() {
		return this.context;
	}

	/**
	 * Reads a body.
	 * @param response the answer
	 * @return its JSON
	 */
	static JsonNode json(HttpResponse<String> response) {
		return JsonMapper.shared().readTree(response.body());
	}

	/**
	 * Requires that an answer is a problem detail.
	 * @param response the answer
	 * @param status the status it must have
	 * @return the problem
	 */
	static JsonNode problem(HttpResponse<String> response, int status) {
		assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
		assertThat(response.headers().firstValue("Content-Type")).hasValue("application/problem+json");
		JsonNode problem = json(response);
		assertThat(problem.get("status").asInt()).isEqualTo(status);
		assertThat(problem.get("title").asString()).isNotBlank();
		return problem;
	}

	@Override
	public void close() {
		this.context.close();
		try {
			FileSystemUtils.deleteRecursively(this.directory);
		}
		catch (IOException ex) {
			throw new IllegalStateException(ex);
		}
	}

}
