/**
 * Makes the methods with {@code @Scheduled(scheduler = "clusterScheduler")} jobs of the
 * cluster ({@code internal.job}). They run on the threads of the application's own
 * scheduler; without a quorum they run nowhere. {@code ScheduledJobs} finds and names the
 * methods and checks the set-up. {@code ClusterScheduler} gets their tasks from Spring.
 */
@NullMarked
package io.submarine.cluster.bridge.scheduling;

import org.jspecify.annotations.NullMarked;
