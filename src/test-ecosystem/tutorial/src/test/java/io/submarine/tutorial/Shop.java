package io.submarine.tutorial;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.tools.ToolProvider;

import io.submarine.cluster.testing.FreePorts;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A copy of the example shop that a test can edit, build and start. It takes its
 * libraries from the test's class path, because a Maven build would require the starter
 * to be installed in the developer's local repository.
 */
final class Shop implements AutoCloseable {

	private static final Pattern STARTER = Pattern
		.compile("submarine-cluster-(core|raft|autoconfigure|spring-boot-starter)|jraft-core|netty-|protobuf-java");

	private final String name;

	private final Path sources;

	private final Path classes;

	private final Path home;

	private final List<Process> processes = new CopyOnWriteArrayList<>();

	private final Thread shutdownHook = new Thread(this::killAll);

	private boolean hasSessionDependency;

	private boolean hasShedLock;

	/** Copies the shop. The name is the prefix of its log files. */
	Shop(String name, Path directory) throws IOException {
		Path original = Tutorial.ROOT.resolve("examples/shop");
		this.name = name;
		this.sources = directory.resolve("sources");
		this.classes = directory.resolve("classes");
		this.home = directory;
		FileSystemUtils.copyRecursively(original.resolve("src/main/java/io/submarine/examples/shop"), this.sources);
		FileSystemUtils.copyRecursively(original.resolve("src/main/resources"), this.classes);
		Runtime.getRuntime().addShutdownHook(this.shutdownHook);
	}

	void addProperties(String yaml) throws IOException {
		Files.writeString(this.classes.resolve("application.yml"), yaml, StandardOpenOption.APPEND);
	}

	void addSessionDependency() {
		this.hasSessionDependency = true;
	}

	/** Also adds Spring Session JDBC, which replaces the sessions in the cluster. */
	void replaceStarterWithShedLock() throws IOException {
		addProperties("spring.session.jdbc.initialize-schema: always\n");
		this.hasShedLock = true;
	}

	void replaceJob(String method) throws IOException {
		Path file = this.sources.resolve("SalesReport.java");
		Files.writeString(file, Files.readString(file).replaceFirst("(?s)@Scheduled.*?\n\t}", method));
	}

	void build() throws IOException {
		try (Stream<Path> files = Files.list(this.sources)) {
			String[] arguments = Stream
				.concat(Stream.of("-parameters", "-proc:none", "-cp", classPath(), "-d", this.classes.toString()),
						files.map(Path::toString))
				.toArray(String[]::new);
			ByteArrayOutputStream errors = new ByteArrayOutputStream();
			int status = ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments);
			assertThat(status).as(errors.toString(StandardCharsets.UTF_8)).isZero();
		}
	}

	/** Starts an instance with free ports on the loopback interface. */
	Instance start(String... arguments) throws IOException {
		int port = FreePorts.next();
		Path log = Files.createDirectories(Path.of("target/surefire-reports"))
			.resolve(this.name + "-" + this.processes.size() + ".log");
		ProcessBuilder builder = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
				"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:MetaspaceSize=128m", "-Xmx512m",
				"-Duser.home=" + this.home, "io.submarine.examples.shop.ShopApplication", "--server.port=" + port,
				"--submarine.cluster.self=127.0.0.1", "--server.address=127.0.0.1");
		builder.command().addAll(List.of(arguments));
		builder.environment().put("CLASSPATH", classPath());
		Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
		this.processes.add(process);
		return new Instance(process, port, log);
	}

	private String classPath() {
		return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
			.filter((entry) -> this.hasSessionDependency
					|| !new File(entry).getName().matches("spring-(boot-(starter-)?)?session-.*"))
			.filter((entry) -> this.hasShedLock || !new File(entry).getName().contains("session-jdbc"))
			.filter((entry) -> this.hasShedLock ? !STARTER.matcher(entry).find()
					: !new File(entry).getName().startsWith("shedlock-"))
			.collect(Collectors.joining(File.pathSeparator, this.classes + File.pathSeparator, ""));
	}

	@Override
	public void close() {
		killAll();
		Runtime.getRuntime().removeShutdownHook(this.shutdownHook);
	}

	private void killAll() {
		this.processes.forEach((process) -> process.destroyForcibly().onExit().join());
	}

	record Instance(Process process, int port, Path logFile) {

		/** Returns the ID that this instance has in database mode. */
		String id() {
			return "127.0.0.1:" + this.port;
		}

		String log() throws IOException {
			// This character set accepts a line that has been written only partly.
			return Files.readString(this.logFile, StandardCharsets.ISO_8859_1);
		}

	}

}
