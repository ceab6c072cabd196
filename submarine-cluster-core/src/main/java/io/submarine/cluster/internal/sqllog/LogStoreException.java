package io.submarine.cluster.internal.sqllog;

import org.jspecify.annotations.Nullable;

/**
 * Indicates that a statement of a {@link LogStore} has failed. The message names the
 * cause and the remedy in full sentences, and contains no credentials.
 */
public final class LogStoreException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final Problem problem;

	private final boolean mayHaveCommitted;

	/**
	 * Creates an exception for a failed statement.
	 * @param mayHaveCommitted whether the statement may have changed the database, or may
	 * still do so
	 */
	public LogStoreException(Problem problem, String message, boolean mayHaveCommitted, @Nullable Throwable cause) {
		super(message, cause);
		this.problem = problem;
		this.mayHaveCommitted = mayHaveCommitted;
	}

	public Problem problem() {
		return this.problem;
	}

	public boolean mayHaveCommitted() {
		return this.mayHaveCommitted;
	}

	/**
	 * The kinds of failure that call for different reactions.
	 */
	public enum Problem {

		/** The database is down, slow or full, or no connection is available. */
		UNAVAILABLE,

		/** The connection leads to a replica or to a read-only database. */
		READ_ONLY,

		/** A table, the procedure or the cluster's head row does not exist. */
		MISSING_TABLES,

		/** Credentials, privileges or settings are wrong, so waiting does not help. */
		MISCONFIGURED

	}

}
