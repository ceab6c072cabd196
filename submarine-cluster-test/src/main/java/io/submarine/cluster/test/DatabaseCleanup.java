package io.submarine.cluster.test;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

import javax.sql.DataSource;

import io.submarine.cluster.autoconfigure.ClusterDataSource;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.setup.ApplicationDatabase;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.util.ClassUtils;

/** Removes what a test cluster has left in databases after all instances have ended. */
final class DatabaseCleanup {

	private static final List<String> TABLES = List.of("submarine_log", "submarine_snapshot", "submarine_outbox",
			"submarine_head");

	private final String name;

	private volatile @Nullable DataSource database;

	DatabaseCleanup(String name) {
		this.name = name;
	}

	/**
	 * Copies the connection settings of an instance in database mode, because its own
	 * pool is closed before the rows can be deleted.
	 */
	void remember(ConfigurableApplicationContext instance) {
		if (this.database == null && ClassUtils.isPresent("org.springframework.boot.jdbc.DataSourceBuilder", null)) {
			this.database = Copy
				.of(new ApplicationDatabase(ClusterName.SUBMARINE, instance, ClusterDataSource.class).dataSource());
		}
	}

	void run() {
		DataSource source = this.database;
		try {
			if (source != null) {
				deleteRows(source);
			}
		}
		catch (SQLException ex) {
			// The test may already have stopped its database, or have dropped the tables.
			LoggerFactory.getLogger(TestCluster.class)
				.warn("Cannot delete the rows of the test cluster '{}' from the tables {}. Cause: {}", this.name,
						TABLES, ex.getMessage());
		}
		dropEmbeddedDatabase();
	}

	private void deleteRows(DataSource source) throws SQLException {
		try (Connection connection = source.getConnection()) {
			for (String table : TABLES) {
				try (PreparedStatement delete = connection
					.prepareStatement("DELETE FROM " + table + " WHERE name LIKE ?")) {
					delete.setString(1, "%" + this.name + "%");
					delete.executeUpdate();
				}
			}
		}
	}

	/** Spring Boot keeps an embedded H2 database until the JVM exits. */
	private void dropEmbeddedDatabase() {
		try (Connection connection = DriverManager.getConnection("jdbc:h2:mem:" + this.name + ";IFEXISTS=TRUE", "sa",
				""); Statement statement = connection.createStatement()) {
			statement.execute("SHUTDOWN");
		}
		catch (SQLException ex) {
			// The application has not used such a database.
		}
	}

	/** Isolates the optional dependency on spring-boot-jdbc. */
	private static final class Copy {

		static DataSource of(DataSource original) {
			try {
				return DataSourceBuilder.derivedFrom(original).type(SimpleDriverDataSource.class).build();
			}
			catch (RuntimeException ex) {
				// Spring Boot cannot read the settings of this type, which may not be a
				// pool.
				return original;
			}
		}

	}

}
