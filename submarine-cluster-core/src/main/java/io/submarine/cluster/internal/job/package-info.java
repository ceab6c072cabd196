/**
 * Scheduled jobs that run on one instance. Start at
 * {@link io.submarine.cluster.internal.job.Jobs}; {@code bridge.scheduling} makes them of
 * Spring's {@code @Scheduled} methods.
 * <p>
 * Each job has a lock, which is held during a run, and a stored {@code JobRecord}. These
 * two give safety. An election only decides which instance sets timers. Instances with
 * the same set of jobs share one election, so each job has a leader that can run it, and
 * two leaders with a common job do no harm.
 *
 * <h2>The protocol</h2>
 *
 * {@code JobTimer} reads the record, stores a first one if there is none, and waits until
 * the job is due. Then it asks the application for a thread, and only when it has one, an
 * {@code Attempt} takes these steps:
 * <ol>
 * <li>Acquire the lock, without waiting. If it is taken or a call fails, the timer tries
 * again shortly: a time stays due until it is stored.</li>
 * <li>Read the record. A start without an end was interrupted.</li>
 * <li>Log the times that are missed, <i>then</i> store the planned time and the start, on
 * condition of the lock and of the record that was read.</li>
 * <li>Run the job, if the lock is still held.</li>
 * <li>Store the end and the outcome, on condition of the record, and release the
 * lock.</li>
 * </ol>
 *
 * <h2>Invariants</h2>
 * <ol>
 * <li><b>A cron time starts at most once.</b> It starts only after a write that has moved
 * the record past it, and the record never moves back, unless it is more than ten minutes
 * ahead of a clock, or the data of the cluster is replaced.</li>
 * <li><b>No cron time is left out without a report.</b> The record passes a time that has
 * not started only after that was logged, and a start whose run may not have happened has
 * no end.</li>
 * </ol>
 *
 * <h2>Threads</h2>
 *
 * All steps run on one loop and never block. Only {@code Attempt.run} does, on the
 * application's thread.
 */
@NullMarked
package io.submarine.cluster.internal.job;

import org.jspecify.annotations.NullMarked;
