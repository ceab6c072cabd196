/**
 * Runs the methods with {@code @Scheduled(scheduler = "clusterScheduler")} in one process
 * of the cluster, on the threads of the application's own scheduler. Without a quorum
 * they run nowhere.
 */
@NullMarked
package io.submarine.cluster.bridge.scheduling;

import org.jspecify.annotations.NullMarked;
