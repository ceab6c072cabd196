package io.submarine.cluster.internal.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Borrows connections from the application's pool while the database allows no additional
 * connection. The application's pool may hold all connections of the database or its
 * user, either from the beginning or after a restart of the database.
 */
final class FallbackSource implements ConnectionSource {

	/**
	 * The interval between two attempts to open a private connection. A rejected attempt
	 * delays a statement by about a second, and the database logs an error for it.
	 */
	static final Duration RETRY_INTERVAL = Duration.ofSeconds(30);

	private final PrivatePool pool;

	private final RateLimitedLog log;

	private final Clock clock;

	/**
	 * When the database last rejected a private connection because of a limit, or
	 * {@code null} if the next statement should try a private connection.
	 */
	private @Nullable Long limitedNanos;

	/**
	 * Creates a source.
	 * @param limited whether a limit is already known to have been reached. A private
	 * connection could then take the only one that the application's pool can get
	 */
	FallbackSource(PrivatePool pool, boolean limited, RateLimitedLog log, Clock clock) {
		this.pool = pool;
		this.log = log;
		this.clock = clock;
		this.limitedNanos = limited ? clock.nanoTime() : null;
	}

	@Override
	public Connection get() throws SQLException {
		if (isPrivateAttemptDue()) {
			this.limitedNanos = null;
			try {
				return this.pool.get();
			}
			catch (SQLException ex) {
				if (SqlFailure.of(ex) != SqlFailure.CONNECTION_LIMIT) {
					throw ex;
				}
				this.limitedNanos = this.clock.nanoTime();
			}
		}
		Connection borrowed = borrow();
		this.log.warn("The cluster takes connections from the application's pool, because the database has reached a "
				+ "connection limit. " + SqlFailure.CONNECTION_LIMIT.remedy(Schema.FILES, true));
		return borrowed;
	}

	private boolean isPrivateAttemptDue() {
		return this.limitedNanos == null || this.clock.nanoTime() - this.limitedNanos >= RETRY_INTERVAL.toNanos();
	}

	/**
	 * A borrowed connection is kept, because transactions that wait for the cluster could
	 * otherwise occupy the whole pool. It is given up for another attempt to connect only
	 * while the pool has a replacement.
	 */
	@Override
	public boolean mayKeep() {
		return isPrivate() ? this.pool.mayKeep() : this.pool.applicationCanSpareConnections()
				&& !(isPrivateAttemptDue() && this.pool.applicationIsIdle());
	}

	@Override
	public boolean isPrivate() {
		return this.limitedNanos == null;
	}

	private Connection borrow() throws SQLException {
		try {
			return this.pool.borrowFromApplication();
		}
		catch (SQLException ex) {
			// A private connection may have become possible, and the leases cannot wait
			// for the next regular attempt.
			this.limitedNanos = null;
			// A pool whose connections are all in use reports no SQL state.
			throw (SqlFailure.of(ex) == SqlFailure.OTHER)
					? SqlFailure.CONNECTION_LIMIT.exception("the application's pool has no free connection either", ex)
					: ex;
		}
	}

	@Override
	public void reset() {
		this.pool.reset();
	}

	@Override
	public void discard() {
		this.pool.discard();
	}

}
