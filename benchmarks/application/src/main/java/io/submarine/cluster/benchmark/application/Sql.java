package io.submarine.cluster.benchmark.application;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

import javax.sql.DataSource;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.task.CompletionHandler.OnCompleteReplace;
import com.github.kagkarlsson.scheduler.task.Task;
import com.github.kagkarlsson.scheduler.task.helper.CustomTask;
import com.github.kagkarlsson.scheduler.task.helper.OneTimeTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import io.github.bucket4j.distributed.jdbc.PrimaryKeyMapper;
import io.github.bucket4j.postgresql.Bucket4jPostgreSQL;
import io.submarine.cluster.benchmark.application.FeatureApplication.Workloads;
import io.submarine.cluster.benchmark.client.Input.Order;
import io.submarine.cluster.benchmark.client.Json;
import io.submarine.cluster.benchmark.client.Store;
import io.submarine.cluster.benchmark.client.StoreWorkloads;
import io.submarine.cluster.benchmark.client.Trial;
import io.submarine.cluster.benchmark.client.Workload;
import io.submarine.cluster.benchmark.client.Workload.Operation;
import io.submarine.cluster.benchmark.tasks.DbSchedulerEngine;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

import org.springframework.cache.CacheManager;
import org.springframework.context.annotation.Profile;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;

/**
 * The peers on PostgreSQL: plain statements, {@code NOTIFY}, ShedLock, db-scheduler and
 * Bucket4j. Spring Boot configures Spring Session JDBC.
 */
@Profile("sql")
class Sql implements Workloads, Store, Broadcast {

	static final int TASK_THREADS = 20;

	private static final String SCHEMA = """
			CREATE TABLE IF NOT EXISTS entry (key TEXT PRIMARY KEY, value TEXT NOT NULL);
			CREATE TABLE IF NOT EXISTS bucket (id TEXT PRIMARY KEY, state BYTEA);
			CREATE TABLE IF NOT EXISTS shedlock (
				name TEXT PRIMARY KEY, lock_until TIMESTAMP NOT NULL, locked_at TIMESTAMP NOT NULL, locked_by TEXT NOT NULL)""";

	private static final String PUT = "INSERT INTO entry VALUES (?, ?) ON CONFLICT (key) DO UPDATE SET value = excluded.value";

	private final Map<String, List<Consumer<byte[]>>> listeners = new ConcurrentHashMap<>();

	private final DataSource dataSource;

	private final JdbcTemplate jdbc;

	private final LockProvider locks;

	private final CacheManager caches;

	private final OrderTransactions transactions;

	Sql(DataSource dataSource, CacheManager caches, OrderTransactions transactions, Environment environment) {
		this.dataSource = dataSource;
		this.jdbc = new JdbcTemplate(dataSource);
		this.locks = new JdbcTemplateLockProvider(dataSource);
		this.caches = caches;
		this.transactions = transactions;
		if (environment.matchesProfiles("caller-role")) {
			this.jdbc.execute(SCHEMA);
		}
	}

	@Override
	public void addTo(Map<String, Workload> all) {
		new Thread(this::listen, "notifications").start();
		all.putAll(StoreWorkloads.of(this));
		addBroadcastsTo(all, this.caches);
		all.put("task", this::task);
		all.put("task in transaction", this::taskInTransaction);
		all.put("event in transaction", this::eventInTransaction);
		all.put("workflow", this::workflow);
		all.put("job", this::job);
		all.put("rate limit",
				(trial) -> RateLimits.blocking(trial,
						Bucket4jPostgreSQL.selectForUpdateBasedBuilder(this.dataSource)
							.primaryKeyMapper(PrimaryKeyMapper.STRING)
							.build()));
	}

	private Operation task(Trial trial) {
		OneTimeTask<Order> task = reportingTask(trial);
		Scheduler scheduler = start(trial, this.dataSource, task);
		return trial.blockingDelivery((order) -> enqueue(scheduler, task, order));
	}

	/** The scheduler's own check for a due task would come before the commit. */
	private Operation taskInTransaction(Trial trial) {
		OneTimeTask<Order> task = reportingTask(trial);
		Scheduler scheduler = start(trial, new TransactionAwareDataSourceProxy(this.dataSource), task);
		return trial.blockingDelivery((order) -> {
			this.transactions.store(order, () -> enqueue(scheduler, task, order));
			scheduler.triggerCheckForDueExecutions();
		});
	}

	private Operation workflow(Trial trial) {
		CustomTask<Order> first = Tasks.custom("check", Order.class)
			.execute((instance, context) -> new OnCompleteReplace<>("order", instance.getData()));
		Scheduler scheduler = start(trial, this.dataSource, first, reportingTask(trial));
		return trial.blockingDelivery((order) -> enqueue(scheduler, first, order));
	}

	private static OneTimeTask<Order> reportingTask(Trial trial) {
		return Tasks.oneTime("order", Order.class).execute((instance, context) -> trial.received(instance.getData()));
	}

	private static Scheduler start(Trial trial, DataSource source, Task<?>... tasks) {
		Scheduler scheduler = DbSchedulerEngine.builder(source, tasks).build();
		scheduler.start();
		trial.atEnd(scheduler::stop);
		return scheduler;
	}

