package io.submarine.cluster.internal.actuator.endpoint;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.TaskView;
import io.submarine.cluster.internal.task.TaskViews;
import io.submarine.cluster.job.JobInfo;
import io.submarine.cluster.job.JobRun;
import io.submarine.cluster.job.JobRun.Outcome;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.OperationResponseBody;

/**
 * A page of the jobs of all instances.
 *
 * @param total the number of jobs that match the selection
 * @param summary the jobs that need attention, regardless of the selection
 * @param jobs the jobs on this page
 * @param next the {@code after} parameter for the next page, or null on the last page
 */
record JobPage(int total, Summary summary, List<Job> jobs, @Nullable String next) implements OperationResponseBody {

	/**
	 * The delay after which a run is shown as overdue. Moving a job to another instance
	 * takes much less time.
	 */
	private static final Duration OVERDUE = Duration.ofMinutes(1);

	/**
	 * The delay after which a job without any instance is assumed to have been removed
	 * from the application.
	 */
	private static final Duration REMOVED = Duration.ofDays(1);

	static JobPage of(ClusterParts parts, Selection selection, boolean showMessages, Instant now) {
		Services services = parts.services();
		List<Job> all = (services == null) ? List.of()
				: services.jobs()
					.views(Query.Consistency.LOCAL)
					.stream()
					.map((view) -> Job.of(view, services.engine().settings().longRunThreshold(), showMessages, now))
					.toList();
		List<Job> matching = all.stream().filter((job) -> selection.matches(job.name())).toList();
		Selection.Page<Job> page = selection.page(matching, Job::name);
		return new JobPage(
				matching.size(), new Summary(names(all, Job::overdue), names(all, Job::longRunning),
						names(all, Job::failed), names(all, (job) -> job.paused() && !job.removed())),
				page.items(), page.next());
	}

	private static List<String> names(List<Job> jobs, Predicate<Job> condition) {
		return jobs.stream().filter(condition).map(Job::name).sorted().toList();
	}

	record Summary(List<String> overdue, List<String> longRunning, List<String> failed, List<String> paused) {

	}

	record Job(String name, String schedule, boolean paused, boolean disabled, boolean removed, boolean overdue,
			boolean longRunning, boolean failed, @Nullable Instant runRequested, @Nullable Instant nextRun, long missed,
			@Nullable Run lastRun, @Nullable Run lastFailure, List<Run> history) {

		static Job of(TaskView view, Duration longRunThreshold, boolean showMessages, Instant now) {
			JobInfo job = TaskViews.job(view);
			List<Run> history = job.history().stream().map((run) -> Run.of(run, showMessages)).toList();
			Run last = history.isEmpty() ? null : history.get(0);
			JobRun failure = job.lastFailure();
			boolean removed = view.getTask().getRecurrence().getSchedule().hasRemoved()
					|| (isDueBefore(job, now.minus(REMOVED)) && view.getWorkers() == 0);
			boolean active = !removed && !job.disabled();
			boolean longRunning = active && last != null && last.outcome() == Outcome.RUNNING
					&& Duration.between(last.started(), now).compareTo(longRunThreshold) > 0;
			return new Job(job.name(), job.schedule(), job.paused(), job.disabled(), removed,
					active && isDueBefore(job, now.minus(OVERDUE)), longRunning, !removed && TaskViews.hasFailed(view),
					job.runRequested(), job.nextRun(), job.missed(), last,
					(failure != null) ? Run.of(failure, showMessages) : null, history);
		}

		private static boolean isDueBefore(JobInfo job, Instant time) {
			return Stream.concat(Stream.ofNullable(job.nextRun()), Stream.ofNullable(job.runRequested()))
				.anyMatch(time::isAfter);
		}

	}

	record Run(Instant planned, Instant started, @Nullable Instant ended, @Nullable Duration duration, Outcome outcome,
			@Nullable String failure, @Nullable String message, String instance, long token, boolean manual,
			int attempt) {

		static Run of(JobRun run, boolean showMessage) {
			return new Run(run.planned(), run.started(), run.ended(), run.duration(), run.outcome(), run.failure(),
					showMessage ? run.message() : null, run.instance(), run.token(), run.manual(), run.attempt());
		}

	}

}
