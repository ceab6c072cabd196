package io.submarine.cluster.internal.jdbc;

import java.sql.SQLException;
import java.util.function.LongConsumer;

import javax.sql.DataSource;

import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The connections of a cluster, which are opened at their first use. Appends, polls and
 * snapshots each have their own, so that they never wait for each other.
 */
final class Connections {

	private static final Logger logger = Loggers.get(Connections.class);

	private static final int MAINTENANCE_TIMEOUT_SECONDS = 30;

	final Statements writes;

	final Statements reads;

	final Statements maintenance;

	private final DataSource dataSource;

	private final Clock clock;

	private final boolean copyable;

	private final RateLimitedLog fallbackLog = new RateLimitedLog(logger);

	private volatile @Nullable Notifications notifications;

	/**
	 * Creates the sources of the connections.
	 * @param limited whether an earlier attempt has failed because of a connection limit
	 */
	Connections(DataSource dataSource, boolean limited, Clock clock) {
		this.dataSource = dataSource;
		this.clock = clock;
		this.copyable = isHikari(dataSource);
		this.writes = Statements.forAppends(source("write", limited), JdbcLogStore.TIMEOUT_SECONDS, clock);
		this.reads = new Statements(source("read", limited), JdbcLogStore.TIMEOUT_SECONDS, true, clock);
		this.maintenance = new Statements(source("maintenance", limited), MAINTENANCE_TIMEOUT_SECONDS, false, clock);
	}

	static boolean isHikari(DataSource source) {
		try {
			Class.forName("com.zaxxer.hikari.util.Credentials", false, Connections.class.getClassLoader());
			return PrivatePool.canCopy(source);
		}
		catch (ClassNotFoundException | SQLException ex) {
			return false;
		}
	}

	private ConnectionSource source(String purpose, boolean limited) {
		return this.copyable ? new FallbackSource(pool(purpose), limited, this.fallbackLog, this.clock)
				: this.dataSource::getConnection;
	}

	private PrivatePool pool(String purpose) {
		return new PrivatePool(this.dataSource, "submarine-cluster-" + purpose, this.clock);
	}

	/**
	 * Returns whether the connections always come from the application's pool.
	 */
	boolean areShared() {
		return !this.copyable;
	}

	void reconnectLater() {
		this.writes.reconnectLater();
		this.reads.reconnectLater();
		this.maintenance.reconnectLater();
	}

	/**
	 * Starts to listen, unless that would take another connection from the application.
	 */
	synchronized void listen(String cluster, long writer, LongConsumer callback) {
		stopListening();
		if (this.copyable && this.reads.mayBePostgres()) {
			this.notifications = new Notifications(pool("listen"), cluster, writer, callback);
			this.notifications.start();
		}
	}

	boolean isListening() {
		Notifications current = this.notifications;
		return current != null && current.isListening();
	}

	private synchronized void stopListening() {
		if (this.notifications != null) {
			this.notifications.stop();
			this.notifications = null;
		}
	}

	void close() {
		stopListening();
		this.reads.close();
		this.writes.close();
		this.maintenance.close();
	}

}
