package io.submarine.cluster.internal.integration.outbox;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;

import javax.sql.DataSource;

import io.micrometer.observation.transport.Kind;
import io.submarine.cluster.ClusterException;
import io.submarine.cluster.internal.event.ClusterEventTemplate;
import io.submarine.cluster.internal.event.Outbox;
import io.submarine.cluster.internal.event.OutboxRelay;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.caller.AfterCommit;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Pool;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * The outbox for the transactions of one transaction manager and one cluster.
 * Thread-safe.
 */
final class JdbcOutbox implements Outbox {

	private static final Logger logger = Loggers.get(JdbcOutbox.class);

	private static final Duration INTERVAL = Duration.ofSeconds(5);

	private final OpenTransaction.Manager manager;

	private final DataSource dataSource;

	private final JdbcTemplate jdbc;

	private final String name;

	private final Scheduler scheduler;

	private final Pool pool;

	private final Map<Kind, OutboxRelay> relays = new EnumMap<>(Kind.class);

	private final AtomicBoolean sweepQueued = new AtomicBoolean();

	private final RateLimitedLog warnings = new RateLimitedLog(logger);

	private volatile @Nullable OutboxTable table;

	/** The time from which a transaction may look for a missing table again. */
	private volatile long nextSearch;

	private volatile boolean running;

	@GuardedBy("this")
	private Loop.Task timer = Loop.Task.DROPPED;

	JdbcOutbox(OpenTransaction.Manager manager, ClusterEventTemplate events, String name, Scheduler scheduler) {
		this.manager = manager;
		this.dataSource = manager.dataSource();
		this.jdbc = new JdbcTemplate(this.dataSource);
		this.name = name;
		this.scheduler = scheduler;
		this.pool = scheduler.newPool("cluster-outbox", 1);
		this.nextSearch = scheduler.clock().nanoTime();
		for (Kind kind : Kind.values()) {
			this.relays.put(kind, events.newRelay(name + "/" + kind));
		}
	}

	@Override
	public boolean isAvailable() {
		Connection connection = this.manager.currentConnection();
		if (connection == null) {
			return false;
		}
		try {
			OutboxTable known = (this.table != null) ? this.table : search(connection);
			return known != null && known.isReachedBy(connection);
		}
		catch (SQLException ex) {
			// The transaction has already failed, which its owner will notice.
			logger.debug("Failed to look up the table submarine_outbox", ex);
			return false;
		}
	}

	/**
	 * Looks for the table from within a transaction, which may precede the first sweep or
	 * follow a migration. With a routing data source, only a sweep can find the database
	 * that later sweeps will reach.
	 */
	private @Nullable OutboxTable search(Connection connection) throws SQLException {
		long now = this.scheduler.clock().nanoTime();
		if (now - this.nextSearch < 0) {
			return null;
		}
		boolean routing = this.dataSource.isWrapperFor(AbstractRoutingDataSource.class);
		OutboxTable found = routing ? null : OutboxTable.find(connection, this.name);
		if (found != null) {
			this.table = found;
		}
		else if (this.running) {
			this.nextSearch = now + INTERVAL.toNanos();
		}
		if (found != null || routing) {
			wake();
		}
		return found;
	}

	@Override
	public void add(Kind kind, Operation operation) {
		Connection connection = Objects.requireNonNull(this.manager.currentConnection());
		OutboxTable known = Objects.requireNonNull(this.table, "The table submarine_outbox has been dropped");
		known.insert(this.jdbc, kind, operation.toByteArray());
		AfterCommit.addOnce(new Relay(this, known, connection, kind));
	}

	private boolean relayAfterCommit(OutboxTable known, Connection connection, Kind kind) {
		// An interrupted wait would let the thread's next event overtake these rows.
		boolean interrupted = Thread.interrupted();
		try {
			// Hibernate can be configured to release the connection at the commit.
			if (!connection.isClosed() && known.relay(connection, kind, relay(kind))) {
				return true;
			}
		}
		catch (InterruptedException ex) {
			interrupted = true;
		}
		catch (SQLException | RuntimeException ex) {
			warn(ex);
		}
		finally {
			if (interrupted) {
				Thread.currentThread().interrupt();
			}
		}
		wake();
		return false;
	}

	private OutboxRelay relay(Kind kind) {
		return Objects.requireNonNull(this.relays.get(kind));
	}

	void start() {
		this.running = true;
		wake();
	}

	private void wake() {
		if (this.running && this.sweepQueued.compareAndSet(false, true)) {
			this.pool.execute(() -> {
				this.sweepQueued.set(false);
				if (sweep()) {
					scheduleSweep();
				}
			});
		}
	}

	private synchronized void scheduleSweep() {
		this.timer.cancel();
		if (this.running) {
			this.timer = this.scheduler.schedule(this::wake, INTERVAL, this.pool);
		}
	}

	/**
	 * Relays the rows of all instances, and returns whether further sweeps are needed.
	 */
	private boolean sweep() {
		try {
			if (this.table == null) {
				if (!this.running) {
					return false;
				}
				// In database mode, the table exists by the time the cluster answers.
				relay(Kind.EVENT).awaitCluster();
			}
			try (Connection connection = this.dataSource.getConnection()) {
				return sweep(connection);
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			return false;
		}
		catch (SQLException | RuntimeException ex) {
			if (this.table != null) {
				warn(ex);
				return true;
			}
			logger.debug("Failed to look up the table submarine_outbox", ex);
			// A routing data source without a default target throws an unchecked
			// exception, and would always do so.
			return ex instanceof SQLException || ex instanceof ClusterException;
		}
	}

	private boolean sweep(Connection connection) throws SQLException, InterruptedException {
		OutboxTable known = (this.table != null) ? this.table : OutboxTable.find(connection, this.name);
		if (known == null) {
			return false;
		}
		this.table = known;
		try {
			for (Kind kind : Kind.values()) {
				try {
					if (known.hasRows(connection, kind) && !known.relay(connection, kind, relay(kind))) {
						wake();
					}
				}
				catch (ClusterException ex) {
					warn(ex);
				}
			}
			return true;
		}
		catch (SQLException ex) {
			// If the table was dropped, further inserts would fail their transactions.
			if (!connection.getAutoCommit()) {
				connection.rollback();
			}
			warn(ex);
			this.table = OutboxTable.find(connection, this.name);
			return true;
		}
	}

	private void warn(Exception failure) {
		this.warnings
			.warn(("Failed to relay the events, cache evictions or tasks of '%s' from the table submarine_outbox. "
					+ "They remain in the table, and the instances try again every five seconds. Cause: %s")
				.formatted(this.name, failure));
	}

	/**
	 * Waits for a sweep that has already been requested. Rows that remain are relayed by
	 * another instance, or after the next start.
	 */
	void stop() {
		synchronized (this) {
			this.running = false;
			this.timer.cancel();
		}
		this.pool.stop((this.table != null) ? INTERVAL : Duration.ofSeconds(1));
	}

	private record Relay(JdbcOutbox outbox, OutboxTable table, Connection connection,
			Kind kind) implements AfterCommit.Action {

		@Override
		public boolean committed(boolean mayBlock) {
			if (mayBlock && this.kind != Kind.EVICTION) {
				return this.outbox.relayAfterCommit(this.table, this.connection, this.kind);
			}
			this.outbox.wake();
			return true;
		}

		@Override
		public void outcomeUnknown() {
			this.outbox.wake();
		}

	}

}
