package io.submarine.cluster.integration.processes;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Runs the sample application of this build or of an earlier release with
 * {@link StoredDataMain}, and with Spring Session, which the sample itself lacks. Every
 * new instance has an empty disk.
 */
public final class SampleBuilds implements BeforeEachCallback, AfterEachCallback {

	private static final Duration LIMIT = Duration.ofMinutes(1);

	private final HttpClient http = HttpClient.newHttpClient();

	private final List<OwnedProcess> processes = new ArrayList<>();

	private TestFolder folder = TestFolder.none();

	/** Returns the properties for database mode. */
	public static List<String> database(String url) {
		return List.of("--submarine.server.addr=database:workbench", "--spring.datasource.url=" + url);
	}

	/** Returns the properties for a server list with one server. */
	public static List<String> serverList() {
		return List.of("--submarine.server.addr=127.0.0.1:" + FreePorts.next());
	}

	@Override
	public void beforeEach(ExtensionContext context) {
		this.folder = TestFolder.create(context);
	}

	@Override
	public void afterEach(ExtensionContext context) {
		this.processes.forEach(OwnedProcess::killAll);
		this.folder.close(context.getExecutionException().isPresent());
	}

	/** Starts this build without waiting for it. */
	public Instance start(List<String> mode, String... properties) throws IOException {
		return start(SampleJar.BUILT, mode, List.of(properties));
	}

	/** Starts an earlier release without waiting for it. */
	public Instance start(ReleasedJar release, List<String> mode) throws IOException {
		// In database mode, the earlier releases also need a cluster port.
		boolean listed = mode.stream().noneMatch((property) -> property.contains("=database:"));
		return start(release.path(), mode,
				listed ? List.of() : List.of("--submarine.cluster.self=127.0.0.1:" + FreePorts.next()));
	}

	private Instance start(Path jar, List<String> mode, List<String> properties) throws IOException {
		Path home = Files.createDirectory(this.folder.path().resolve("instance-" + this.processes.size()));
		return start(jar, home, Stream.concat(mode.stream(), properties.stream()).toList());
	}

	private Instance start(Path jar, Path home, List<String> properties) throws IOException {
		String name = "instance-" + this.processes.size();
		int port = FreePorts.next();
		List<String> command = new ArrayList<>(Jvm.java());
		command.addAll(List.of("-cp", classPath(jar), StoredDataMain.class.getName(), "--server.port=" + port,
				"--submarine.cluster.data-dir=data", "--sample.login=none",
				"--management.endpoint.clusterbackup.access=read-only",
				"--management.endpoint.cluster.access=unrestricted"));
		command.addAll(properties);
		Path log = this.folder.path().resolve(name + ".log");
		OwnedProcess process = OwnedProcess.start(command, home, log);
		this.processes.add(process);
		return new Instance(process, home, properties, log, port);
	}

	private String classPath(Path jar) throws IOException {
		Path extracted = this.folder.path().resolve(jar.getFileName());
		if (!Files.exists(extracted)) {
			try (FileSystem archive = FileSystems.newFileSystem(jar);
					Stream<Path> files = Files.walk(archive.getPath("BOOT-INF"))) {
				Files.createDirectory(extracted);
				for (Path file : files.toList()) {
					Files.copy(file, extracted.resolve(file.toString()));
				}
			}
		}
		return String.join(File.pathSeparator, extracted.resolve("BOOT-INF/classes").toString(),
				extracted.resolve("BOOT-INF/lib") + File.separator + "*", Jvm.sessions(),
				Path.of("target/test-classes").toAbsolutePath().toString());
	}

	/** One process of the sample application. */
	public final class Instance {

		private final OwnedProcess process;

		private final Path home;

		private final List<String> properties;

		private final Path log;

		private final int port;

		private Instance(OwnedProcess process, Path home, List<String> properties, Path log, int port) {
			this.process = process;
			this.home = home;
			this.properties = properties;
			this.log = log;
			this.port = port;
		}

		/**
		 * Runs a command of {@link StoredDataMain} as soon as the instance has started.
		 */
		public List<String> call(String command) throws IOException {
			Path answer = this.home.resolve(command + ".txt");
			Files.deleteIfExists(answer);
			this.process.send(command);
			await(command).atMost(LIMIT).until(() -> Files.exists(answer) || !this.process.isAlive());
			assertThat(answer).as(this::log).exists();
			return Files.readAllLines(answer);
		}

		/** Creates a note, and returns its path. */
		public String createNote() throws IOException, InterruptedException {
			return "/api/notes/" + new SampleServers.Answer(201, new String(send("POST", "/api/notes", """
					{"name":"First","paragraphs":[{"text":"1 + 1"}]}"""), StandardCharsets.UTF_8)).read("$.id");
		}

		public String get(String path) throws IOException, InterruptedException {
			return new String(send("GET", path, ""), StandardCharsets.UTF_8);
		}

		/** Downloads a backup, and returns the file. */
		public Path backup() throws IOException, InterruptedException {
			return Files.write(this.home.resolve("backup"),
					send("GET", "/actuator/clusterbackup/" + ClusterProcesses.CLUSTER, ""));
		}

		private byte[] send(String method, String path, String body) throws IOException, InterruptedException {
			HttpResponse<byte[]> response = SampleBuilds.this.http
				.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + this.port + path))
					.timeout(LIMIT)
					.header("Content-Type", "application/json")
					.method(method, HttpRequest.BodyPublishers.ofString(body))
					.build(), HttpResponse.BodyHandlers.ofByteArray());
			assertThat(response.statusCode()).as(() -> new String(response.body(), StandardCharsets.UTF_8))
				.isBetween(200, 201);
			return response.body();
		}

		/** Stops the instance gracefully. */
		public void stop() {
			assertThat(this.process.terminate(LIMIT)).as("the instance has stopped").isTrue();
		}

		public void kill() {
			this.process.kill();
		}

		public void pause() {
			this.process.pause();
		}

		public void resume() {
			this.process.resume();
		}

		/** Kills the instance if it is running, and starts this build on its disk. */
		public Instance upgrade() throws IOException {
			kill();
			return start(SampleJar.BUILT, this.home, this.properties);
		}

		/** Kills the instance if it is running, and starts a release on its disk. */
		public Instance rollBack(ReleasedJar release) throws IOException {
			kill();
			return start(release.path(), this.home, this.properties);
		}

		public void awaitLogged(String... parts) {
			await().atMost(LIMIT).untilAsserted(() -> assertThat(log()).contains(parts));
		}

		/** Waits until the startup has failed, and returns the log. */
		public String awaitFailure() {
			assertThat(this.process.awaitEnd(LIMIT)).as(this::log).hasValue(1);
			return log();
		}

		public String log() {
			try {
				return Files.readString(this.log);
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}

	}

}
