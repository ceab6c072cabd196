/**
 * Runs each scheduled job on only one instance of the cluster. Start reading at
 * {@link io.submarine.cluster.internal.job.Jobs}. The
 * {@code internal.integration.scheduling} package creates the jobs from Spring's
 * {@code @Scheduled} methods and from the calls of {@code ClusterScheduler}. Each of
 * these two kinds forms a {@code JobGroup}.
 * <p>
 * Each job has a lock, which is held during a run, and a {@code JobRecord} in the
 * key-value store. The lock and the record provide the safety guarantees. An election
 * only decides which instance sets the timers. Instances with the same jobs in a group
 * share one election, so every job has an election leader that is able to run it. If the
 * leaders of two elections have a job in common, the lock and the record prevent
 * duplicate runs. An instance removes a job from its set while a run that has lost its
 * lock delays the next run.
 * <h2>Protocol</h2> {@code JobTimer} reads the job's record, creates the record if it
 * does not exist, and waits until the job is due. The timer then submits an
 * {@code Attempt} to the application's task scheduler. If the scheduler is busy, the
 * attempt moves to a spare thread. Only when a thread is available does the attempt
 * perform the following steps:
 * <ol>
 * <li>Acquire the job's lock without waiting. If the lock is taken or a request fails,
 * the timer retries shortly afterward. A run remains due until its start has been
 * recorded.</li>
 * <li>Read the record. If it contains a run that started but never finished, that run was
 * interrupted, and a job that has opted in repeats it.</li>
 * <li>Log any missed runs, and only <i>then</i> store the scheduled time and the start
 * time of the new run. This write is conditional on the lock still existing and on the
 * record being unchanged.</li>
 * <li>Run the job if the lock is still held.</li>
 * <li>Store the end time and the outcome, provided that the record still shows the run,
 * and release the lock.</li>
 * </ol>
 * <p>
 * An attempt never calls the timer, which only waits for the attempt's result. Both leave
 * all decisions about due, missed and skipped runs to {@code JobPlanner}, access the
 * record through {@code JobStore}, and report to {@code JobProgress}, which the metrics
 * read.
 * <h2>Instructions</h2> {@code JobControl}, {@code DisabledJob} and {@code RemovedJob}
 * change the record with a compare-and-set operation but without the lock, so a hung job
 * can be paused. {@code JobFeed} then wakes the timer. The write that starts a run also
 * removes a request for a manual run, so each request starts at most one run.
 * <h2>Invariants</h2>
 * <ol>
 * <li><b>Each scheduled cron run starts at most once</b>, apart from a limited number of
 * repetitions that the job has asked for. A run starts only after a write has advanced
 * the record past the run's scheduled time. The record never moves backward, unless it is
 * more than ten minutes ahead of an instance's clock or the cluster's data is
 * replaced.</li>
 * <li><b>No scheduled cron run is dropped without being reported.</b> The record advances
 * past a run that did not start only after that run has been logged. If the start of a
 * run was recorded but the job may not have executed, the end of the run is not recorded,
 * so the run is later reported as interrupted.</li>
 * </ol>
 * <h2>Threading</h2> All protocol steps run on a single loop and never block. Only {@code
 * Attempt.run} blocks, and it runs on an application thread. The loop has its own thread.
 * If that thread stalls, {@code JobWatchdog} withdraws the instance from the election.
 */
@NullMarked
package io.submarine.cluster.internal.job;

import org.jspecify.annotations.NullMarked;
