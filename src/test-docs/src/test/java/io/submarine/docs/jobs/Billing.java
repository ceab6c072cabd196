package io.submarine.docs.jobs;

import java.util.concurrent.atomic.AtomicInteger;

import io.submarine.cluster.job.ClusterScheduler;
import io.submarine.cluster.job.JobOptions;
import io.submarine.cluster.job.JobSchedule;
import io.submarine.cluster.job.RepeatIfInterrupted;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.Scheduled;

/** The examples of {@code docs/jobs.md} for jobs in code and for repetitions. */
@Configuration("billing")
@EnableResilientMethods
class Billing {

	private final AtomicInteger invoiceCalls = new AtomicInteger();

	@Bean
	ApplicationRunner reminders(ClusterScheduler scheduler, @Value("${reminders.cron}") String cron) {
		return (arguments) -> scheduler.schedule("reminders", JobSchedule.cron(cron), this::sendReminders);
	}

	@Scheduled(cron = "0 0 2 * * *", zone = "UTC", scheduler = "clusterScheduler")
	@JobOptions(name = "billing.sendInvoices", timeout = "30m")
	@RepeatIfInterrupted
	@Retryable(maxRetries = 2, delay = 1000)
	public void sendDueInvoices() {
		sendUnsentInvoices();
	}

	int invoiceCalls() {
		return this.invoiceCalls.get();
	}

	private void sendReminders() {
	}

	private void sendUnsentInvoices() {
		if (this.invoiceCalls.incrementAndGet() == 1) {
			throw new IllegalStateException("The mail server is busy");
		}
	}

}
