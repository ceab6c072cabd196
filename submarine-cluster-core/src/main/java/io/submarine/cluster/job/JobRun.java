package io.submarine.cluster.job;

import java.time.Duration;
import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * One execution of a job. The times come from the clock of the instance that ran the job.
 *
 * @param planned the time for which the run was scheduled, or the start time of a manual
 * run
 * @param started when the run started
 * @param ended when the run finished, or {@code null} if it is in progress or was
 * interrupted
 * @param outcome the outcome of the run
 * @param failure the class name of the exception that the job threw, or {@code null}
 * @param message the exception's message and its root cause, shortened to 500 characters,
 * or {@code null}. The message can contain private data
 * @param instance the member ID of the instance that ran the job
 * @param token the fencing token of the job's lock, which identifies the run
 * @param manual whether the run started only because of {@link ClusterJobs#runNow}
 * @param attempt 1 for the first attempt, or a higher number for a
 * {@linkplain RepeatIfInterrupted repetition}, which has the same {@code planned} time
 */
public record JobRun(Instant planned, Instant started, @Nullable Instant ended, Outcome outcome,
		@Nullable String failure, @Nullable String message, String instance, long token, boolean manual, int attempt) {

	/**
	 * Returns how long the run took.
	 * @return the duration, which is never negative, or {@code null} if the run is in
	 * progress or was interrupted
	 */
	public @Nullable Duration duration() {
		if (this.ended == null) {
			return null;
		}
		return this.ended.isAfter(this.started) ? Duration.between(this.started, this.ended) : Duration.ZERO;
	}

	/**
	 * The outcome of a run.
	 */
	public enum Outcome {

		/**
		 * The run is in progress, or it was interrupted and no instance has detected that
		 * yet.
		 */
		RUNNING,

		/**
		 * The method returned normally.
		 */
		SUCCEEDED,

		/**
		 * The method threw an exception.
		 */
		FAILED,

		/**
		 * The instance that ran the job terminated or lost the job's lock before it
		 * recorded the end of the run.
		 */
		INTERRUPTED

	}

}
