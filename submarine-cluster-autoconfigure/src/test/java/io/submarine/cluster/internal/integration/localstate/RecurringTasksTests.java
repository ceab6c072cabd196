package io.submarine.cluster.internal.integration.localstate;

import java.time.Duration;
import java.util.Set;

import org.junit.jupiter.api.Test;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

import static org.assertj.core.api.Assertions.assertThat;

class RecurringTasksTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner().withBean(Scheduling.class);

	@Test
	void tasksOfASchedulingConfigurerAreNamedAfterTheirBeanOrClass() {
		assertFindings(this.runner.withBean("reminders", Reminders.class), "scheduled-task:" + Cleanup.class.getName(),
				"scheduled-task:reminders");
	}

	@Test
	void configurerIsReportedIfItSchedulesTasksItself() {
		assertFindings(this.runner.withBean("dynamic", Dynamic.class), "task-scheduler:dynamic");
	}

	@Test
	void configurerThatIsALambdaExpressionIsReportedIfItSchedulesTasksItself() {
		assertFindings(this.runner.withUserConfiguration(Lambda.class), "task-scheduler:configurer");
	}

	@Test
	void beanWithAPrivateSchedulerIsReported() {
		assertFindings(this.runner.withBean("own", OwnScheduler.class), "task-scheduler:own");
	}

	@Test
	void annotatedMethodIsReportedOnlyOnce() {
		assertFindings(this.runner.withBean("annotated", Annotated.class), "scheduled:annotated.run");
	}

	@Test
	void configurerThatOnlySelectsASchedulerOrAddsOneTimeTasksIsNotReported() {
		assertFindings(this.runner.withBean(Harmless.class));
	}

	private static void assertFindings(ApplicationContextRunner runner, String... ids) {
		runner.run((context) -> assertThat(
				new LocalStateReport(context.getBeanFactory(), null, Set.of(), Set.of()).inspect())
			.extracting(Finding::id)
			.containsExactly(ids));
	}

	@EnableScheduling
	static class Scheduling {

		@Bean
		ThreadPoolTaskScheduler taskScheduler() {
			return new ThreadPoolTaskScheduler();
		}

	}

	static class Reminders implements SchedulingConfigurer {

		@Override
		public void configureTasks(ScheduledTaskRegistrar registrar) {
			registrar.addCronTask(() -> {
			}, "@yearly");
			registrar.addFixedRateTask(new Cleanup(), Duration.ofDays(1));
		}

	}

	static class Cleanup implements Runnable {

		@Override
		public void run() {
		}

	}

	record Dynamic(TaskScheduler scheduler) implements SchedulingConfigurer {

		@Override
		public void configureTasks(ScheduledTaskRegistrar registrar) {
			registrar.setScheduler(this.scheduler);
			registrar.scheduleCronTask(new CronTask(new Cleanup(), "@yearly"));
		}

	}

	record Harmless(TaskScheduler scheduler) implements SchedulingConfigurer {

		@Override
		public void configureTasks(ScheduledTaskRegistrar registrar) {
			registrar.setScheduler(this.scheduler);
			registrar.addOneTimeTask(new Cleanup(), Duration.ofDays(1));
		}

	}

	static class Lambda {

		@Bean
		SchedulingConfigurer configurer() {
			return (registrar) -> registrar.scheduleCronTask(new CronTask(new Cleanup(), "@yearly"));
		}

	}

	static class OwnScheduler {

		final TaskScheduler scheduler = new ThreadPoolTaskScheduler();

	}

	static class Annotated {

		@Scheduled(cron = "@yearly")
		void run() {
		}

	}

}
