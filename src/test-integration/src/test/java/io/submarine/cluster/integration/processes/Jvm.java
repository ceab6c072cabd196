package io.submarine.cluster.integration.processes;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.cluster.testing.FreePorts;
import org.jspecify.annotations.Nullable;

import static org.assertj.core.api.Assertions.assertThat;

/** Builds command lines for JVMs that start quickly and use little memory. */
public final class Jvm {

	private static final String JARS = "class-path";

	private static final List<String> OPTIONS = List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
			"-XX:MetaspaceSize=128m", "-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UseTransparentHugePages",

			"-D%s=%s".formatted(EventLoopWatchdog.ENABLED, Boolean.getBoolean(EventLoopWatchdog.ENABLED)));

	private static @Nullable Path archive;

	private Jvm() {
	}

	/**
	 * Runs a class of this JVM's class path.
	 * @param main the class
	 * @param arguments its arguments
	 * @return the command
	 */
	public static List<String> command(Class<?> main, String... arguments) {
		List<String> command = new ArrayList<>(java());
		command.addAll(List.of("-cp", classPath(), main.getName()));
		command.addAll(Arrays.asList(arguments));
		return command;
	}

	/**
	 * Runs a class of this JVM's class path with an archive of all classes: for servers
	 * and clients, of which there are many.
	 * @param main the class
	 * @param arguments its arguments
	 * @return the command
	 */
	public static synchronized List<String> quickCommand(Class<?> main, String... arguments) {
		Path present = archive;
		if (present == null) {
			List<Path> sources = Stream.of(classPath().split(File.pathSeparator))
				.map(Path::of)
				.filter(Files::exists)
				.toList();
			present = ClassArchive.folder(sources, (folder) -> makeArchive(folder, sources));
			archive = present;
		}
		List<String> command = command(main, arguments);
		command.set(command.indexOf("-cp") + 1, jars(present));
		command.add(1, ClassArchive.use(present));
		return command;
	}

	/**
	 * Creates the class data sharing archive. Each directory on the class path is first
	 * packed into a jar, because the archive can only contain classes from jars.
	 */
	private static void makeArchive(Path folder, List<Path> sources) {
		List<String> jars = new ArrayList<>();
		for (Path source : sources) {
			Path jar = Files.isDirectory(source) ? folder.resolve(jars.size() + ".jar") : source;
			if (!jar.equals(source)) {
				assertThat(ToolProvider.findFirst("jar")
					.orElseThrow()
					.run(System.out, System.err, "cMf", jar.toString(), "-C", source.toString(), ".")).isZero();
			}
			jars.add(jar.toString());
		}
		try {
			Files.writeString(folder.resolve(JARS), String.join(File.pathSeparator, jars));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		// Start a second server, so that the archive includes the networking classes.
		List<String> addresses = FreePorts.next(2).stream().sorted().map((port) -> "127.0.0.1:" + port).toList();
		String list = String.join(",", addresses);
		OwnedProcess peer = OwnedProcess.start(
				command(ServerMain.class, addresses.get(0), list, folder.resolve("peer").toString()), folder,
				folder.resolve("peer.log"));
		try {
			List<String> server = command(ListeningServerMain.class, addresses.get(1), list,
					folder.resolve("data").toString(), ClusterProcesses.NO_AUTHENTICATION);
			server.set(server.indexOf("-cp") + 1, jars(folder));
			ClassArchive.write(folder, server, ListeningServerMain.LISTENING);
		}
		finally {
			peer.kill();
		}
	}

	private static String jars(Path folder) {
		try {
			return Files.readString(folder.resolve(JARS));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * The jar of Boot's DevTools. No class path of {@link #command} has it, because it
	 * would start every application twice.
	 * @return their jar
	 */
	public static String devTools() {
		return classPath(Jvm::isDevTools);
	}

	/**
	 * Adds the JDBC drivers, HikariCP, spring-jdbc and spring-tx to the class path of a
	 * command. They are excluded by default, because the library configures itself
	 * differently if transaction support is present.
	 */
	static List<String> withDatabase(List<String> command) {
		List<String> longer = new ArrayList<>(command);
		int index = command.indexOf("-cp") + 1;
		// Append the jars at the end, so that the class data sharing archive stays valid.
		longer.set(index, command.get(index) + File.pathSeparator + classPath(Jvm::isForDatabase));
		return longer;
	}

	/**
	 * Returns the jars of Spring Session, which no class path of {@link #command} has.
	 */
	static String sessions() {
		return classPath(Jvm::isForSessions);
	}

	private static boolean isForSessions(String entry) {
		return new File(entry).getName().matches("(spring-session-core|spring-boot-session)-.*[.]jar");
	}

	private static boolean isDevTools(String entry) {
		return entry.contains("spring-boot-devtools");
	}

	private static boolean isForDatabase(String entry) {
		return new File(entry).getName().matches("(h2|postgresql|mariadb|HikariCP|spring-jdbc|spring-tx)-.*[.]jar");
	}

	private static String classPath() {
		return classPath((entry) -> !isDevTools(entry) && !isForDatabase(entry) && !isForSessions(entry));
	}

	private static String classPath(Predicate<String> entries) {
		return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
			.filter(entries)
			.collect(Collectors.joining(File.pathSeparator));
	}

	/**
	 * The start of a command that runs a JVM.
	 * @return the beginning of a command
	 */
	public static List<String> java() {
		List<String> command = new ArrayList<>();
		command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
		command.addAll(OPTIONS);
		return command;
	}

}
