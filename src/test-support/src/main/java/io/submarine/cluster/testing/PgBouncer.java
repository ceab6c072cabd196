package io.submarine.cluster.testing;

import java.net.URI;

/**
 * A PgBouncer in transaction mode for tests. It rotates its server connections, so code
 * that relies on session state fails.
 */
public final class PgBouncer implements AutoCloseable {

	/** The number of connections to the server. */
	public static final int POOL_SIZE = 4;

	private final int port = FreePorts.next();

	private final ServerScript script;

	/**
	 * Starts PgBouncer for all databases of a server.
	 * @param url a result of {@link PostgresServer#createDatabase}
	 */
	public PgBouncer(String url) {
		this.script = new ServerScript("""
				echo '"test" "%s"' > users
				cat > pgbouncer.ini << END
				[databases]
				* = host=127.0.0.1 port=%s
				[pgbouncer]
				listen_addr = 127.0.0.1
				listen_port = %s
				unix_socket_dir =
				auth_type = md5
				auth_file = users
				pool_mode = transaction
				default_pool_size = %s
				server_round_robin = 1
				ignore_startup_parameters = extra_float_digits
				END
				[ "$(id -u)" != 0 ] || { chown -R nobody .; echo 'user = nobody' >> pgbouncer.ini; }
				exec '%s' pgbouncer.ini
				""".formatted(url.replaceFirst(".*password=", ""),
				URI.create(url.substring("jdbc:".length())).getPort(), this.port, POOL_SIZE,
				ServerScript.find("pgbouncer").orElseThrow()), route(url));
	}

	/**
	 * Returns whether PgBouncer is installed.
	 * @return whether it can be started
	 */
	public static boolean isInstalled() {
		return ServerScript.find("pgbouncer").isPresent();
	}

	/**
	 * Routes a URL through PgBouncer.
	 * @param url the JDBC URL of a database on the PostgreSQL server
	 * @return the URL with the port of PgBouncer
	 */
	public String route(String url) {
		return url.replaceFirst(":\\d+/", ":" + this.port + "/");
	}

	@Override
	public void close() {
		this.script.stop();
	}

}
