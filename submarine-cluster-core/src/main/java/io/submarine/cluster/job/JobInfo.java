package io.submarine.cluster.job;

import java.time.Instant;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * An immutable view of a job's state and history.
 *
 * @param name the name of the job
 * @param schedule a description of the schedule, which is intended only for display
 * @param paused whether the job is {@linkplain ClusterJobs#pause paused}
 * @param disabled whether the running instances disable the job with the cron expression
 * {@code -}, or have {@linkplain ClusterScheduler#remove removed} the job
 * @param runRequested when a manual run that has not started yet was requested, or
 * {@code null}
 * @param nextRun the time of the next scheduled run, or {@code null} if there is none or
 * the time is not known yet
 * @param missed the total number of missed runs, and of interrupted runs that were not
 * repeated
 * @param history up to ten of the most recent runs, newest first, including a run in
 * progress
 * @param lastFailure the most recent run that threw an exception, even if it is no longer
 * in the history, or {@code null}
 */
public record JobInfo(String name, String schedule, boolean paused, boolean disabled, @Nullable Instant runRequested,
		@Nullable Instant nextRun, long missed, List<JobRun> history, @Nullable JobRun lastFailure) {
}
