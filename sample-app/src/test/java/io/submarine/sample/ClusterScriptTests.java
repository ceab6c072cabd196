package io.submarine.sample;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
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
 * Tests the script {@code cluster} with Java and PostgreSQL programs that only print
 * their arguments. The Java program exits immediately in database mode, because it would
 * never be ready. {@code .ci/try-it} runs the script with the real programs.
 */
class ClusterScriptTests {

	private static final String JAVA = """
			#!/usr/bin/env bash
			[ "$1" != -version ] || { echo 'version "25"'; exit; }
			echo "$@"
			[[ "$*" != *addr=database:* ]] || { echo "password=$SPRING_DATASOURCE_PASSWORD"; exit; }
			exec -a "java $*" sleep 60
			""";

	private static final String POSTGRES = """
			#!/usr/bin/env bash
			echo "uid=$EUID $* ready to accept connections"
			exec sleep 60
			""";

	@TempDir
	private Path root;

	private Path app;

	@BeforeEach
	void layOut() throws IOException {
		this.app = Files.createDirectories(this.root.resolve("sample-app"));
		Files.copy(Path.of("cluster"), this.app.resolve("cluster"));
		install("java", JAVA);
		install("postgres", POSTGRES);
		install("initdb", "#!/bin/sh\nmkdir \"$2\" && echo \"$@\" > \"$2/arguments\"\n");
		// If the test runs as root, the user "nobody" runs PostgreSQL's programs.
		Files.setPosixFilePermissions(this.root, PosixFilePermissions.fromString("rwxr-xr-x"));
		Files.createDirectories(this.app.resolve("target"));
	}

	@AfterEach
	void stop() throws Exception {
		run("stop");
		run("wipe", "db");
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
	void databaseListensOnLoopbackAndRequiresAPasswordThatIsOnNoCommandLine() throws Exception {
		build("one");
		run(1, "scale", "1");
		Path file = this.app.resolve(".cluster/postgres-password");
		String password = Files.readString(file);
		assertThat(password).hasSize(32);
		assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
		assertThat(this.app.resolve(".cluster/postgres/data/arguments")).content().contains("-A scram-sha-256");
		assertThat(run(0, "logs", "db")).contains("-h 127.0.0.1 ").doesNotContain("uid=0 ");
		assertThat(run(0, "logs", "1"))
			.contains("--submarine.server.addr=database:workbench",
					"--spring.datasource.url=jdbc:postgresql://127.0.0.1:")
			.containsOnlyOnce(password)
			.endsWith("\npassword=" + password + "\n")
			.contains("--submarine.cluster.self=127.0.0.1:8081 ");
	}

	@Test
	void linksContainAPrivateTokenThatIsOnNoCommandLine() throws Exception {
		build("one");
		start();
		Path file = this.app.resolve(".cluster/authorization");
		assertThat(file).content().matches("Authorization: Bearer [0-9a-f]{48}\n");
		assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
		assertThat(Files.getPosixFilePermissions(this.app.resolve(".cluster")))
			.isEqualTo(PosixFilePermissions.fromString("rwx------"));
		String token = Files.readString(file).replace("Authorization: Bearer ", "").strip();
		assertThat(run(0, "logs", "interp")).doesNotContain(token);
		run("start", "1");
		assertThat(run(0, "status")).contains("http://127.0.0.1:8081/?token=" + token);
	}

	@Test
	void databaseSurvivesStopAndIsDeletedOnlyOnRequest() throws Exception {
		build("one");
		Path listed = Files.createDirectories(this.app.resolve(".cluster/data-1"));
		run(1, "scale", "1");
		Path tables = Files.createFile(this.app.resolve(".cluster/postgres/data/tables")).toRealPath();
		ProcessHandle database = process("db");
		assertThat(run(2, "grow")).contains("Use 'scale'");
		assertThat(run(1, "wipe", "db")).contains("stop' first");
		assertThat(run(0, "stop")).contains("Stopping database");
		assertThat(database.isAlive()).isFalse();
		assertThat(run(2, "wipe", "all")).contains("requires a cluster in database mode");

		run(1, "scale", "1");
		run("stop");
		assertThat(tables).exists();
		run("wipe", "db");
		assertThat(tables).doesNotExist();
		assertThat(listed).exists();
	}

	@Test
	void missingPostgresIsReportedBeforeTheRunningClusterIsStopped() throws Exception {
		build("one");
		start();
		Files.delete(this.root.resolve("jdk/bin/postgres"));
		assertThat(run(1, "scale", "3")).contains("apt install postgresql", "POSTGRES_BIN");
		assertThat(process("interp").isAlive()).isTrue();
		assertThat(this.app.resolve(".cluster/instances")).doesNotExist();
	}

	private ProcessHandle process(String name) throws IOException {
		String pid = Files.readAllLines(this.app.resolve(".cluster/" + name + ".pid")).get(0);
		return ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
	}

	private void install(String command, String script) throws IOException {
		Path file = Files.createDirectories(this.root.resolve("jdk/bin")).resolve(command);
		Files.writeString(file, script);
		assertThat(file.toFile().setExecutable(true, false)).isTrue();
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
		builder.environment().put("POSTGRES_BIN", this.root.resolve("jdk/bin").toString());
		Path output = this.root.resolve("output");
		Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
		assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
		String printed = Files.readString(output, StandardCharsets.UTF_8);
		assertThat(process.exitValue()).as(printed).isEqualTo(exitCode);
		return printed;
	}

}
