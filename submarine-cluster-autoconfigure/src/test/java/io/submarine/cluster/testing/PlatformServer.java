package io.submarine.cluster.testing;

import java.util.stream.Stream;

/**
 * A running database server, as the argument of a parameterized test class. JUnit closes
 * the argument when the class has finished with it.
 *
 * @param platform the suffix of the schema file for this server
 */
public record PlatformServer(String platform, DatabaseServer server) implements AutoCloseable {

	/** The value of {@code @MethodSource} that selects {@link #installed()}. */
	public static final String INSTALLED = "io.submarine.cluster.testing.PlatformServer#installed";

	/** Starts PostgreSQL and then MariaDB, but only those that are installed. */
	public static Stream<PlatformServer> installed() {
		return Stream.of("postgresql", "mysql").mapMulti((platform, started) -> {
			if (platform.equals("postgresql") && PostgresServer.isInstalled()) {
				started.accept(new PlatformServer(platform, PostgresServer.start()));
			}
			if (platform.equals("mysql") && MySqlServer.Product.MARIADB.isInstalled()) {
				started.accept(new PlatformServer(platform, new MySqlServer(MySqlServer.Product.MARIADB)));
			}
		});
	}

	@Override
	public void close() {
		this.server.close();
	}

	@Override
	public String toString() {
		return this.platform;
	}

}
