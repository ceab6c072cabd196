/**
 * The API for inspecting, running, pausing and resuming scheduled jobs. The entry point
 * is the thread-safe {@link io.submarine.cluster.job.ClusterJobs} bean. Its methods
 * block, and report failures as a {@link io.submarine.cluster.ClusterException}.
 */
@NullMarked
package io.submarine.cluster.job;

import org.jspecify.annotations.NullMarked;
