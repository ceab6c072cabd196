package io.submarine.cluster.upgrade;

import io.submarine.cluster.testing.PlatformServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Loads the recorded tables into PostgreSQL and MariaDB. */
@Tag("server")
@ParameterizedClass(allowZeroInvocations = true)
@MethodSource(PlatformServer.INSTALLED)
class RecordedReleaseOnServersTests extends RecordedReleaseTests {

	private final PlatformServer database;

	RecordedReleaseOnServersTests(PlatformServer database) {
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
