package io.submarine.cluster.internal.actuator.metrics;

import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.micrometer.core.instrument.Meter;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.task.JobMonitor;
import io.submarine.cluster.job.ClusterScheduler;

/**
 * Registers the meters of each job and task handler. The tag is called "name" because
 * Prometheus uses the label "job" to identify the scrape target.
 */
final class JobMeters implements JobMonitor.Observer {

	private final JobMonitor jobs;

	private final Meters meters;

	/** Searching the registry for each removed job would take quadratic time. */
	private final Map<String, Set<Meter.Id>> byJob = new ConcurrentHashMap<>();

	JobMeters(JobMonitor jobs, Meters meters) {
		this.jobs = jobs;
		this.meters = meters;
		meters.registry()
			.config()
			.onMeterAdded((meter) -> index(meter.getId(), true))
			.onMeterRemoved((meter) -> index(meter.getId(), false));
		meters.registry().forEachMeter((meter) -> index(meter.getId(), true));
	}

	private void index(Meter.Id id, boolean added) {
		boolean own = id.getName().startsWith(Meters.PREFIX + "jobs.")
				&& this.meters.tags().stream().allMatch(id.getTags()::contains);
		// Spring's observation for scheduled tasks registers timers for each job.
		boolean observed = ClusterScheduler.class.getName().equals(id.getTag("code.namespace"));
		String job = own ? id.getTag("name") : observed ? id.getTag("code.function") : null;
		if (job != null) {
			this.byJob.compute(job, (name, known) -> {
				Set<Meter.Id> ids = new HashSet<>((known != null) ? known : Set.of());
				boolean changed = added ? ids.add(id) : ids.remove(id);
				return !changed ? known : ids.isEmpty() ? null : ids;
			});
		}
	}

	@Override
	public void jobAdded(String job) {
		Meters named = this.meters.with("name", job);
		named.time("jobs.overdue", "Time since a run that no instance has started yet became due",
				() -> this.jobs.overdue(job));
		TaskKey key = TaskKeys.job(job);
		named.time("jobs.running", "Duration of the run that is in progress on this instance",
				() -> this.jobs.running(key));
		named.gauge("jobs.failing", "Whether the last run of a job has failed on any instance (1) or not (0)",
				() -> this.jobs.isFailing(job) ? 1 : 0);
		for (JobMonitor.Cause cause : JobMonitor.Cause.values()) {
			named.with("cause", cause.name().toLowerCase(Locale.ROOT))
				.count("jobs.missed", "Number of scheduled runs of a job that did not start or were interrupted",
						() -> this.jobs.missed(job, cause));
		}
	}

	@Override
	public void jobRemoved(String job) {
		this.byJob.getOrDefault(job, Set.of()).forEach(this.meters.registry()::remove);
	}

	@Override
	public void handlerAdded(String type) {
		TaskKey key = TaskKeys.of(type, "");
		this.meters.with("type", type)
			.time("handlers.running", "Duration of the oldest task of a type that is running on this instance",
					() -> this.jobs.running(key));
	}

}
