package io.submarine.cluster.internal.jdbc;

import io.submarine.cluster.testing.PlatformServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the tests of the import on PostgreSQL and MariaDB. */
@Tag("server")
@ParameterizedClass(allowZeroInvocations = true)
@MethodSource(PlatformServer.INSTALLED)
class JdbcEarlierTablesOnServersTests extends JdbcEarlierTablesTests {

	private final PlatformServer database;

	JdbcEarlierTablesOnServersTests(PlatformServer database) {
		this.database = database;
	}

	@Override
	String createDatabase() {
		return this.database.server().createDatabase();
	}

	@Override
	String platform() {
		return this.database.platform();
	}

}
