package io.submarine.cluster.internal.jdbc;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Properties;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import javax.sql.DataSource;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.HikariPool;
import com.zaxxer.hikari.util.Credentials;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A pool of one connection with the configuration of the application's Hikari pool. The
 * cluster therefore keeps working while the application's pool is exhausted. The
 * configuration is copied again after a failure, and after the maximum lifetime of the
 * application's connections, so that the cluster follows the application to a database
 * that has moved.
 */
final class PrivatePool implements ConnectionSource {

	private static final Logger logger = Loggers.get(PrivatePool.class);

	private static final long RECONNECT_MILLIS = 5_000;

	/**
	 * How long an abandoned login to PostgreSQL continues to wait for a response.
	 */
	private static final long LOGIN_MILLIS = 15_000;

	private static final long MAX_LOGIN_NANOS = TimeUnit.MINUTES.toNanos(1);

	private static final long VALIDATION_MILLIS = 3_000;

	/**
	 * Shorter than the idle timeouts of common NAT gateways and proxies.
	 */
	private static final long KEEPALIVE_MILLIS = 50_000;

	private static final long BORROW_MILLIS = 250;

	private static final Object LOGIN_TIMEOUT_LOCK = new Object();

	/**
	 * The number of pools that are connecting.
	 */
	@GuardedBy("LOGIN_TIMEOUT_LOCK")
	private static int connecting;

	@GuardedBy("LOGIN_TIMEOUT_LOCK")
	private static int applicationLoginTimeout;

	private final DataSource application;

	private final String name;

	private final Clock clock;

	private final Queue<Login> logins = new ArrayDeque<>();

	private @Nullable HikariPool pool;

	/**
	 * Receives the pool of the first attempt to reconnect that succeeds, even after its
	 * timeout. A login that is always slow could otherwise never succeed.
	 */
	private CompletableFuture<HikariPool> next = new CompletableFuture<>();

	private @Nullable HikariDataSource lender;

	private boolean hasConnected;

	private long connectedNanos;

	private long lifetimeNanos;

	PrivatePool(DataSource application, String name, Clock clock) {
		this.clock = clock;
		this.application = application;
		this.name = name;
	}

	static boolean canCopy(DataSource dataSource) throws SQLException {
		return dataSource.isWrapperFor(HikariDataSource.class);
	}

	@Override
	public Connection get() throws SQLException {
		replaceIfOld();
		HikariPool current = this.pool;
		if (current != null) {
			try {
				return borrow(current);
			}
			catch (SQLException ex) {
				logger.debug("The connection of pool {} has failed and will be replaced", this.name, ex);
				discard();
			}
		}
		HikariPool created = connect();
		this.pool = created;
		this.hasConnected = true;
		return created.getConnection(RECONNECT_MILLIS);
	}

	/**
	 * Returns a connection of the application's own pool. If that pool is running, the
	 * wait is shorter than its timeout, which is usually longer than a lease.
	 */
	Connection borrowFromApplication() throws SQLException {
		HikariDataSource source = this.application.unwrap(HikariDataSource.class);
		this.lender = source;
		return (source.getHikariPoolMXBean() instanceof HikariPool running) ? running.getConnection(VALIDATION_MILLIS)
				: source.getConnection();
	}

	/**
	 * Returns whether the pool that has lent a connection still has one for the
	 * application if the cluster keeps two.
	 */
	boolean applicationCanSpareConnections() {
		return this.lender != null && this.lender.getMaximumPoolSize() > 2;
	}

	boolean applicationIsIdle() {
		return this.lender != null && this.lender.getHikariPoolMXBean() instanceof HikariPool running
				&& running.getIdleConnections() > 0;
	}

	@Override
	public boolean mayKeep() {
		boolean expired = this.lifetimeNanos != 0 && this.clock.nanoTime() - this.connectedNanos >= this.lifetimeNanos;
		return !expired && !this.next.isDone();
	}

	@Override
	public boolean isPrivate() {
		return true;
	}

