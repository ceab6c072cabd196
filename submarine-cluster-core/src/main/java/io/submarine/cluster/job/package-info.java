/**
 * The API for scheduled jobs. {@link io.submarine.cluster.job.ClusterScheduler} registers
 * jobs on this instance. {@link io.submarine.cluster.job.ClusterJobs} inspects, runs,
 * pauses and resumes the jobs of all instances, and its methods block. Both beans are
 * thread-safe, and report failures as a {@link io.submarine.cluster.ClusterException}.
 */
@NullMarked
package io.submarine.cluster.job;

import org.jspecify.annotations.NullMarked;
