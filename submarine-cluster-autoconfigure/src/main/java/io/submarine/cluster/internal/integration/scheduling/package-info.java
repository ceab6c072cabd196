/**
 * Turns methods that are annotated with
 * {@code @Scheduled(scheduler = "clusterScheduler")} into cluster jobs, which the
 * {@code internal.job} package implements. Start reading at {@code ScheduledJobs}, which
 * finds and names the methods and validates the configuration.
 * {@code RoutingTaskScheduler} receives the corresponding tasks from Spring.
 * {@code RegisteredJobs} creates the jobs that the application registers in code.
 * <p>
 * Jobs run on the threads of the application's own task scheduler, or on spare threads
 * while that scheduler is busy. While the cluster has no quorum, jobs do not start on any
 * instance.
 */
@NullMarked
package io.submarine.cluster.internal.integration.scheduling;

import org.jspecify.annotations.NullMarked;
