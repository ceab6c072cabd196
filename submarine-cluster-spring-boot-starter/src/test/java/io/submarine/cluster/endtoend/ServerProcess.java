package io.submarine.cluster.endtoend;

import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs {@link ServerApplication} in a separate JVM. */
final class ServerProcess {

	private final Process process;

	private final Path log;

	ServerProcess(String self, String servers, Path dataDirectory, Path log) throws IOException {
		this.log = log;
		this.process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
				"-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:+DisplayVMOutputToStderr",
				"-Xlog:disable", "-cp", System.getProperty("java.class.path"), ServerApplication.class.getName(),
				"--submarine.server.addr=" + servers, "--submarine.cluster.self=" + self,
				"--submarine.cluster.data-dir=" + dataDirectory)
			.redirectError(log.toFile())
			.start();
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

	/** Ends the process without a graceful shutdown, as a crash does. */
	void kill() {
		if (this.process.isAlive()) {
			this.process.destroyForcibly().onExit().join();
		}
	}

}
