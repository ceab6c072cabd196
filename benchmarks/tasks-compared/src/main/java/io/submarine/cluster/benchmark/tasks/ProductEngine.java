package io.submarine.cluster.benchmark.tasks;

import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

import javax.sql.DataSource;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.job.ClusterScheduler;
import io.submarine.cluster.job.JobSchedule;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.task.ClusterTasks;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.TaskHandler;

import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;

/** This library in a Spring Boot application, in either mode. */
final class ProductEngine implements Engine {

	private static final String TYPE = "empty";

	private static final int BATCH = 100;

	private final List<ConfigurableApplicationContext> contexts = new ArrayList<>();

	private final String[] arguments;

	private final ClusterTasks tasks;

	ProductEngine(String[] arguments) {
		this.arguments = arguments;
		resize(1);
		this.tasks = bean(ClusterTasks.class);
	}

	/** Starts or stops instances until this process has the given number. */
	void resize(int count) {
		while (this.contexts.size() < count) {
			this.contexts.add(new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
				.bannerMode(Banner.Mode.OFF)
				.properties("spring.application.name=benchmark", "benchmark.url=" + this.arguments[1],
						"benchmark.context=" + this.contexts.size(), "submarine.cluster.tasks.max-size=256MB",
						"submarine.cluster.jobs.max-concurrent-runs=" + JOB_THREADS)
				.run(Arrays.copyOfRange(this.arguments, 2, this.arguments.length)));
		}
		while (this.contexts.size() > count) {
			this.contexts.remove(count).close();
		}
	}

	@Override
	public void enqueue(String data) {
		this.tasks.enqueue(Task.of(TYPE, data));
	}

	@Override
	public void enqueueAll(List<String> data) {
		commit(TYPE, data);
	}

	/** Stores tasks that have no handler. With its quotes, their JSON has 200 bytes. */
	void storeWaitingTasks(int count) {
		commit("waiting", Collections.nCopies(count, "x".repeat(198)));
	}

	private void commit(String type, List<String> data) {
		for (int from = 0; from < data.size(); from += BATCH) {
			Transaction transaction = Transaction.create();
			for (String each : data.subList(from, Math.min(from + BATCH, data.size()))) {
				transaction = transaction.thenEnqueue(Task.of(type, each));
			}
			bean(Cluster.class).metadata().withTimeout(Duration.ofMinutes(1)).commit(transaction);
		}
	}

	@Override
	public void scheduleJobs(int count, String cron) {
		for (int i = 0; i < count; i++) {
			int id = i;
			bean(ClusterScheduler.class).schedule("job-" + id, JobSchedule.cron(cron, ZoneOffset.UTC),
					() -> Recorder.current().runJob(id));
		}
	}

	@Override
	public PlatformTransactionManager transactionManager() {
		return bean(PlatformTransactionManager.class);
	}

	private <T> T bean(Class<T> type) {
		return this.contexts.get(0).getBean(type);
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

		@Bean
		@ConditionalOnExpression("'${submarine.server.addr}' == 'database:benchmark' or ${benchmark.callers:0} > 0")
		DataSource dataSource(Environment environment) {
			return TaskProcess.pool(environment.getRequiredProperty("benchmark.url"));
		}

		@Bean
		@ConditionalOnProperty("benchmark.callers")
		JdbcTransactionManager transactionManager(DataSource dataSource) {
			return new JdbcTransactionManager(dataSource);
		}

		@Bean
		@ConditionalOnBooleanProperty("benchmark.worker")
		Handler handler() {
			return new Handler();
		}

	}

	static class Handler {

		@TaskHandler(value = TYPE, concurrency = THREADS)
		void run(String data) {
			Recorder.current().runTask(data);
		}

	}

}
