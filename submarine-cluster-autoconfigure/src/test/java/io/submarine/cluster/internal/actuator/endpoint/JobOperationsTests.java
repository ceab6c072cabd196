package io.submarine.cluster.internal.actuator.endpoint;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.submarine.cluster.internal.actuator.endpoint.ClusterEndpoint.ShowEntries;
import io.submarine.cluster.internal.actuator.metrics.ClusterMetrics;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.integration.scheduling.ScheduledJobsRegistrar;
import io.submarine.cluster.job.ClusterJobs;
import io.submarine.cluster.job.ClusterScheduler;
import io.submarine.cluster.job.JobInfo;
import io.submarine.cluster.job.JobSchedule;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.testing.Instances;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.task.ThreadPoolTaskSchedulerCustomizer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests the job API and the endpoint with Spring Boot's scheduler and a real server. */
@Tag("server")
class JobOperationsTests {

	private static final String NAME = "spring.application.name=shop";

	private static final String REPORT = "shop/work.report";

	private static final String HANG = "shop/work.hang";

	@RegisterExtension
	final Instances instances = new Instances(TaskSchedulingAutoConfiguration.class, ScheduledJobsRegistrar.class);

	@Test
	void hangingJobIsReportedWhileAnotherJobRunsWithItsLockDecoratorAndErrorHandler() {
		ConfigurableApplicationContext context = this.instances.start(Work.class, NAME);
		Work work = context.getBean(Work.class);
		assertThat(ClusterDescriptors.Status.of(parts(context)).application()).isEqualTo("shop");
		ClusterJobs jobs = context.getBean(ClusterJobs.class);
		try {
			jobs.runNow(HANG);
			await().until(work.hanging::isDone);
			jobs.runNow(REPORT);
			await().until(() -> !work.handled.isEmpty());
			assertThat(work.handled).singleElement().asString().endsWith("SECRET of tenant, locked: true");
			jobs.runNow(HANG);
			assertThat(page(context, Duration.ZERO).summary().overdue()).isEmpty();
			assertThat(page(context, Duration.ofMinutes(2)).summary().overdue()).containsExactly(HANG);
			assertThat(page(context, Duration.ofMinutes(2)).summary().longRunning()).isEmpty();
			assertThat(page(context, Duration.ofMinutes(16)).summary().longRunning()).contains(HANG);
			context.getBean(ClusterScheduler.class).schedule("other", JobSchedule.cron("0 0 3 29 2 *"), () -> {
			});
			assertThat(jobs.find("other")).isPresent();
			JobPage.Summary later = page(context, Duration.ofDays(2)).summary();
			assertThat(later.overdue()).contains(HANG);
			assertThat(later.longRunning()).contains(HANG);
			await().until(() -> parts(context).services().engine().monitor().overdue(HANG).toMillis() > 0);
		}
		finally {
			work.released.complete(null);
		}
	}

	@Test
	void endpointControlsARemoteJobAndShowsErrorMessagesOnlyWhenShowEntriesIsValues() {
		ConfigurableApplicationContext operator = this.instances.start();
		this.instances.start(Work.class, NAME);
		ClusterJobs jobs = operator.getBean(ClusterJobs.class);
		await().untilAsserted(() -> assertThat(jobs.list()).extracting(JobInfo::name).containsExactly(HANG, REPORT));
		assertThat(operate(operator, "pause-job", "")).isEqualTo(400);
		assertThat(operate(operator, "pause-job", "shop/unknown")).isEqualTo(404);
		assertThat(operate(operator, "pause-job", REPORT)).isEqualTo(200);
		assertThat(operate(operator, "run-job", REPORT)).isEqualTo(200);
		await().until(() -> page(operator, Duration.ZERO).summary().failed().contains(REPORT));
		assertThat(jobs.find(REPORT).orElseThrow().paused()).isTrue();
		for (ShowEntries shown : ShowEntries.values()) {
			for (String part : List.of("jobs", "changes", "entries")) {
				String json = JsonMapper.shared()
					.writeValueAsString(web(operator, shown)
						.look(null, "submarine-server", part, null, null, part.equals("entries") ? "_cluster/" : null,
								null)
						.getBody());
				assertThat(json.contains("SECRET")).as("%s with %s", part, shown)
					.isEqualTo(shown == ShowEntries.VALUES && part.equals("jobs"));
			}
		}
		assertThat(operate(operator, "resume-job", REPORT)).isEqualTo(200);
		await().until(() -> jobs.find(REPORT).orElseThrow().nextRun() != null);
	}

