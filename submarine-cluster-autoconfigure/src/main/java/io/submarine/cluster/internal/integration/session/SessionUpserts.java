package io.submarine.cluster.internal.integration.session;

import java.sql.DatabaseMetaData;
import java.sql.SQLException;

import javax.sql.DataSource;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

import org.springframework.core.Ordered;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.jdbc.support.MetaDataAccessException;
import org.springframework.session.config.SessionRepositoryCustomizer;
import org.springframework.session.jdbc.JdbcIndexedSessionRepository;
import org.springframework.session.jdbc.MySqlJdbcIndexedSessionRepositoryCustomizer;
import org.springframework.session.jdbc.PostgreSqlJdbcIndexedSessionRepositoryCustomizer;

/**
 * Makes Spring Session JDBC add attributes with an upsert. With its default
 * {@code INSERT}, a request fails if a parallel request has added the same attribute.
 *
 * @param dataSource the database that stores the sessions
 * @param table the configured name of the table of sessions
 */
record SessionUpserts(DataSource dataSource,
		String table) implements SessionRepositoryCustomizer<JdbcIndexedSessionRepository>, Ordered {

	private static final Logger log = Loggers.get(SessionUpserts.class);

	/** PostgreSQL's state for a conflict target that matches no unique constraint. */
	private static final String NO_MATCHING_CONSTRAINT = "42P10";

	/**
	 * Runs after Spring Boot's customizer, which resets the SQL when it sets the name of
	 * the table, and before the application's customizers, whose SQL takes precedence.
	 */
	@Override
	public int getOrder() {
		return Ordered.HIGHEST_PRECEDENCE + 1;
	}

	@Override
	public void customize(JdbcIndexedSessionRepository repository) {
		try {
			switch (JdbcUtils.extractDatabaseMetaData(this.dataSource, DatabaseMetaData::getDatabaseProductName)) {
				case "PostgreSQL" -> {
					if (postgresAcceptsUpsert()) {
						new PostgreSqlJdbcIndexedSessionRepositoryCustomizer().customize(repository);
					}
				}
				case "MySQL", "MariaDB" -> new MySqlJdbcIndexedSessionRepositoryCustomizer().customize(repository);
				case "H2" -> repository.setCreateSessionAttributeQuery("""
						MERGE INTO %TABLE_NAME%_ATTRIBUTES (SESSION_PRIMARY_ID, ATTRIBUTE_NAME, ATTRIBUTE_BYTES)
						KEY (SESSION_PRIMARY_ID, ATTRIBUTE_NAME) VALUES (?, ?, ?)""");
				default -> log.debug("Spring Session JDBC keeps its default SQL for this database");
			}
		}
		catch (MetaDataAccessException ex) {
			log.warn("Cannot determine which database Spring Session JDBC uses, so it keeps its default SQL. Parallel "
					+ "requests that add the same session attribute can fail. To prevent that, define Spring Session's "
					+ "SessionRepositoryCustomizer for your database as a bean. Cause: {}",
					String.valueOf(ex.getMostSpecificCause()));
		}
	}

	/**
	 * A table that the application has designed itself may work with the default SQL, but
	 * lack the key that PostgreSQL's upsert requires.
	 */
	private boolean postgresAcceptsUpsert() {
		try {
			new JdbcTemplate(this.dataSource).execute("EXPLAIN INSERT INTO " + this.table
					+ "_ATTRIBUTES DEFAULT VALUES ON CONFLICT (SESSION_PRIMARY_ID, ATTRIBUTE_NAME) DO NOTHING");
		}
		catch (DataAccessException ex) {
			if (ex.getCause() instanceof SQLException cause && NO_MATCHING_CONSTRAINT.equals(cause.getSQLState())) {
				log.warn("The table {}_ATTRIBUTES has no unique key on (SESSION_PRIMARY_ID, ATTRIBUTE_NAME), so Spring "
						+ "Session JDBC keeps its default SQL. Parallel requests can store the same session attribute "
						+ "twice. To prevent that, add the primary key from Spring Session's schema.", this.table);
				return false;
			}
			// The table may be created later, or the application may set its name in
			// code.
			log.debug("Cannot check the key of the table {}_ATTRIBUTES", this.table, ex);
		}
		return true;
	}

}
