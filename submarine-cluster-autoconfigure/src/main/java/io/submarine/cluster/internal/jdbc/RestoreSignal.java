package io.submarine.cluster.internal.jdbc;

import java.sql.SQLException;
import java.time.Duration;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.instance.QuorumWait;
import io.submarine.cluster.internal.support.concurrent.Clock;

/**
 * Lets a running instance whose tables or rows have disappeared keep starting instances
 * from creating new ones, which would serve no data and make the restore fail.
 * <p>
 * Without tables, the only channel is a named lock of the database. The running instance
 * holds it repeatedly for the duration of one statement, because a lock of the session
 * would outlive the instance in a pool or behind PgBouncer. All clusters of a database
 * use the same lock, because they share the tables. H2 has no such locks.
 */
public final class RestoreSignal {

	/** Covers the time that an instance needs to notice the loss, and a pause. */
	private static final long WATCH_NANOS = Duration.ofSeconds(1).toNanos();

	/** The letters "submarin" in ASCII. */
	private static final long POSTGRES_KEY = 0x7375626d6172696eL;

	private static final String POSTGRES_HOLD = "SELECT pg_advisory_xact_lock_shared(%s), pg_sleep(0.2)"
		.formatted(POSTGRES_KEY);

	private static final String POSTGRES_IS_HELD = """
			SELECT 1 FROM pg_locks WHERE locktype = 'advisory' AND classid = %s AND objid = %s AND objsubid = 1
				AND database = (SELECT oid FROM pg_database WHERE datname = current_database())"""
		.formatted(POSTGRES_KEY >>> 32, POSTGRES_KEY & 0xffffffffL);

	/** All databases of a MySQL server share the names of these locks. */
	private static final String MYSQL_KEY = "LEFT(CONCAT('submarine:', DATABASE()), 64)";

	private static final String MYSQL_HOLD = "SELECT GET_LOCK(%1$s, 0), SLEEP(0.2), RELEASE_LOCK(%1$s)"
		.formatted(MYSQL_KEY);

	private static final String MYSQL_IS_HELD = "SELECT 1 FROM DUAL WHERE IS_USED_LOCK(%s) IS NOT NULL"
		.formatted(MYSQL_KEY);

	private final JdbcLogStore store;

	private final String name;

	private final Clock clock;

	/** Whether the startup has already waited for the signal. */
	private volatile boolean watched;

	private RestoreSignal(JdbcLogStore store, String name, Clock clock) {
		this.store = store;
		this.name = name;
		this.clock = clock;
	}

	/**
	 * Creates the signal, and makes the store check it before it creates anything.
	 * @param name the value of the column {@code name} in all rows of the cluster
	 */
	public static RestoreSignal protecting(JdbcLogStore store, String name, Clock clock) {
		RestoreSignal signal = new RestoreSignal(store, name, clock);
		store.checkTablesWith(signal::checkTables);
		return signal;
	}

	/** Holds the lock for a fraction of a second. */
	public void send() {
		this.store.maintain(false, (statements, sql) -> hasLocks(sql)
				&& statements.finds(sql.schema.isPostgres() ? POSTGRES_HOLD : MYSQL_HOLD));
	}

	/**
	 * Fails if another instance sends the signal. The log may have disappeared after the
	 * tables were checked.
	 */
	public void requireAbsent() {
		if (!this.watched) {
			this.store.maintain(false, this::watch);
		}
		this.watched = false;
	}

	private boolean checkTables(Statements statements, LogSql sql) throws SQLException {
		this.watched = hasLocks(sql)
				&& !(sql.schema.isComplete(statements) && StoredClusters.hasLog(statements, this.name))
				&& watch(statements, sql);
		return this.watched;
	}

	private boolean watch(Statements statements, LogSql sql) throws SQLException {
		long begun = this.clock.nanoTime();
		while (hasLocks(sql) && this.clock.nanoTime() - begun < WATCH_NANOS) {
			if (statements.finds(sql.schema.isPostgres() ? POSTGRES_IS_HELD : MYSQL_IS_HELD)) {
				throw new ClusterStartException(
						("Cluster '%s' cannot start, because its tables or rows are missing, and a running instance "
								+ "is waiting for them to be restored. A new cluster would have no data, and would "
								+ "make the restore fail.")
							.formatted(JdbcLogStore.displayName(this.name)),
						"Restore the tables, and then start this instance again. To start with an empty cluster or "
								+ "from a backup file instead, first stop all instances that have lost their data.");
			}
			QuorumWait.pauseStartup("for running instances");
		}
		return true;
	}

	private static boolean hasLocks(LogSql sql) {
		return sql.schema.isPostgres() || sql.schema.isMySql();
	}

}
