package io.submarine.cluster.test;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

import javax.sql.DataSource;

import io.submarine.cluster.autoconfigure.ClusterDataSource;
import io.submarine.cluster.internal.jdbc.TestRows;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.setup.ApplicationDatabase;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/** The application's database, which all instances of a test cluster share. */
final class SharedDatabase {

	private static final String DDL_AUTO = "spring.jpa.hibernate.ddl-auto";

	private final String name;

	private final AtomicBoolean initialized = new AtomicBoolean();

	private final AtomicReference<@Nullable String> firstUrl = new AtomicReference<>();

	private volatile @Nullable DataSource database;

	SharedDatabase(String name) {
		this.name = name;
	}

	/**
	 * Adds the properties of a starting instance. Spring Boot assumes that an embedded
	 * database belongs to one application context. It would create a database for each
	 * instance, and initialize and drop the tables with each of them.
	 */
	void share(Environment environment, Map<String, Object> properties) {
		boolean first = !this.initialized.getAndSet(true);
		properties.put("spring.datasource.generate-unique-name", false);
		properties.put("spring.datasource.name", this.name);
		if (!first && environment.getProperty("spring.sql.init.mode", "embedded").equalsIgnoreCase("embedded")) {
			properties.put("spring.sql.init.mode", "never");
		}
		String ddl = environment.getProperty(DDL_AUTO, "");
		if (ddl.equals("create") || ddl.equals("create-drop")) {
			properties.put(DDL_AUTO, first ? "create" : "none");
		}
		else if (ddl.isEmpty() && dropsTablesByDefault(environment)) {
			properties.put(DDL_AUTO, "update");
		}
	}

	private static boolean dropsTablesByDefault(Environment environment) {
		String url = environment.getProperty("spring.datasource.url");
		boolean embedded = (url != null) ? url.startsWith("jdbc:h2:mem:") : isPresent("org.h2.Driver");
		return embedded && !isPresent("org.flywaydb.core.Flyway") && !isPresent("liquibase.Liquibase");
	}

	private static boolean isPresent(String type) {
		return ClassUtils.isPresent(type, null);
	}

	/**
	 * Copies the connection settings of an instance in database mode, because its own
	 * pool is closed before the rows can be deleted.
	 */
	void remember(ConfigurableApplicationContext instance) {
		DataSource own = new ApplicationDatabase(ClusterName.SUBMARINE, instance.getBeanFactory(),
				instance.getEnvironment(), ClusterDataSource.class)
			.dataSource();
		requireShared(own);
		if (this.database == null) {
			this.database = isPresent("org.springframework.boot.jdbc.DataSourceBuilder") ? Copy.of(own) : own;
		}
	}

	/** Each instance would otherwise form a working cluster of its own. */
	private void requireShared(DataSource own) {
		try (Connection connection = own.getConnection()) {
			String url = connection.getMetaData().getURL();
			String first = this.firstUrl.updateAndGet((known) -> (known != null) ? known : url);
			Assert.state(url == null || !url.contains(":mem:") || url.equals(first),
					() -> ("The instances use the different in-memory databases %s and %s, so they cannot form a cluster. "
							+ "Give the embedded database a fixed name, or let Spring Boot create the DataSource.")
						.formatted(first, url));
		}
		catch (SQLException ex) {
			throw new IllegalStateException("Cannot connect to the cluster's database. Cause: " + ex.getMessage(), ex);
		}
	}

	/** Removes the cluster's data after all instances have ended. */
	void cleanUp() {
		DataSource source = this.database;
		if (source != null) {
			TestRows.delete(source, this.name);
		}
		dropEmbeddedDatabase();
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
