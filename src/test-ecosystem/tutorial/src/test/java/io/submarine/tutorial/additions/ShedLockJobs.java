package io.submarine.tutorial.additions;

import java.io.IOException;

import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;

import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/**
 * Schedules the measured jobs with ShedLock. The maximum lock time is short for runs of
 * up to twelve seconds, which favors ShedLock after a crash.
 */
@EnableSchedulerLock(defaultLockAtMostFor = "30s", defaultLockAtLeastFor = "3s")
public class ShedLockJobs {

	private final RecordedWork work;

	ShedLockJobs(RecordedWork work) {
		Assert.state(!ClassUtils.isPresent("io.submarine.cluster.job.ClusterJobs", null),
				"The alternative must not have the library on its class path.");
		this.work = work;
	}

	@Bean
	static LockProvider lockProvider(JdbcTemplate jdbc) {
		return new JdbcTemplateLockProvider(
				JdbcTemplateLockProvider.Configuration.builder().withJdbcTemplate(jdbc).usingDbTime().build());
	}

	@Scheduled(cron = RecordedWork.FREQUENT_CRON)
	@SchedulerLock(name = "frequent")
	public void frequent() throws IOException {
		this.work.run(RecordedWork.FREQUENT);
	}

	@Scheduled(cron = RecordedWork.RARE_CRON, zone = "UTC")
	@SchedulerLock(name = "rare", lockAtLeastFor = "30s")
	public void rare() throws IOException {
		this.work.run(RecordedWork.RARE);
	}

}
