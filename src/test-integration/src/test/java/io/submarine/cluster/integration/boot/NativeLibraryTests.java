package io.submarine.cluster.integration.boot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

import io.submarine.cluster.integration.processes.Jvm;
import io.submarine.cluster.integration.processes.OwnedProcess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;

/** RocksDB's native library is loaded once per process, so each test starts its own. */
class NativeLibraryTests {

	private static final Duration LIMIT = Duration.ofMinutes(1);

	@Test
	void applicationThatCannotUnpackItReportsTheCauseAndTheRemedy(@TempDir Path folder) throws IOException {
		var exit = run(folder, folder.resolve("missing"));
		assertThat(Files.readString(folder.resolve("log"))).contains("APPLICATION FAILED TO START")
			.contains("The cluster server could not start: RocksDB's native library could not be loaded: ")
			.contains("set another directory with -Djava.io.tmpdir=")
			.doesNotContain("Exception in thread");
		assertThat(exit).hasValue(1);
	}

	@Test
	void nothingOfItStaysWhenAServerIsKilled(@TempDir Path folder) throws IOException {
		Path temporary = Files.createDirectory(folder.resolve("temporary"));
		assertThat(run(folder, temporary)).hasValue(ServerApplication.KILLED);
		assertThat(temporary).isEmptyDirectory();
	}

	private static OptionalInt run(Path folder, Path temporary) {
		List<String> command = new ArrayList<>(
				Jvm.quickCommand(ServerApplication.class, "--submarine.cluster.data-dir=" + folder.resolve("data")));
		command.add(1, "-Djava.io.tmpdir=" + temporary);
		return OwnedProcess.start(command, folder, folder.resolve("log")).awaitEnd(LIMIT);
	}

	/** An application that is only a server of the cluster. */
	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	public static class ServerApplication {

		static final int KILLED = 7;

		public static void main(String[] arguments) {
			SpringApplication application = new SpringApplication(ServerApplication.class);
			application.setWebApplicationType(WebApplicationType.NONE);
			application.run(arguments);
			// As by kill -9: nothing is tidied up.
			Runtime.getRuntime().halt(KILLED);
		}

	}

}
