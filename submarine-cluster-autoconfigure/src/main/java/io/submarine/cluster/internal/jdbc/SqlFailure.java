package io.submarine.cluster.internal.jdbc;

import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import io.submarine.cluster.internal.sqllog.LogStoreException.Problem;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of failure that need different handling or advice.
 */
enum SqlFailure {

	DUPLICATE_KEY, ROLLED_BACK, NO_TABLE, NO_COLUMN, NO_PRIVILEGE, READ_ONLY, LOGIN, NO_SCHEMA, CONNECTION_LIMIT,
	UNREACHABLE, NO_PRIMARY_KEY, UNCONFIRMED, COMPETING_TABLES, RESTORING, TIMEOUT, HEAD_LOCKED, DISK_FULL,
	PACKET_LIMIT, OUTDATED_OUTBOX, OUTDATED_LOG, OTHER;

	/** The prefix of the SQL states that name a constant of this enum. */
	private static final String OWN_STATE = "submarine:";

	/**
	 * The drivers of MySQL and MariaDB check the packet size themselves, without a code.
	 */
	private static final Set<String> OVERSIZED_PACKETS = Set.of("com.mysql.cj.jdbc.exceptions.PacketTooBigException",
			"org.mariadb.jdbc.export.MaxAllowedPacketException");

	private static final String SELECT_SCHEMA = "The cluster uses the default schema of its connections, and ignores the "
			+ "schema settings of Flyway, Liquibase and Hibernate. To select a schema, set "
			+ "spring.datasource.hikari.schema, or name the database in the URL for MySQL and MariaDB.";

	/** Creates an exception for a failure that the cluster has detected itself. */
	SQLException exception(String detail) {
		return exception(detail, null);
	}

	SQLException exception(String detail, @Nullable SQLException cause) {
		return new SQLException(detail, OWN_STATE + name(), cause);
	}

	/**
	 * Classifies an exception. MySQL and MariaDB report many errors with the same SQL
	 * state, so their error codes are checked first. The states that start with 90 belong
	 * to H2.
	 */
	static SqlFailure of(SQLException ex) {
		String state = String.valueOf(ex.getSQLState());
		if (state.startsWith(OWN_STATE)) {
			return valueOf(state.substring(OWN_STATE.length()));
		}
		if (Stream.<Throwable>iterate(ex, Objects::nonNull, Throwable::getCause)
			.anyMatch((cause) -> OVERSIZED_PACKETS.contains(cause.getClass().getName()))) {
			return PACKET_LIMIT;
		}
		return switch (ex.getErrorCode()) {
			case 1021, 1114 -> DISK_FULL;
			case 1205, 1969 -> TIMEOUT;
			case 1153 -> PACKET_LIMIT;
			case 1062 -> DUPLICATE_KEY;
			case 1020 -> ROLLED_BACK;
			case 1046, 1049 -> NO_SCHEMA;
			case 1040, 1203 -> CONNECTION_LIMIT;
			// A user can also be limited to a number of queries or updates per hour.
			case 1226 -> String.valueOf(ex.getMessage()).contains("_connections") ? CONNECTION_LIMIT : OTHER;
			case 1044, 1142, 1143 -> NO_PRIVILEGE;
			case 1290, 1792, 1836, 3989 -> READ_ONLY;
			default -> switch (state) {
				case "23505" -> DUPLICATE_KEY;
				case "40001", "40P01", "90131" -> ROLLED_BACK;
				case "53100" -> DISK_FULL;
				case "57014", "55P03", "HYT00" -> TIMEOUT;
				case "42P01", "42883", "42S02", "42S03", "42S04" -> NO_TABLE;
				case "40003" -> UNCONFIRMED;
				case "42P10" -> NO_PRIMARY_KEY;
				case "42703", "42S22" -> NO_COLUMN;
				case "42501", "90096" -> NO_PRIVILEGE;
				case "25006", "90097" -> READ_ONLY;
				case "28000", "28P01" -> LOGIN;
				case "3D000", "3F000", "90079" -> NO_SCHEMA;
				case "53300" -> CONNECTION_LIMIT;
				// PgBouncer reports all of its errors with this state.
				case "08P01" -> String.valueOf(ex.getMessage())
					.matches("(?s).*(no more connections allowed|connections exceeded).*") ? CONNECTION_LIMIT
							: UNREACHABLE;
				case "57P01", "57P02", "57P03", "90067" -> UNREACHABLE;
				default -> state.startsWith("08") ? UNREACHABLE : (ex instanceof SQLTimeoutException) ? TIMEOUT : OTHER;
			};
		};
	}

	Problem problem() {
		return switch (this) {
			case NO_TABLE -> Problem.MISSING_TABLES;
			case READ_ONLY -> Problem.READ_ONLY;
			case NO_COLUMN, NO_PRIVILEGE, LOGIN, NO_SCHEMA, COMPETING_TABLES, PACKET_LIMIT, OUTDATED_OUTBOX,
					OUTDATED_LOG ->
				Problem.MISCONFIGURED;
			default -> Problem.UNAVAILABLE;
		};
	}

