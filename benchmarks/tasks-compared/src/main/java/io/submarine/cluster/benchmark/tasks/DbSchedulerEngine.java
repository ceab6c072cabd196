package io.submarine.cluster.benchmark.tasks;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.SchedulerBuilder;
import com.github.kagkarlsson.scheduler.SchedulerName;
import com.github.kagkarlsson.scheduler.task.Task;
import com.github.kagkarlsson.scheduler.task.TaskInstance;
import com.github.kagkarlsson.scheduler.task.helper.OneTimeTask;
import com.github.kagkarlsson.scheduler.task.helper.RecurringTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.github.kagkarlsson.scheduler.task.schedule.Schedules;

import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;

/** db-scheduler, with the polling strategy that it recommends for a high throughput. */
public final class DbSchedulerEngine implements Engine {

	/** The index for priorities is omitted, because it would only slow the writes. */
	private static final String SCHEMA = """
			CREATE TABLE IF NOT EXISTS scheduled_tasks (
				task_name TEXT, task_instance TEXT, task_data BYTEA, priority SMALLINT, version BIGINT NOT NULL,
				execution_time TIMESTAMPTZ NOT NULL, picked BOOLEAN NOT NULL, picked_by TEXT,
				last_heartbeat TIMESTAMPTZ, last_success TIMESTAMPTZ, last_failure TIMESTAMPTZ,
				consecutive_failures INTEGER, PRIMARY KEY (task_name, task_instance));
			CREATE INDEX IF NOT EXISTS by_execution_time ON scheduled_tasks (execution_time);
			CREATE INDEX IF NOT EXISTS by_heartbeat ON scheduled_tasks (last_heartbeat)""";

	private final OneTimeTask<String> task = Tasks.oneTime("empty", String.class)
		.execute((instance, context) -> Recorder.current().runTask(instance.getData()));

	private final DataSource dataSource;

	private Scheduler scheduler;

	DbSchedulerEngine(DataSource dataSource) {
		// Its Spring Boot starter uses the same proxy to join the caller's transaction.
		this.dataSource = (Callers.MAX > 0) ? new TransactionAwareDataSourceProxy(dataSource) : dataSource;
		this.scheduler = builder().build();
		this.scheduler.start();
	}

	private SchedulerBuilder builder() {
		return builder(this.dataSource, this.task);
	}

	/** Creates the table if it is missing, and configures a scheduler for some tasks. */
	public static SchedulerBuilder builder(DataSource dataSource, Task<?>... tasks) {
		try (Connection connection = dataSource.getConnection(); Statement statement = connection.createStatement()) {
			statement.execute(SCHEMA);
		}
		catch (SQLException ex) {
			throw new IllegalStateException(ex);
		}
		return Scheduler.create(dataSource, tasks)
			.schedulerName(new SchedulerName.Fixed("process-" + ProcessHandle.current().pid()))
			.threads(THREADS)
			.pollUsingLockAndFetch(1.0, 4.0)
			.pollingInterval(Duration.ofMillis(100))
			.enableImmediateExecution();
	}

	@Override
	public void enqueue(String data) {
		this.scheduler.scheduleIfNotExists(instance(data), Instant.now());
	}

	@Override
	public void enqueueAll(List<String> data) {
		this.scheduler.scheduleBatch(data.stream().<TaskInstance<?>>map(this::instance), Instant.now());
	}

	private TaskInstance<String> instance(String data) {
		return this.task.instance(UUID.randomUUID().toString(), data);
	}

	@Override
	public void scheduleJobs(int count, String cron) {
		List<RecurringTask<Void>> jobs = IntStream.range(0, count)
			.mapToObj((id) -> Tasks.recurring("job-" + id, Schedules.cron(cron, ZoneOffset.UTC))
				.execute((instance, context) -> Recorder.current().runJob(id)))
			.toList();
		restart(builder().threads(JOB_THREADS).startTasks(jobs));
	}

	@Override
	public PlatformTransactionManager transactionManager() {
		return new JdbcTransactionManager(this.dataSource);
	}

	@Override
	public void expectCrash() {
		restart(builder().heartbeatInterval(Duration.ofSeconds(2)).missedHeartbeatsLimit(4));
	}

	private void restart(SchedulerBuilder builder) {
		this.scheduler.stop();
		this.scheduler = builder.build();
		this.scheduler.start();
	}

}
