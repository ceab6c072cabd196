package io.submarine.cluster.testing;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
public final class PostgresServer implements DatabaseServer {

	private static final String CRASH = "\"$bin/pg_ctl\" stop -D data -m immediate";

	private final int port = FreePorts.next();

	private final Path programs;

	private final String password;

	private final boolean fsync;

	/** The shell's assignments for the environment of the server. */
	private final String variables;

	private final AtomicInteger databases = new AtomicInteger();

	private final ServerShell shell;

	private PostgresServer(Path programs, String password, boolean fsync, String variables, String createData) {
		this.programs = programs;
		this.password = password;
		this.fsync = fsync;
		this.variables = variables;
		this.shell = openShell(signal("CONT") + "; " + CRASH);
		this.shell.run("bin='%s'; export PGHOST=127.0.0.1 PGUSER=test PGPASSWORD=%s".formatted(programs, password));
		this.shell.run(createData);
		restart();
	}

	/** Opens a shell in a new directory, as a user that may run PostgreSQL. */
	static ServerShell openShell(String stop) {
		try {
			Path directory = Files.createTempDirectory("postgres").toAbsolutePath();
			List<String> prefix = List.of();
			if (Files.getAttribute(directory, "unix:uid").equals(0)) {
				Files.setOwner(directory,
						directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
				prefix = List.of("setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups");
			}
			return new ServerShell(prefix, directory, stop);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Signals the main process first, so that it cannot start any further processes. */
	private static String signal(String name) {
		return "main=$(head -n 1 data/postmaster.pid) && kill -%1$s $main && pkill -%1$s -P $main".formatted(name);
	}

	/**
	 * Returns whether PostgreSQL is installed on the path or in Debian's location.
	 * @return whether a server can be started
	 */
	public static boolean isInstalled() {
		return programs().isPresent();
	}

	static Optional<Path> programs() {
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
		return start(requirePrograms(), fsync, "");
	}

	/**
	 * Starts a server whose commits wait for a slow disk, as those of its standbys do.
	 * @param flushes the control of the delay
	 * @return the server, which runs until it is closed or the JVM exits
	 */
	public static PostgresServer start(SlowFlushes flushes) {
		return start(requirePrograms(), true, flushes.preload());
	}

	private static Path requirePrograms() {
		return programs().orElseThrow(() -> new IllegalStateException(
				"PostgreSQL is not installed. Install the package 'postgresql', or add its programs to the PATH."));
	}

	private static PostgresServer start(Path programs, boolean fsync, String variables) {
		return new PostgresServer(programs, UUID.randomUUID().toString(), fsync, variables, """
				echo "$PGPASSWORD" > password
				"$bin/initdb" -D data -U test --pwfile=password -A scram-sha-256 -E UTF8 --locale=C --no-sync
				""");
	}

	/**
	 * Starts a synchronous standby of this server. From then on, a commit waits until a
	 * standby has received it. The standby inherits that setting, so it needs another
	 * standby after it has been promoted.
	 * @return the standby, which the caller must close
	 */
	public PostgresServer startStandby() {
		this.shell.run("""
				echo "synchronous_standby_names = '*'" >> data/postgresql.conf
				echo "wal_keep_size = 128MB" >> data/postgresql.conf
				echo "wal_retrieve_retry_interval = 500ms" >> data/postgresql.conf
				"$bin/pg_ctl" reload -D data
				""");
		return new PostgresServer(this.programs, this.password, this.fsync, this.variables,
				"\"$bin/pg_basebackup\" -D data --write-recovery-conf --checkpoint=fast --no-sync -p " + this.port);
	}

	/**
	 * Promotes this standby to a primary. The old primary keeps running, but can no
	 * longer complete a commit.
	 */
	public void promote() {
		this.shell.run("\"$bin/pg_ctl\" promote -D data -w");
	}

	@Override
	public String createDatabase() {
		String name = "test" + this.databases.incrementAndGet();
		Databases.create(url("postgres"), name);
		return url(name);
	}

	private String url(String database) {
		return "jdbc:postgresql://127.0.0.1:%s/%s?user=test&password=%s".formatted(this.port, database, this.password);
	}

	@Override
	public int port() {
		return this.port;
	}

	@Override
	public void crash() {
		this.shell.run(CRASH);
	}

	@Override
	public void restart() {
		this.shell.run("""
				%s "$bin/pg_ctl" start -D data -w -l server.log -o "-h 127.0.0.1 -p %s -k '' -c fsync=%s" ||
					{ cat server.log; false; }
				""".formatted(this.variables, this.port, this.fsync));
	}

	@Override
	public void pause() {
		this.shell.run(signal("STOP"));
	}

	@Override
	public void resume() {
		this.shell.run(signal("CONT"));
	}

	@Override
	public void close() {
		this.shell.close();
	}

	/**
	 * The installations of PostgreSQL with which the SQL statements are tested.
	 */
	public enum Installation {

		/** The installation on the path or in Debian's location. */
		SYSTEM,

		/**
		 * A second installation, whose program {@code postgres} the environment variable
		 * {@code NEWEST_POSTGRES} names.
		 */
		NEWEST;

		/**
		 * Returns whether this installation exists.
		 * @return whether a server can be started
		 */
		public boolean isInstalled() {
			return directory().isPresent();
		}

		/**
		 * Starts a server and waits until it accepts connections.
		 * @return the server, which runs until it is closed or the JVM exits
		 */
		public PostgresServer start() {
			return PostgresServer.start(directory().orElseThrow(), false, "");
		}

		private Optional<Path> directory() {
			return (this == SYSTEM) ? programs()
					: Optional.ofNullable(System.getenv("NEWEST_POSTGRES")).map(Path::of).map(Path::getParent);
		}

	}

}