	/**
	 * Keeps the old connection if no new one can be opened, because the password may no
	 * longer be valid or the database may have reached its connection limit.
	 */
	private void replaceIfOld() {
		HikariPool old = this.pool;
		if (old == null || mayKeep()) {
			return;
		}
		try {
			this.pool = connect();
			shutDown(old);
		}
		catch (SQLException ex) {
			logger.warn("The pool {} keeps its database connection, because it cannot open a new one. {}", this.name,
					SqlFailure.of(ex).describe(ex));
		}
	}

	private static Connection borrow(HikariPool pool) throws SQLException {
		try {
			return pool.getConnection(BORROW_MILLIS);
		}
		catch (SQLException ex) {
			if (pool.getTotalConnections() == 0) {
				throw ex;
			}
			// The connection has not failed, but the pool is sending a keepalive.
			return pool.getConnection(VALIDATION_MILLIS);
		}
	}

	/**
	 * Creates a new pool for each attempt, which reports the actual cause of a failure
	 * and avoids Hikari's back-off.
	 */
	private HikariPool connect() throws SQLException {
		this.connectedNanos = this.clock.nanoTime();
		saveLoginTimeout();
		try {
			return this.hasConnected ? reconnect(configuration()) : new HikariPool(configuration());
		}
		catch (RuntimeException ex) {
			throw unwrap(ex);
		}
		finally {
			restoreLoginTimeout();
		}
	}

