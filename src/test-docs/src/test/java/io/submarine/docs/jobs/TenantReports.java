package io.submarine.docs.jobs;

import java.time.ZoneId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.job.ClusterScheduler;
import io.submarine.cluster.job.JobSchedule;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;

/** A program in which every instance polls a table, and registers its rows as jobs. */
class TenantReports {

	private static final Logger logger = LoggerFactory.getLogger(TenantReports.class);

	final List<Long> sent = new CopyOnWriteArrayList<>();

	private final ClusterScheduler scheduler;

	private final JdbcClient jdbc;

	TenantReports(ClusterScheduler scheduler, JdbcClient jdbc) {
		this.scheduler = scheduler;
		this.jdbc = jdbc;
	}

	private void sendReport(long tenant) {
		this.sent.add(tenant);
	}

	// This method runs on every instance, so that all instances follow the table.
	@Scheduled(cron = "7/10 * * * * *")
	synchronized void followSchedules() {
		Set<String> obsolete = new HashSet<>(this.scheduler.schedules().keySet());
		for (Tenant tenant : this.jdbc.sql("select id, cron, zone from tenant").query(Tenant.class).list()) {
			String name = "report-" + tenant.id();
			boolean registered = obsolete.remove(name);
			try {
				JobSchedule schedule = JobSchedule.cron(tenant.cron(), ZoneId.of(tenant.zone()));
				if (registered) {
					this.scheduler.reschedule(name, schedule);
				}
				else {
					this.scheduler.schedule(name, schedule, () -> sendReport(tenant.id()));
				}
			}
			catch (RuntimeException ex) {
				logger.warn("Ignoring the invalid schedule of tenant {}: {}", tenant.id(), ex.toString());
			}
		}
		obsolete.stream().filter((name) -> name.startsWith("report-")).forEach(this.scheduler::remove);
	}

	record Tenant(long id, String cron, String zone) {
	}

}
