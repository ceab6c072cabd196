package io.submarine.cluster.testing;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Runs a database server that consists of one foreground process in a
 * {@link ServerShell}.
 */
final class ServerScript {

	private static final Duration START_LIMIT = Duration.ofSeconds(100);

	private static final String KILL = "kill -9 $server; wait; server=";

	private final Path directory;

	private final ServerShell shell;

	private final String commands;

	private final String url;

	/**
	 * Starts a server and waits until it accepts a connection.
	 * @param commands shell commands, of which the last one executes the server
	 * @param url a JDBC URL of the server
	 */
	ServerScript(String commands, String url) {
		this.commands = commands;
		this.url = url;
		try {
			this.directory = Files.createTempDirectory("database");
			this.shell = new ServerShell(List.of(), this.directory, KILL);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		start();
	}

	void start() {
		this.shell.run("(set -e\n" + this.commands + "\n) >> server.log 2>&1 & server=$!");
		try {
			long begun = System.nanoTime();
			while (!accepts(this.url)) {
				if (System.nanoTime() - begun > START_LIMIT.toNanos()) {
					String log = Files.readString(this.directory.resolve("server.log"));
					stop();
					throw new IOException("The server failed to start. Its output was:\n" + log);
				}
				LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	void kill() {
		this.shell.run(KILL);
	}

	void signal(String signal) {
		this.shell.run("kill -" + signal + " $server");
	}

	private static boolean accepts(String url) {
		try (Connection connection = DriverManager.getConnection(url)) {
			return !connection.isClosed();
		}
		catch (SQLException ex) {
			return false;
		}
	}

	/**
	 * Finds a program on the path or in Debian's location for servers.
	 */
	static Optional<Path> find(String program) {
		return Stream
			.concat(Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1)),
					Stream.of("/usr/sbin"))
			.map((directory) -> Path.of(directory, program))
			.filter(Files::isExecutable)
			.findFirst();
	}

	void stop() {
		this.shell.close();
	}

}