	/**
	 * Connects on another thread, because the timeouts of the drivers do not cover every
	 * step, such as name resolution or a provider of credentials.
	 */
	private HikariPool reconnect(HikariConfig config) throws SQLException {
		CompletableFuture<HikariPool> result = this.next;
		try {
			if (!result.isDone()) {
				CompletableFuture<Void> attempt = CompletableFuture.runAsync(() -> {
					HikariPool created = new HikariPool(config);
					if (!result.complete(created)) {
						shutDown(created);
					}
				}, (task) -> startLogin(task, config));
				CompletableFuture.anyOf(result, attempt).get(RECONNECT_MILLIS, TimeUnit.MILLISECONDS);
			}
		}
		catch (ExecutionException ex) {
			throw unwrap(Objects.requireNonNull(ex.getCause()));
		}
		catch (TimeoutException ex) {
			throw new SQLException("The login did not complete within %s s".formatted(RECONNECT_MILLIS / 1000), "08001",
					ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new SQLException("The login was interrupted", ex);
		}
		this.next = new CompletableFuture<>();
		return result.join();
	}

	/**
	 * Starts a login, and interrupts old logins so that their threads do not accumulate.
	 */
	private void startLogin(Runnable task, HikariConfig config) {
		long now = this.clock.nanoTime();
		while (!this.logins.isEmpty() && now - this.logins.element().startedNanos() >= MAX_LOGIN_NANOS) {
			this.logins.remove().task().cancel(true);
		}
		FutureTask<Boolean> login = new FutureTask<>(task, true);
		this.logins.add(new Login(login, now));
		DaemonThreads.start(this.name, config.getThreadFactory(), login);
	}

	private static SQLException unwrap(Throwable failure) {
		return (failure.getCause() instanceof SQLException cause) ? cause
				: new SQLException(failure.getMessage(), failure);
	}

	/**
	 * Saves the JVM-wide login timeout, which Hikari overwrites. Our short timeout must
	 * not remain in effect for the application's connections.
	 */
	private static void saveLoginTimeout() {
		synchronized (LOGIN_TIMEOUT_LOCK) {
			if (connecting++ == 0) {
				applicationLoginTimeout = DriverManager.getLoginTimeout();
			}
		}
	}

	private static void restoreLoginTimeout() {
		synchronized (LOGIN_TIMEOUT_LOCK) {
			if (--connecting == 0 && applicationLoginTimeout != 0) {
				DriverManager.setLoginTimeout(applicationLoginTimeout);
			}
		}
	}

	private HikariConfig configuration() throws SQLException {
		HikariConfig config = new Copy(this.application.unwrap(HikariDataSource.class));
		config.setPoolName(this.name);
		config.setMaximumPoolSize(1);
		config.setMinimumIdle(1);
		this.lifetimeNanos = TimeUnit.MILLISECONDS.toNanos(config.getMaxLifetime());
		config.setMaxLifetime(0);
		config.setIdleTimeout(0);
		config.setKeepaliveTime(KEEPALIVE_MILLIS);
		// Hikari turns this timeout into the login timeout of its DataSource, so it must
		// not change if the application's pool uses the same object.
		if (config.getDataSource() == null && config.getDataSourceJNDI() == null) {
			// The first connection also loads the driver and the TLS classes.
			config.setConnectionTimeout(
					this.hasConnected ? RECONNECT_MILLIS : Math.max(RECONNECT_MILLIS, config.getConnectionTimeout()));
		}
		config.setValidationTimeout(VALIDATION_MILLIS);
		config.setInitializationFailTimeout(1);
		config.setLeakDetectionThreshold(0);
		config.setAutoCommit(true);
		// PgBouncer would pass a level on to the application's transactions.
		config.setTransactionIsolation(null);
		config.setRegisterMbeans(false);
		config.setAllowPoolSuspension(false);
		config.setScheduledExecutor(null);
		config.setThreadFactory(new DaemonThreads(this.name));
		config.setHealthCheckRegistry(null);
		// Each of these setters fails if the other property is set.
		if (config.getMetricRegistry() != null) {
			config.setMetricRegistry(null);
		}
		config.setMetricsTrackerFactory(null);
		config.validate();
		return config;
	}

	@Override
	public void reset() {
		if (!this.next.cancel(false)) {
			shutDown(this.next.join());
		}
		this.next = new CompletableFuture<>();
		HikariPool current = this.pool;
		this.pool = null;
		if (current != null) {
			shutDown(current);
		}
	}

	@Override
	public void discard() {
		HikariPool current = this.pool;
		this.pool = null;
		if (current != null) {
			// The shutdown waits for the pool's own attempt to reconnect.
			DaemonThreads.create(this.name + "-close", () -> shutDown(current)).start();
		}
	}

	private static void shutDown(HikariPool pool) {
		try {
			pool.shutdown();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	private record Login(FutureTask<?> task, long startedNanos) {
	}

	/**
	 * A copy of a configuration that always uses the current credentials of the original,
	 * which may be a subclass that generates short-lived tokens.
	 */
	private static final class Copy extends HikariConfig {

		private final HikariConfig original;

		Copy(HikariConfig original) {
			this.original = original;
			original.copyStateTo(this);
		}

		@Override
		public Credentials getCredentials() {
			return this.original.getCredentials();
		}

		@Override
		public String getUsername() {
			return this.original.getUsername();
		}

		@Override
		public String getPassword() {
			return this.original.getPassword();
		}

		/**
		 * Disables PostgreSQL's named prepared statements, which are session state and
		 * fail behind PgBouncer. The inherited properties are shared with the original,
		 * so they must not be modified.
		 */
		@Override
		public Properties getDataSourceProperties() {
			Properties properties = new Properties();
			properties.putAll(super.getDataSourceProperties());
			String url = String.valueOf(getJdbcUrl());
			String type = getDataSourceClassName();
			// Hikari prefers the class to the URL, and rejects properties that it lacks.
			if ((type != null) ? type.startsWith("org.postgresql.") : url.contains(":postgresql:")) {
				properties.setProperty("prepareThreshold", "0");
				// A statement that has timed out waits for the response to its
				// cancellation, which a frozen server never sends.
				properties.setProperty("cancelSignalTimeout", "1");
				// The driver ignores the JVM-wide login timeout, and would wait forever.
				// The AWS wrapper reads this property as milliseconds, and shares it with
				// the connections that monitor the database for the application.
				if (!url.contains(":aws-wrapper:")) {
					properties.setProperty("socketTimeout",
							Long.toString(Math.max(LOGIN_MILLIS, getConnectionTimeout()) / 1000));
				}
			}
			return properties;
		}

	}

}