	/**
	 * Returns whether the database has refused the statement, which proves that the
	 * statement has changed nothing and that the connection is intact. A timeout or a
	 * full disk can also strike during the commit.
	 */
	boolean isRefusal() {
		return switch (this) {
			case DUPLICATE_KEY, ROLLED_BACK, NO_TABLE, NO_COLUMN, NO_PRIVILEGE, READ_ONLY, NO_PRIMARY_KEY -> true;
			default -> false;
		};
	}

	String describe(SQLException ex) {
		String summary = switch (this) {
			case NO_TABLE -> "A table or procedure of the cluster does not exist, or has been emptied";
			case RESTORING -> "The database is being restored";
			case TIMEOUT -> "The database did not complete a statement in time";
			case HEAD_LOCKED -> "Another database session has locked the cluster's row in submarine_head";
			case DISK_FULL -> "The disk of the database is full";
			case PACKET_LIMIT -> "A statement is larger than the database allows";
			case NO_COLUMN -> "A table of the cluster does not have the expected columns";
			case OUTDATED_OUTBOX -> "The table submarine_outbox is from an earlier release";
			case OUTDATED_LOG -> "The table submarine_log is from an earlier release";
			case NO_PRIVILEGE -> "The database user lacks a privilege";
			case READ_ONLY -> "The database is read-only";
			case LOGIN -> "The database rejected the login";
			case NO_SCHEMA -> "The DataSource does not select an existing database and schema";
			case CONNECTION_LIMIT -> "The database has reached a connection limit";
			case UNREACHABLE -> "The database is unreachable";
			case NO_PRIMARY_KEY -> "A table of the cluster has no primary key";
			case UNCONFIRMED -> "The database did not confirm that a write is durable";
			case COMPETING_TABLES -> "Another schema of the database contains tables that may belong to this cluster, "
					+ "and instances that use different tables form separate clusters";
			default -> "The database failed to execute a statement";
		};
		// Further lines can contain the values of a row, including session data.
		return "%s (%s).".formatted(summary, String.valueOf(ex.getMessage()).lines().findFirst().orElse(""));
	}

	/**
	 * Returns the advice for this failure.
	 * @param running whether this instance has already used the tables, so that selecting
	 * another schema would not help
	 */
	String remedy(String schemaFile, boolean running) {
		String create = "Create the tables with the file %s from the jar submarine-cluster-autoconfigure"
			.formatted(schemaFile);
		return switch (this) {
			case NO_TABLE -> running
					? "Restore the tables. To start with an empty cluster instead, stop all instances and then start "
							+ "them again."
					: create + ", or set submarine.cluster.database.initialize-schema=always. " + SELECT_SCHEMA;
			case NO_COLUMN -> create + ".";
			case NO_PRIVILEGE -> create + " if they do not exist. Grant SELECT, INSERT, UPDATE and DELETE on "
					+ "submarine_head, submarine_log, submarine_snapshot and submarine_outbox. On PostgreSQL, also "
					+ "grant EXECUTE on the procedure submarine_append." + (running ? "" : " " + SELECT_SCHEMA);
			case OUTDATED_OUTBOX, OUTDATED_LOG ->
				("Run the file %s from the jar submarine-cluster-autoconfigure as the owner of the "
						+ "table, for example in a new migration. It keeps the existing rows.")
					.formatted(schemaFile);
			case RESTORING -> "Wait until the restore has finished.";
			case HEAD_LOCKED -> "No instance can write until that session's transaction ends. Find the oldest "
					+ "transaction in information_schema.innodb_trx, and end it.";
			case DISK_FULL -> "Free or add disk space on the database server.";
			case PACKET_LIMIT -> "Set max_allowed_packet to at least 16M on the database server.";
			case READ_ONLY -> "Connect to the writable primary database, for example with a DataSource bean that is "
					+ "annotated with @ClusterDataSource.";
			case LOGIN -> "Check the user name and the password of the DataSource.";
			case NO_SCHEMA -> "Check that the database and the schema exist, and that the user may use them."
					+ (running ? "" : " " + SELECT_SCHEMA);
			case CONNECTION_LIMIT ->
				"The cluster needs up to five connections per instance in addition to the application's pool. "
						+ "Lower spring.datasource.hikari.maximum-pool-size, or raise the limit of the database or its user.";
			case UNREACHABLE ->
				"Check that the database is running, and that this instance can reach it at the URL of the DataSource.";
			case NO_PRIMARY_KEY ->
				("If the database is being restored, wait until the restore has finished. Otherwise, add "
						+ "the primary keys from the file %s in the jar submarine-cluster-autoconfigure.")
					.formatted(schemaFile);
			case UNCONFIRMED -> "Check whether the database is overloaded or cannot reach its synchronous standby. "
					+ "After a failover, stop the former primary.";
			case COMPETING_TABLES -> "Set spring.datasource.hikari.schema to the schema that all instances of this "
					+ "cluster use. The database user needs the USAGE privilege on that schema.";
			case TIMEOUT, ROLLED_BACK ->
				"Check the log of the database, and whether another session has locked the tables of the cluster.";
			case DUPLICATE_KEY, OTHER -> "Check the log and the settings of the database.";
		};
	}

}
