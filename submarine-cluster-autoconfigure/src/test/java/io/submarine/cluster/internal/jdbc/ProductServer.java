package io.submarine.cluster.internal.jdbc;

import java.util.Locale;
import java.util.UUID;

import io.submarine.cluster.testing.DatabaseServer;
import io.submarine.cluster.testing.MySqlServer;
import io.submarine.cluster.testing.PgBouncer;
import io.submarine.cluster.testing.PostgresServer;
import io.submarine.cluster.testing.PostgresServer.Installation;
import io.submarine.cluster.testing.TestedDatabases;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * The server for one invocation of a test class that runs on every supported database.
 *
 * @param server the server, or {@code null} for H2
 * @param bouncer the pooler in front of that server, if the product is PgBouncer
 */
record ProductServer(DatabaseServer server, PgBouncer bouncer) implements AutoCloseable {

	/** Starts a product, or skips the tests if it is not installed. */
	static ProductServer start(Class<?> test, String product) {
		ProductServer started = switch (product) {
			case "h2" -> new ProductServer(null, null);
			case "postgresql", "newest-postgresql", "pgbouncer" -> {
				Installation installation = product.startsWith("newest-") ? Installation.NEWEST : Installation.SYSTEM;
				boolean pooled = product.equals("pgbouncer");
				assumeTrue(installation.isInstalled() && (!pooled || PgBouncer.isInstalled()),
						product + " is not installed");
				PostgresServer server = installation.start();
				yield new ProductServer(server, pooled ? new PgBouncer(server.createDatabase()) : null);
			}
			default -> {
				MySqlServer.Product kind = MySqlServer.Product.valueOf(product.toUpperCase(Locale.ROOT));
				assumeTrue(kind.isInstalled(), product + " is not installed");
				yield new ProductServer(new MySqlServer(kind), null);
			}
		};
		TestedDatabases.add(test, started.createDatabase());
		return started;
	}

	/** Creates an empty database, and returns the URL that an application would use. */
	String createDatabase() {
		if (this.server == null) {
			return "jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1".formatted(UUID.randomUUID());
		}
		String url = this.server.createDatabase();
		return (this.bouncer != null) ? this.bouncer.route(url) : url;
	}

	/** Returns a URL that bypasses the pooler. */
	String direct(String url) {
		return (this.bouncer != null) ? url.replaceFirst(":\\d+/", ":" + this.server.port() + "/") : url;
	}

	@Override
	public void close() {
		if (this.bouncer != null) {
			this.bouncer.close();
		}
		if (this.server != null) {
			this.server.close();
		}
	}

}
