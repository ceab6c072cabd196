package io.submarine.cluster.integration.boot;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.integration.processes.Jvm;
import io.submarine.cluster.integration.processes.OwnedProcess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Starts an application whose core has a different version from its auto-configuration.
 */
class MixedVersionsTests {

	@Test
	void mismatchedJarsFailStartupWithAVersionMessageInsteadOfNoClassDefFoundError(@TempDir Path directory)
			throws Exception {
		Path core = Path.of(Cluster.class.getProtectionDomain().getCodeSource().getLocation().toURI());
		Path otherCore = Files.copy(core, directory.resolve("other-core.jar"));
		makeIncompatible(otherCore);
		List<String> command = new ArrayList<>(
				Jvm.command(Application.class, "--submarine.cluster.data-dir=" + directory.resolve("data")));
		command.replaceAll((argument) -> argument.replace(core.toString(), otherCore.toString()));

		Path log = directory.resolve("log");
		OwnedProcess application = OwnedProcess.start(command, directory, log);
		try {
			assertThat(application.awaitEnd(Duration.ofMinutes(1))).hasValue(1);
		}
		finally {
			application.kill();
		}
		assertThat(log).content()
			.contains("APPLICATION FAILED TO START",
					"submarine-cluster-core 99.0.0 and submarine-cluster-autoconfigure",
					"Both jars must have the same version.", "mvn dependency:tree")
			.doesNotContain("NoClassDefFoundError");
	}

	/** Changes the version and deletes all classes, which is the worst possible case. */
	private static void makeIncompatible(Path jar) throws IOException {
		try (FileSystem content = FileSystems.newFileSystem(jar);
				Stream<Path> files = Files.walk(content.getPath("io"))) {
			Files.writeString(content.getPath("META-INF/maven/io.submarine/submarine-cluster-core/pom.properties"),
					"version=99.0.0");
			Files.delete(content.getPath("META-INF/spring.factories"));
			for (Path file : files.filter(Files::isRegularFile).toList()) {
				Files.delete(file);
			}
		}
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	public static class Application {

		public static void main(String[] arguments) {
			SpringApplication.run(Application.class, arguments).close();
		}

	}

}
