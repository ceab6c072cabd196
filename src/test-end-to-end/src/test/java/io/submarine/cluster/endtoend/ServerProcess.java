package io.submarine.cluster.endtoend;

import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs {@link ServerApplication} in a separate JVM. */
final class ServerProcess {

	/** Enables TLS, which servers on a loopback address do not use by default. */
	private static final String SECRET = UUID.randomUUID().toString();

	private final Process process;

	private final Path log;

	ServerProcess(String self, String servers, Path dataDirectory, Path log, List<String> jvmOptions)
			throws IOException {
		this.log = log;
		List<String> command = new ArrayList<>(jvmOptions);
		command.add(0, Path.of(System.getProperty("java.home"), "bin", "java").toString());
		Collections.addAll(command, "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
				"-XX:+DisplayVMOutputToStderr", "-Xlog:disable", "-cp", System.getProperty("java.class.path"),
				ServerApplication.class.getName(), "--submarine.server.addr=" + servers,
				"--submarine.cluster.self=" + self, "--submarine.cluster.data-dir=" + dataDirectory,
				"--submarine.cluster.security.secret=" + SECRET);
		this.process = new ProcessBuilder(command).redirectError(log.toFile()).start();
	}

	static ConditionFactory await(String description) {
		return Awaitility.await(description).atMost(Duration.ofSeconds(90));
	}

	/** Sends a command, and retries while the cluster is unavailable. */
	String call(String command) {
		return await("the response to '" + command + "' from the server that logs to " + this.log)
			.until(() -> callOnce(command), (response) -> !response.startsWith(ServerApplication.FAILED));
	}

	private String callOnce(String command) throws IOException {
		BufferedWriter commands = this.process.outputWriter();
		commands.write(command + "\n");
		commands.flush();
		String response = this.process.inputReader().readLine();
		assertThat(response).withFailMessage("The server has exited. See %s", this.log).isNotNull();
		return response;
	}

	/** Returns the warnings of the JVM, such as those about native code and Unsafe. */
	List<String> jvmWarnings() throws IOException {
		return Files.readAllLines(this.log, StandardCharsets.ISO_8859_1)
			.stream()
			.filter((line) -> line.startsWith("WARNING:"))
			.toList();
	}

	/** Ends the process without a graceful shutdown, as a crash does. */
	void kill() {
		if (this.process.isAlive()) {
			this.process.destroyForcibly().onExit().join();
		}
	}

}
