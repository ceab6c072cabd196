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
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Runs a database server in a temporary directory until standard input is closed. The
 * server is therefore stopped and its data is deleted even if the JVM is killed.
 */
final class ServerScript {

	private static final String SCRIPT = """
			directory=$PWD
			trap 'kill -9 $server; wait; cd /; rm -rf "$directory"' EXIT
			trap exit HUP INT PIPE TERM
			sh -ec "$1" > server.log 2>&1 &
			server=$!
			read -r ignored
			""";

	private static final Duration START_LIMIT = Duration.ofSeconds(100);

	private final Process process;

	/**
	 * Starts a server and waits until it accepts a connection.
	 * @param commands shell commands, of which the last one executes the server
	 * @param url a JDBC URL of the server
	 */
	ServerScript(String commands, String url) {
		try {
			Path directory = Files.createTempDirectory("database");
			this.process = new ProcessBuilder("sh", "-c", SCRIPT, "sh", commands).directory(directory.toFile()).start();
			long begun = System.nanoTime();
			while (!accepts(url)) {
				if (System.nanoTime() - begun > START_LIMIT.toNanos()) {
					String log = Files.readString(directory.resolve("server.log"));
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
		try {
			this.process.getOutputStream().close();
			this.process.onExit().join();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
