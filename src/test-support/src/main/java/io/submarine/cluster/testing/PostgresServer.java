package io.submarine.cluster.testing;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * A PostgreSQL server for tests, which listens on a free loopback port and stores its
 * data in a temporary directory. It uses the installed PostgreSQL programs, and the test
 * module must provide the JDBC driver. PostgreSQL refuses to run as root, so root runs
 * the server as the user {@code nobody}. Thread-safe.
 */
public final class PostgresServer implements AutoCloseable {

	/**
	 * Runs the server until standard input is closed. The server is therefore stopped and
	 * its data is deleted even if the JVM is killed.
	 */
	private static final String SCRIPT = """
			bin=$1 directory=$2 port=$3
			trap '"$bin/pg_ctl" stop -D data -m immediate >> server.log 2>&1; cd /; rm -rf "$directory"' EXIT
			trap exit HUP INT PIPE TERM
			read -r password
			echo "$password" > password
			"$bin/initdb" -D data -U test --pwfile=password -A scram-sha-256 -E UTF8 --locale=C --no-sync || exit
			"$bin/pg_ctl" start -D data -w -l server.log -o "-h 127.0.0.1 -p $port -k '' -c fsync=$4" || { cat server.log; exit; }
			echo READY
			read -r ignored
			""";

	private final int port = FreePorts.next();

	private final String password = UUID.randomUUID().toString();

	private final AtomicInteger databases = new AtomicInteger();

	private final Process process;

	private PostgresServer(Path programs, boolean fsync) throws IOException {
		Path directory = Files.createTempDirectory("postgres").toAbsolutePath();
		List<String> command = new ArrayList<>();
		if (Files.getAttribute(directory, "unix:uid").equals(0)) {
			Files.setOwner(directory,
					directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
			command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups"));
		}
		command.addAll(List.of("sh", "-c", SCRIPT, "sh", programs.toString(), directory.toString(),
				Integer.toString(this.port), Boolean.toString(fsync)));
		this.process = new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
		this.process.outputWriter().append(this.password).append('\n').flush();
		StringBuilder output = new StringBuilder();
		for (String line = this.process.inputReader().readLine(); !"READY"
			.equals(line); line = this.process.inputReader().readLine()) {
			if (line == null) {
				throw new IOException("PostgreSQL failed to start. Its output was:\n" + output);
			}
			output.append(line).append('\n');
		}
	}

	/**
	 * Returns whether PostgreSQL is installed on the path or in Debian's location.
	 * @return whether a server can be started
	 */
	public static boolean isInstalled() {
		return programs().isPresent();
	}

	private static Optional<Path> programs() {
		Stream<Path> debian = Stream.ofNullable(new File("/usr/lib/postgresql").listFiles())
			.flatMap(Stream::of)
			.map((version) -> version.toPath().resolve("bin"))
			.sorted(Comparator.reverseOrder());
		Stream<Path> path = Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
			.map(Path::of);
		return Stream.concat(debian, path)
			.filter((directory) -> Files.isExecutable(directory.resolve("postgres")))
			.findFirst();
	}

	/**
	 * Starts a server and waits until it accepts connections.
	 * @return the server, which runs until it is closed or the JVM exits
	 */
	public static PostgresServer start() {
		return start(false);
	}

	/**
	 * Starts a server and waits until it accepts connections.
	 * @param fsync whether a commit waits for the disk, as it does in production
	 * @return the server, which runs until it is closed or the JVM exits
	 */
	public static PostgresServer start(boolean fsync) {
		try {
			return new PostgresServer(programs().orElseThrow(() -> new IllegalStateException(
					"PostgreSQL is not installed. Install the package 'postgresql', or add its programs to the PATH.")),
					fsync);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Creates an empty database.
	 * @return the JDBC URL of the database, including the user name and the password
	 */
	public String createDatabase() {
		String name = "test" + this.databases.incrementAndGet();
		try (Connection connection = DriverManager.getConnection(url("postgres"));
				Statement statement = connection.createStatement()) {
			statement.execute("create database " + name);
			return url(name);
		}
		catch (SQLException ex) {
			throw new IllegalStateException("Cannot create the database " + name, ex);
		}
	}

	private String url(String database) {
		return "jdbc:postgresql://127.0.0.1:%s/%s?user=test&password=%s".formatted(this.port, database, this.password);
	}

	/**
	 * Stops the server and deletes its data.
	 */
	@Override
	public void close() {
		try {
			this.process.getOutputStream().close();
			this.process.onExit().join();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
