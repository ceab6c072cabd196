package io.submarine.cluster.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.SQLException;

/**
 * Records which database versions a test class has used. Tests are skipped if a database
 * is not installed, so {@code .ci/run} reads this record to verify that they have run.
 */
public final class TestedDatabases {

	private static final Path FILE = Path.of("target", "tested-databases.txt");

	private TestedDatabases() {
	}

	/**
	 * Queries the version of a server, and appends it to the file
	 * {@code target/tested-databases.txt} of the current module.
	 * @param test the test class that uses the server
	 * @param url a JDBC URL of the server
	 */
	public static void add(Class<?> test, String url) {
		try (Connection connection = DriverManager.getConnection(url)) {
			DatabaseMetaData server = connection.getMetaData();
			Files.writeString(FILE, "%s: %s %s\n".formatted(test.getSimpleName(), server.getDatabaseProductName(),
					server.getDatabaseProductVersion()), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
		}
		catch (IOException | SQLException ex) {
			throw new IllegalStateException("Cannot record the database version in " + FILE.toAbsolutePath(), ex);
		}
	}

}
