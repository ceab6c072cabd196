package io.submarine.docs.jobs;

import java.time.Duration;

import io.submarine.cluster.job.ClusterJobs;
import io.submarine.cluster.job.ClusterScheduler;
import io.submarine.cluster.job.JobRun;
import io.submarine.docs.ExampleDatabase;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.test.annotation.DirtiesContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs the examples for jobs that are registered in code, repeated or retried. */
@SpringBootTest(classes = JobsInCodeTests.Application.class, properties = "reminders.cron=@yearly")
@DirtiesContext
class JobsInCodeTests {

	private static final Duration LIMIT = Duration.ofSeconds(30);

	@Test
	void jobsFollowTheTenantTableDespiteAnInvalidRow(@Autowired JdbcClient jdbc, @Autowired TenantReports reports,
			@Autowired ClusterScheduler scheduler) {
		jdbc.sql("insert into tenant values (1, 'daily', 'UTC'), (2, '@yearly', 'Asia/Tokyo')").update();
		reports.followSchedules();
		assertThat(scheduler.schedules()).containsOnlyKeys("reminders", "report-2");
		jdbc.sql("update tenant set cron = '* * * * * *' where id = 2").update();
		reports.followSchedules();
		await().atMost(LIMIT).until(() -> reports.sent.contains(2L));
		jdbc.sql("delete from tenant").update();
		await().atMost(LIMIT).untilAsserted(() -> {
			reports.followSchedules();
			assertThat(scheduler.schedules()).containsOnlyKeys("reminders");
		});
	}

	@Test
	void retriesOfAMethodBelongToOneRun(@Autowired ClusterJobs jobs, @Autowired Billing billing) {
		jobs.runNow("billing.sendInvoices");
		await().atMost(LIMIT)
			.untilAsserted(() -> assertThat(jobs.find("billing.sendInvoices").orElseThrow().history())
				.extracting(JobRun::outcome)
				.containsExactly(JobRun.Outcome.SUCCEEDED));
		assertThat(billing.invoiceCalls()).isEqualTo(2);
	}

	@EnableAutoConfiguration
	@EnableScheduling
	@Import({ Billing.class, TenantReports.class, ExampleDatabase.class })
	static class Application {

		@Bean
		InitializingBean tenantTable(JdbcClient jdbc) {
			return () -> jdbc.sql("create table tenant (id bigint, cron varchar(99), zone varchar(99))").update();
		}

	}

}
