package io.submarine.cluster.testing;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;

/** Statements that all {@link DatabaseServer} implementations share. */
final class Databases {

	private Databases() {
	}

	/** Creates an empty database through a connection to the given URL. */
	static void create(String url, String name) {
		try (Connection connection = DriverManager.getConnection(url);
				Statement statement = connection.createStatement()) {
			statement.execute("create database " + name);
		}
		catch (SQLException ex) {
			throw new IllegalStateException("Cannot create the database " + name, ex);
		}
	}

}
