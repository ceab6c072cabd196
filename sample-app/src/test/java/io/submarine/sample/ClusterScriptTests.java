package io.submarine.sample;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the script {@code cluster} with a Java command that only prints its arguments. An
 * instance in database mode exits immediately, because it would never be ready.
 */
class ClusterScriptTests {

	private static final String JAVA = """
			#!/usr/bin/env bash
			[ "$1" != -version ] || { echo 'version "17"'; exit; }
			echo "$@"
			[[ "$*" != *org.h2.tools.Server* ]] || echo 'TCP server running'
			[[ "$*" != *addr=database:*data-dir=* ]] || exit
			exec -a "java $*" sleep 60
			""";

	@TempDir
	private Path root;

	private Path app;

	@BeforeEach
	void layOut() throws IOException {
		this.app = Files.createDirectories(this.root.resolve("sample-app"));
		Files.copy(Path.of("cluster"), this.app.resolve("cluster"));
		install("java", JAVA);
		Files.createDirectories(this.app.resolve("target"));
	}

	@AfterEach
	void stop() throws Exception {
		run("stop");
	}

	@Test
	void rebuildDoesNotOverwriteTheJarOfARunningProcess() throws Exception {
		build("one");
		Path first = start();
		build("two");
		assertThat(first).hasContent("one");
		run("kill", "interp");
		Path second = start();
		assertThat(second).hasContent("two");
		assertThat(jars()).as("kept").containsExactly(second);
		run("stop");
		assertThat(jars()).isEmpty();
	}

	@Test
	void switchingToDatabaseModeStopsTheServerListClusterAndKeepsItsData() throws Exception {
		build("one");
		start();
		Path listed = Files.createDirectories(this.app.resolve(".cluster/data-1"));
		ProcessHandle interpreter = process("interp");
		assertThat(run(2, "roll")).contains("Run 'scale 3' first");
		assertThat(run(2, "scale", "0")).contains("from 1 to 8");
		assertThat(this.app.resolve(".cluster/instances")).doesNotExist();
		assertThat(interpreter.isAlive()).isTrue();

		assertThat(run(1, "scale", "1")).contains("It will be stopped", "Stopping interpreter", "The data is kept");
		assertThat(interpreter.isAlive()).isFalse();
		assertThat(listed).exists();
	}

	@Test
	void buildShowsEachModuleWhileMavenIsRunning() throws Exception {
		// This Maven continues only after the script has shown the module.
		install("mvn", """
				#!/usr/bin/env bash
				echo '[INFO] Building Submarine Cluster Core 0.1.0                       [3/6]'
				for attempt in $(seq 300); do grep -q 'Cluster Core' output && break; sleep 0.1; done
				echo '[ERROR] The compiler has failed.'
				exit 1
				""");
		assertThat(run(1, "start")).containsSubsequence("[3/6] Submarine Cluster Core", "The compiler has failed.",
				"build.log");
	}

	@Test
	void scriptStartsALoopbackDatabaseInDatabaseModeAndDeletesItOnStop() throws Exception {
		build("one");
		Path listed = Files.createDirectories(this.app.resolve(".cluster/data-1"));
		Path instance = Files.createDirectories(this.app.resolve(".cluster/instance-1"));
		Path tables = Files.createDirectories(this.app.resolve(".cluster/database"));
		Path numbers = Files.writeString(this.app.resolve(".cluster/instances"), "1\n");
		start();
		assertThat(this.app.resolve(".cluster/interp.log")).content()
			.contains("--submarine.server.addr=database:workbench", "--spring.datasource.url=jdbc:h2:tcp://127.0.0.1:");
		assertThat(run(0, "logs", "db")).contains("-Dh2.bindAddress=127.0.0.1", "-baseDir " + tables);
		ProcessHandle database = process("db");
		assertThat(run(2, "grow")).contains("Use 'scale'");
		assertThat(run(0, "stop")).containsSubsequence("Stopping interpreter", "Stopping database");
		assertThat(database.isAlive()).isFalse();
		assertThat(tables).doesNotExist();
		assertThat(instance).doesNotExist();
		assertThat(numbers).doesNotExist();
		assertThat(listed).exists();
	}

	private ProcessHandle process(String name) throws IOException {
		String pid = Files.readAllLines(this.app.resolve(".cluster/" + name + ".pid")).get(0);
		return ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
	}

	private void install(String command, String script) throws IOException {
		Path file = Files.createDirectories(this.root.resolve("jdk/bin")).resolve(command);
		Files.writeString(file, script);
		assertThat(file.toFile().setExecutable(true)).isTrue();
	}

	private void build(String content) throws IOException {
		Files.writeString(this.app.resolve("target/sample-app.jar"), content);
	}

	/** Starts the only process without a fixed port, and returns the jar that it runs. */
	private Path start() throws Exception {
		run("start", "interp");
		Path log = this.app.resolve(".cluster/interp.log");
		Awaitility.await().until(() -> Files.readString(log).endsWith("\n"));
		return Path.of(Files.readString(log).replaceFirst("(?s).*-jar (\\S+) .*", "$1"));
	}

	private List<Path> jars() throws IOException {
		try (Stream<Path> files = Files.list(this.app.resolve(".cluster"))) {
			return files.filter((file) -> file.toString().contains(".jar")).toList();
		}
	}

	private void run(String... arguments) throws Exception {
		run(0, arguments);
	}

	private String run(int exitCode, String... arguments) throws Exception {
		ProcessBuilder builder = new ProcessBuilder(
				Stream.concat(Stream.of("bash", this.app.resolve("cluster").toString()), Stream.of(arguments))
					.toList());
		builder.environment().put("JAVA_HOME", this.root.resolve("jdk").toString());
		builder.environment().put("PATH", this.root.resolve("jdk/bin") + File.pathSeparator + System.getenv("PATH"));
		Path output = this.root.resolve("output");
		Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
		assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
		String printed = Files.readString(output, StandardCharsets.UTF_8);
		assertThat(process.exitValue()).as(printed).isEqualTo(exitCode);
		return printed;
	}

}
