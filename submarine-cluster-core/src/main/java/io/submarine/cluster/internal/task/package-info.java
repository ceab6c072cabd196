/**
 * Runs tasks and jobs. Start reading at
 * {@link io.submarine.cluster.internal.task.TaskEngine}. A job is a recurring task with a
 * handler of its own.
 * <p>
 * The state machine stores the tasks and grants the claims ({@code TaskWork} in
 * {@code internal.state}), so workers need no election. On each instance, the
 * {@code Registrar} tells the cluster which handlers exist, and the {@code Worker}
 * reports results and claims tasks for its free threads, both in one command. An idle
 * worker only reads. The state machine has no time zone data, so the {@code Planner}
 * evaluates cron schedules for it.
 * <p>
 * Registrations and claims depend on the {@code WorkerLease}. A claim is the lock of its
 * {@code Run}, and the end of the lease is a crash of all the worker's runs.
 * <h2>Threading</h2> The registrar and the worker share one loop, which never runs
 * application code and never blocks. The lease has another loop, so that planning cannot
 * delay a renewal. Each run starts on a thread of its own.
 */
@NullMarked
package io.submarine.cluster.internal.task;

import org.jspecify.annotations.NullMarked;
