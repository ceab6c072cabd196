package io.submarine.cluster.internal.jdbc;

import java.sql.SQLException;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * Provides the SQL for the column {@code origin}, which shows whether the cluster row was
 * restored after its last renewal. The content of a restored row looks like that of a
 * cluster that has been down since the dump, so each renewal also stores something that a
 * restore cannot preserve:
 * <ul>
 * <li>The start time of the database server, which changes with a physical restore or a
 * failover.</li>
 * <li>On PostgreSQL, the ID of the transaction, which no longer matches the system column
 * {@code xmin} after anybody else has written the row.</li>
 * <li>On MySQL and MariaDB, the creation time of the table, which changes when a dump is
 * loaded.</li>
 * </ul>
 * H2 offers nothing comparable, so its rows always count as restored. This class is
 * thread-safe.
 */
final class RowOrigin {

	private static final Logger logger = Loggers.get(RowOrigin.class);

	private static final String POSTGRES_START = "extract(epoch FROM pg_postmaster_start_time())::text || '/' || ";

	private static final String POSTGRES_WRITTEN = POSTGRES_START + "(txid_current() & 4294967295)::text";

	private static final String POSTGRES_MATCHES = "origin = " + POSTGRES_START + "xmin::text";

	/**
	 * The upper bits of {@code UUID_SHORT()} are the ID and the start time of the server.
	 */
	private static final String MYSQL_QUERY = """
			SELECT UUID_SHORT() >> 24, UNIX_TIMESTAMP(create_time) FROM information_schema.tables
			WHERE table_schema = DATABASE() AND table_name = 'submarine_cluster' AND create_time IS NOT NULL""";

	/**
	 * How long renewals reuse the result of {@link #MYSQL_QUERY}. An outdated value only
	 * makes the row count as restored.
	 */
	private static final long REUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

	private static final String UNKNOWN = "NULL";

	private final Schema schema;

	private final Clock clock;

	private volatile String reused = UNKNOWN;

	private volatile long reusedUntilNanos;

	RowOrigin(Schema schema, Clock clock) {
		this.schema = schema;
		this.clock = clock;
		this.reusedUntilNanos = clock.nanoTime();
	}

	/**
	 * Returns the expression that a renewal assigns to the column.
	 */
	String renewed(Statements statements) {
		if (this.schema.isPostgres()) {
			return POSTGRES_WRITTEN;
		}
		if (this.clock.nanoTime() - this.reusedUntilNanos >= 0) {
			this.reusedUntilNanos = this.clock.nanoTime() + REUSE_NANOS;
			this.reused = current(statements);
		}
		return this.reused;
	}

	/**
	 * Returns the expression for any other update, which must not hide a restore.
	 */
	String preserved() {
		return this.schema.isPostgres() ? "CASE WHEN %s THEN %s END".formatted(POSTGRES_MATCHES, POSTGRES_WRITTEN)
				: "origin";
	}

	/**
	 * Returns a condition that is true only if the row has not been restored.
	 */
	String matches(Statements statements) {
		return this.schema.isPostgres() ? POSTGRES_MATCHES : "origin = " + current(statements);
	}

	private String current(Statements statements) {
		try {
			return !this.schema.isMySql() ? UNKNOWN
					: statements.query(MYSQL_QUERY, (row) -> "'%s/%s'".formatted(row.getLong(1), row.getLong(2)))
						.stream()
						.findFirst()
						.orElse(UNKNOWN);
		}
		catch (SQLException ex) {
			// The lease must not depend on a query that a proxy may not support.
			logger.debug("Failed to identify the database server, so the cluster row counts as restored", ex);
			return UNKNOWN;
		}
	}

}
