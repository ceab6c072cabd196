package io.submarine.cluster.upgrade;

import io.submarine.cluster.testing.DatabaseServer;
import io.submarine.cluster.testing.MySqlServer;
import io.submarine.cluster.testing.PostgresServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Loads the recorded tables into PostgreSQL and MariaDB. */
@Tag("server")
@ParameterizedClass
@ValueSource(strings = { "postgresql", "mysql" })
class RecordedReleaseOnServersTests extends RecordedReleaseTests {

	private static DatabaseServer server;

	private final String platform;

	RecordedReleaseOnServersTests(String platform) {
		this.platform = platform;
	}

	@BeforeParameterizedClassInvocation
	static void startServer(String platform) {
		boolean postgres = platform.equals("postgresql");
		assumeTrue(postgres ? PostgresServer.isInstalled() : MySqlServer.Product.MARIADB.isInstalled(),
				"the database is not installed");
		server = postgres ? PostgresServer.start() : new MySqlServer(MySqlServer.Product.MARIADB);
	}

	@AfterParameterizedClassInvocation
	static void stopServer() {
		if (server != null) {
			server.close();
			server = null;
		}
	}

	@Override
	String createDatabase() {
		return server.createDatabase();
	}

	@Override
	String platform() {
		return this.platform;
	}

}