	private static void enqueue(Scheduler scheduler, Task<Order> task, Order order) {
		scheduler.scheduleIfNotExists(task.instance(UUID.randomUUID().toString(), order), Instant.now());
	}

	private Operation eventInTransaction(Trial trial) {
		if (trial.listens()) {
			trial.atEnd(watch(trial.name(), Order.class, trial::received));
		}
		return trial
			.blockingDelivery((order) -> this.transactions.store(order, () -> putWatched(trial.name(), order).join()));
	}

	private Operation job(Trial trial) {
		ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
		Future<?> job = timer.scheduleWithFixedDelay(() -> tryLock(trial.name()).ifPresent((lock) -> {
			JobRuns.record();
			lock.unlock();
		}), 0, JobRuns.DELAY.toMillis(), TimeUnit.MILLISECONDS);
		trial.atEnd(timer::shutdown);
		trial.atEnd(() -> job.cancel(false));
		return JobRuns.awaitNext();
	}

	@Override
	public CompletableFuture<?> put(String key, Object value) {
		return changed(1, this.jdbc.update(PUT, key, json(value)));
	}

	@Override
	public <T> CompletableFuture<T> get(String key, Class<T> type) {
		return CompletableFuture.completedFuture(Json.read(read(key), type));
	}

	private byte[] read(String key) {
		return this.jdbc.queryForObject("SELECT value FROM entry WHERE key = ?", (row, index) -> row.getBytes(1), key);
	}

	/** The row has one caller, so the condition never fails. */
	@Override
	public <T> CompletableFuture<?> update(String key, Class<T> type, UnaryOperator<T> change) {
		byte[] old = read(key);
		return changed(1, this.jdbc.update("UPDATE entry SET value = ? WHERE key = ? AND value = ?",
				json(change.apply(Json.read(old, type))), key, new String(old, StandardCharsets.UTF_8)));
	}

	@Override
	public CompletableFuture<?> increment(String key) {
		return changed(1, this.jdbc.update("UPDATE entry SET value = value::bigint + 1 WHERE key = ?", key));
	}

	@Override
	public CompletableFuture<?> putBoth(String first, String second, Object value) {
		return changed(2,
				this.jdbc.update("UPDATE entry SET value = ? WHERE key IN (?, ?)", json(value), first, second));
	}

	@Override
	public <T> CompletableFuture<List<T>> list(String prefix, Class<T> type) {
		return CompletableFuture.completedFuture(this.jdbc.query("SELECT value FROM entry WHERE key >= ? AND key < ?",
				(row, index) -> Json.read(row.getBytes(1), type), prefix, prefix + "~"));
	}

	@Override
	public <T> AutoCloseable watch(String key, Class<T> type, Consumer<T> listener) {
		return subscribe(key, (message) -> listener.accept(Json.read(message, type)));
	}

	@Override
	public CompletableFuture<?> putWatched(String key, Object value) {
		return CompletableFuture.completedFuture(this.jdbc.queryForList(
				"WITH put AS (" + PUT + " RETURNING *) SELECT pg_notify('messages', key || ' ' || value) FROM put", key,
				json(value)));
	}

	@Override
	public CompletableFuture<?> publish(String channel, byte[] message) {
		return CompletableFuture.completedFuture(this.jdbc.queryForList("SELECT pg_notify('messages', ?)",
				channel + " " + new String(message, StandardCharsets.UTF_8)));
	}

	@Override
	public AutoCloseable subscribe(String channel, Consumer<byte[]> listener) {
		this.listeners.computeIfAbsent(channel, (key) -> new CopyOnWriteArrayList<>()).add(listener);
		return () -> this.listeners.remove(channel);
	}

	private void listen() {
		try (Connection connection = this.dataSource.getConnection();
				Statement statement = connection.createStatement()) {
			statement.execute("LISTEN messages");
			while (true) {
				for (PGNotification notification : connection.unwrap(PGConnection.class).getNotifications(0)) {
					String[] parts = notification.getParameter().split(" ", 2);
					this.listeners.getOrDefault(parts[0], List.of())
						.forEach((listener) -> listener.accept(parts[1].getBytes(StandardCharsets.UTF_8)));
				}
			}
		}
		catch (SQLException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/** ShedLock cannot wait for a lock, so a caller has to poll. */
	@Override
	public CompletableFuture<?> withLock(String name, Runnable section) throws InterruptedException {
		Optional<SimpleLock> lock = tryLock(name);
		while (lock.isEmpty()) {
			Thread.sleep(1);
			lock = tryLock(name);
		}
		section.run();
		lock.get().unlock();
		return Workload.DONE;
	}

	@Override
	public void elect(String name) {
		Trial.check(tryLock(name).isPresent(), "The only candidate was not elected");
	}

	private Optional<SimpleLock> tryLock(String name) {
		return this.locks.lock(new LockConfiguration(Instant.now(), name, Duration.ofMinutes(1), Duration.ZERO));
	}

	private static CompletableFuture<?> changed(int expected, int rows) {
		Trial.check(rows == expected, "The statement has changed the wrong number of rows");
		return Workload.DONE;
	}

	private static String json(Object value) {
		return new String(Json.write(value), StandardCharsets.UTF_8);
	}

}
