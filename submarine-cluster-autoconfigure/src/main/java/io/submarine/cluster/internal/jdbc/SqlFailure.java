package io.submarine.cluster.internal.jdbc;

import java.sql.SQLException;

import javax.sql.DataSource;

/**
 * The kinds of failure that need different handling or advice.
 */
enum SqlFailure {

	DUPLICATE_KEY, ROLLED_BACK, NO_TABLE, NO_COLUMN, NO_PRIVILEGE, READ_ONLY, LOGIN, OTHER;

	/**
	 * Classifies an exception. MySQL and MariaDB report many errors with the same SQL
	 * state, so their error codes are checked first. The states that start with 90 belong
	 * to H2.
	 */
	static SqlFailure of(SQLException ex) {
		return switch (ex.getErrorCode()) {
			case 1062 -> DUPLICATE_KEY;
			case 1044, 1142, 1143 -> NO_PRIVILEGE;
			case 1290, 1792, 1836, 3989 -> READ_ONLY;
			default -> switch (String.valueOf(ex.getSQLState())) {
				case "23505" -> DUPLICATE_KEY;
				case "40001", "40P01" -> ROLLED_BACK;
				case "42P01", "42S02", "42S03", "42S04" -> NO_TABLE;
				case "42703", "42S22" -> NO_COLUMN;
				case "42501", "90096" -> NO_PRIVILEGE;
				case "25006", "90097" -> READ_ONLY;
				case "28000", "28P01" -> LOGIN;
				default -> OTHER;
			};
		};
	}

	String describe(SQLException ex) {
		String summary = switch (this) {
			case NO_TABLE -> "A table of the cluster does not exist";
			case NO_COLUMN -> "A table of the cluster does not have the expected columns";
			case NO_PRIVILEGE -> "The database user lacks a privilege";
			case READ_ONLY -> "The database is read-only";
			case LOGIN -> "The database rejected the login";
			default -> "The database is unreachable or failed to execute a statement";
		};
		// Further lines can contain the values of a row, including the secret.
		return "%s (%s).".formatted(summary, String.valueOf(ex.getMessage()).lines().findFirst().orElse(""));
	}

	String remedy(String schemaFile) {
		String create = "Create the tables with the file %s from the jar submarine-cluster-autoconfigure"
			.formatted(schemaFile);
		return switch (this) {
			case NO_TABLE -> create + ", or start a server with submarine.cluster.database.initialize-schema=always.";
			case NO_COLUMN -> create + ".";
			case NO_PRIVILEGE -> create + " if they do not exist. Grant SELECT, INSERT, UPDATE and DELETE on "
					+ "submarine_cluster, submarine_instance and submarine_backup. A client needs only SELECT.";
			case READ_ONLY -> "Connect to the writable primary database, for example with a DataSource bean that is "
					+ "annotated with @ClusterDataSource.";
			case LOGIN -> "Check the user name and the password of the DataSource.";
			default ->
				"Check that the database is running, and that this instance can reach it at the URL of the DataSource.";
		};
	}

}
