package io.submarine.cluster.internal.actuator.endpoint;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.job.JobRecord;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.job.JobInfo;
import io.submarine.cluster.job.JobRun;
import io.submarine.cluster.job.JobRun.Outcome;
import io.submarine.cluster.metadata.ReadOptions;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.util.function.SingletonSupplier;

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
		Supplier<Set<String>> elections = SingletonSupplier.of(() -> elections(parts));
		List<Job> all = parts.cluster()
			.metadata()
			.list(Keys.JOBS, byte[].class, ReadOptions.local())
			.values()
			.stream()
			.flatMap((value) -> Stream.ofNullable(JobRecord.parse(value)))
			.map((record) -> Job.of(record, parts, elections, showMessages, now))
			.toList();
		List<Job> matching = all.stream().filter((job) -> selection.matches(job.name())).toList();
		Selection.Page<Job> page = selection.page(matching, Job::name);
		return new JobPage(
				matching.size(), new Summary(names(all, Job::overdue), names(all, Job::longRunning),
						names(all, JobPage::hasFailed), names(all, (job) -> job.paused() && !job.removed())),
				page.items(), page.next());
	}

	private static Set<String> elections(ClusterParts parts) {
		Services services = parts.services();
		return (services != null) ? services.locks().tickets(TicketLocks.JOB_ELECTIONS, true).keySet() : Set.of();
	}

	private static boolean hasFailed(Job job) {
		return !job.removed() && !job.disabled()
				&& job.history()
					.stream()
					.map(Run::outcome)
					.filter((outcome) -> outcome != Outcome.RUNNING)
					.limit(1)
					.anyMatch(Outcome.FAILED::equals);
	}

	private static List<String> names(List<Job> jobs, Predicate<Job> condition) {
		return jobs.stream().filter(condition).map(Job::name).sorted().toList();
	}

	record Summary(List<String> overdue, List<String> longRunning, List<String> failed, List<String> paused) {

	}

	record Job(String name, String schedule, boolean paused, boolean disabled, boolean removed, boolean overdue,
			boolean longRunning, @Nullable Instant runRequested, @Nullable Instant nextRun, long missed,
			@Nullable Run lastRun, @Nullable Run lastFailure, List<Run> history) {

		static Job of(JobRecord record, ClusterParts parts, Supplier<Set<String>> elections, boolean showMessages,
				Instant now) {
			JobInfo job = record.toInfo();
			List<Run> history = job.history().stream().map((run) -> Run.of(run, showMessages)).toList();
			Run last = history.isEmpty() ? null : history.get(0);
			JobRun failure = job.lastFailure();
			Services services = parts.services();
			boolean removed = record.control().removed()
					|| (isDueBefore(job, now.minus(REMOVED)) && !elections.get().contains(record.election()));
			boolean active = !removed && !job.disabled();
			boolean longRunning = active && services != null && last != null && last.outcome() == Outcome.RUNNING
					&& Duration.between(last.started(), now).compareTo(services.jobs().longRunThreshold()) > 0;
			return new Job(job.name(), job.schedule(), job.paused(), job.disabled(), removed,
					active && isDueBefore(job, now.minus(OVERDUE)), longRunning, job.runRequested(), job.nextRun(),
					job.missed(), last, (failure != null) ? Run.of(failure, showMessages) : null, history);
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
