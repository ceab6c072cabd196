package io.submarine.cluster.internal.actuator.metrics;

import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.search.Search;
import io.submarine.cluster.internal.task.JobMonitor;
import io.submarine.cluster.job.ClusterScheduler;

/**
 * Registers the meters of each job. The tag is called "name" because Prometheus uses the
 * label "job" to identify the scrape target.
 */
record JobMeters(JobMonitor jobs, Meters meters) implements JobMonitor.Observer {

	@Override
	public void jobAdded(String job) {
		Meters named = this.meters.with("name", job);
		named.time("jobs.overdue", "Time since a run that this instance has not started yet became due",
				() -> this.jobs.overdue(job));
		named.time("jobs.running", "Duration of the run that is in progress on this instance",
				() -> this.jobs.running(job));
	}

	@Override
	public void jobRemoved(String job) {
		List.of("jobs.overdue", "jobs.running", "jobs.missed").forEach(this.meters.with("name", job)::remove);
		// These are the timers of Spring's observation for scheduled tasks.
		MeterRegistry registry = this.meters.registry();
		Search.in(registry)
			.tags("code.namespace", ClusterScheduler.class.getName(), "code.function", job)
			.meters()
			.forEach(registry::remove);
	}

	@Override
	public void counterAdded(String job, JobMonitor.Cause cause, LongSupplier missed) {
		this.meters.with("name", job)
			.with("cause", cause.name().toLowerCase(Locale.ROOT))
			.count("jobs.missed", "Number of scheduled runs of a job that did not start or were interrupted",
					missed::getAsLong);
	}

}