	@Test
	void jobIsFailingFromItsFailedRunUntilItIsPaused() {
		ConfigurableApplicationContext context = this.instances.start(Work.class, NAME);
		MeterRegistry meters = new SimpleMeterRegistry();
		new ClusterMetrics(List.of(parts(context)), null).bindTo(meters);
		ClusterJobs jobs = context.getBean(ClusterJobs.class);
		Gauge failing = meters.get("submarine.cluster.jobs.failing").tag("name", REPORT).gauge();
		assertThat(failing.value()).isZero();
		jobs.runNow(REPORT);
		await().until(() -> failing.value() == 1);
		assertThat(meters.get("submarine.cluster.jobs.failing").tag("name", HANG).gauge().value()).isZero();
		jobs.pause(REPORT);
		await().until(() -> failing.value() == 0);
	}

	@Test
	void disabledAndRemovedJobsAreNotOverdue() {
		ConfigurableApplicationContext operator = this.instances.start();
		ClusterJobs jobs = operator.getBean(ClusterJobs.class);
		Duration muchLater = Duration.ofDays(3_000);
		ConfigurableApplicationContext old = this.instances.start(Work.class, NAME);
		await().until(() -> page(operator, muchLater).summary().overdue().size() == 2);
		old.close();
		await().until(() -> page(operator, muchLater).jobs().stream().allMatch(JobPage.Job::removed));
		this.instances.start(Work.class, NAME, "cron=-");
		await().until(() -> jobs.list().stream().allMatch(JobInfo::disabled));
		assertThat(page(operator, muchLater).jobs()).noneMatch((job) -> job.overdue() || job.removed());
	}

	@Test
	void historyOfAJobIsNotLimitedByTheMaximumValueSize() {
		ConfigurableApplicationContext context = this.instances.start(Work.class, NAME,
				"submarine.cluster.metadata.max-value-size=1KB");
		for (int i = 1; i <= 8; i++) {
			int runs = i;
			context.getBean(ClusterJobs.class).runNow(REPORT);
			await().until(() -> context.getBean(Work.class).handled.size() == runs);
		}
		await().untilAsserted(
				() -> assertThat(context.getBean(ClusterJobs.class).find(REPORT).orElseThrow().history()).hasSize(8)
					.allMatch((run) -> run.message() != null));
	}

	private static ClusterParts parts(ConfigurableApplicationContext context) {
		ClusterInstance instance = context.getBean(ClusterInstance.class);
		return ClusterParts.of(instance, List.of(instance));
	}

	private static JobPage page(ConfigurableApplicationContext context, Duration later) {
		return JobPage.of(parts(context), Selection.of(null, null, null, 100), false, Instant.now().plus(later));
	}

	private static ClusterEndpointWebExtension web(ConfigurableApplicationContext context, ShowEntries shown) {
		return new ClusterEndpointWebExtension(new ClusterEndpoint(List.of(parts(context)), shown, null), true, Map::of,
				new EndpointAccess(List.of(), () -> false));
	}

	private static int operate(ConfigurableApplicationContext context, String operation, String job) {
		return web(context, ShowEntries.NONE)
			.operate(null, "submarine-server", operation, null, null, null, null, null, null, null, job, null, null)
			.getStatus();
	}

	@Component("work")
	@EnableScheduling
	static class Work {

		private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

		final List<Throwable> handled = new CopyOnWriteArrayList<>();

		final CompletableFuture<Void> hanging = new CompletableFuture<>();

		final CompletableFuture<Void> released = new CompletableFuture<>();

		@Bean
		ThreadPoolTaskSchedulerCustomizer customizer() {
			return (scheduler) -> {
				scheduler.setErrorHandler(this.handled::add);
				scheduler.setTaskDecorator((task) -> () -> {
					TENANT.set("tenant");
					task.run();
					TENANT.remove();
				});
			};
		}

		@Scheduled(cron = "${cron:0 0 3 29 2 *}", scheduler = "clusterScheduler")
		void hang() {
			this.hanging.complete(null);
			this.released.join();
		}

		@Scheduled(cron = "${cron:0 0 3 29 2 *}", scheduler = "clusterScheduler")
		void report() {
			throw new IllegalStateException(
					"SECRET of %s, locked: %s".formatted(TENANT.get(), ClusterLock.current().orElseThrow().isHeld()));
		}

	}

}
