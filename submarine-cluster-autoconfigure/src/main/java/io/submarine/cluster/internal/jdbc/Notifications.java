package io.submarine.cluster.internal.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Receives PostgreSQL's notifications on a thread and a connection of its own. Behind a
 * pooler it does nothing, because the notifications would reach the connections of the
 * application.
 */
final class Notifications {

	private static final Logger logger = Loggers.get(Notifications.class);

	private static final int KEEPALIVE_MILLIS = 30_000;

	private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

	private static final Pattern PAYLOAD = Pattern.compile("(?<writer>\\S+) (?<index>\\d{1,18})");

	private final Thread thread = DaemonThreads.create("submarine-cluster-notifications", this::run);

	private final ConnectionSource connections;

	private final String channel;

	private final String writer;

	private final LongConsumer callback;

	private volatile @Nullable Session session;

	private volatile boolean listening;

	private volatile boolean stopped;

	Notifications(ConnectionSource connections, String cluster, long writer, LongConsumer callback) {
		this.connections = connections;
		this.channel = channel(cluster);
		this.writer = Long.toString(writer);
		this.callback = callback;
	}

	/**
	 * Returns a valid identifier. Clusters that share a channel can notice rows later.
	 */
	static String channel(String cluster) {
		return "submarine_" + Integer.toHexString(cluster.hashCode());
	}

	void start() {
		this.thread.start();
	}

	boolean isListening() {
		return this.listening;
	}

	private void run() {
		while (!this.stopped) {
			Duration delay = RETRY_DELAY;
			try {
				receive();
				return;
			}
			catch (SQLException ex) {
				logger.debug("Cannot receive notifications, so changes are noticed at the next poll", ex);
				if (SqlFailure.of(ex) == SqlFailure.CONNECTION_LIMIT) {
					delay = FallbackSource.RETRY_INTERVAL;
				}
			}
			finally {
				this.connections.reset();
			}
			if (!this.stopped) {
				Scheduler.SYSTEM.park(delay);
			}
		}
	}

	private void receive() throws SQLException {
		Session opened = new Session(this.connections.get(), JdbcLogStore.TIMEOUT_SECONDS);
		this.session = opened;
		try {
			Connection connection = opened.connection;
			if (!opened.configure().isPostgres() || !Postgres.isDirect(connection)) {
				return;
			}
			while (!this.stopped) {
				// Repeating the statement detects a dead connection.
				try (Statement statement = connection.createStatement()) {
					statement.execute("LISTEN " + this.channel);
				}
				this.listening = true;
				List<String> payloads;
				do {
					payloads = PostgresDriver.awaitNotifications(connection, KEEPALIVE_MILLIS);
					payloads.forEach(this::received);
				}
				while (!payloads.isEmpty());
			}
		}
		finally {
			this.listening = false;
			// Restoring the settings of an aborted connection would make HikariCP log a
			// warning. The caller closes the whole pool anyway.
			if (!this.stopped) {
				opened.close();
			}
		}
	}

	private void received(String payload) {
		Matcher parts = PAYLOAD.matcher(payload);
		if (parts.matches() && !parts.group("writer").equals(this.writer)) {
			this.callback.accept(Long.parseLong(parts.group("index")));
		}
	}

	void stop() {
		this.stopped = true;
		Session current = this.session;
		if (current != null) {
			current.abort();
		}
		LockSupport.unpark(this.thread);
		DaemonThreads.join(this.thread, Duration.ofSeconds(1));
	}

}
