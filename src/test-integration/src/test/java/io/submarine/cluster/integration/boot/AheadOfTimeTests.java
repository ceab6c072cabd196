package io.submarine.cluster.integration.boot;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import javax.tools.ToolProvider;

import io.submarine.cluster.integration.processes.Jvm;
import io.submarine.cluster.integration.processes.OwnedProcess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.SpringApplicationAotProcessor;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests an application that is processed ahead of time, as with Spring Boot's {@code
 * process-aot} goal and {@code -Dspring.aot.enabled}.
 */
class AheadOfTimeTests {

	private static final Duration LIMIT = Duration.ofMinutes(2);

	@TempDir
	Path folder;

	@Test
	void aotProcessedApplicationRunsAsServerOrClientAndCanWriteDuringBeanDestruction() throws IOException {
		Path sources = this.folder.resolve("sources");
		Path classes = Files.createDirectory(this.folder.resolve("classes"));
		run(Jvm.command(SpringApplicationAotProcessor.class, ProcessedApplication.class.getName(), sources.toString(),
				classes.toString(), classes.toString(), "io.submarine", "processed"));
		compile(sources, classes);
		List<String> command = new ArrayList<>(
				Jvm.command(ProcessedMain.class, this.folder.resolve("data").toString()));
		int classPath = command.indexOf("-cp") + 1;
		command.set(classPath, classes + File.pathSeparator + command.get(classPath));
		assertThat(run(command)).contains("Starting AOT-processed ProcessedApplication")
			.containsSubsequence(ProcessedMain.DONE, ProcessedApplication.Farewell.SAID,
					ProcessedApplication.Farewell.SAID);
	}

	private static void compile(Path sources, Path classes) throws IOException {
		List<String> arguments = new ArrayList<>(List.of("-proc:none", "-nowarn", "-cp",
				System.getProperty("java.class.path"), "-d", classes.toString()));
		try (Stream<Path> files = Files.walk(sources)) {
			files.filter((file) -> file.toString().endsWith(".java")).map(Path::toString).forEach(arguments::add);
		}
		assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
			.isZero();
	}

	private String run(List<String> command) throws IOException {
		Path log = this.folder.resolve("log");
		var exit = OwnedProcess.start(command, this.folder, log).awaitEnd(LIMIT);
		assertThat(exit).as("%s", Files.readString(log)).hasValue(0);
		return Files.readString(log);
	}

}
