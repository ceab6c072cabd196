/**
 * The side of a benchmark that makes the calls. A system provides a
 * {@link io.submarine.cluster.benchmark.client.Store} or its own
 * {@link io.submarine.cluster.benchmark.client.Workload workloads}, and runs
 * {@link io.submarine.cluster.benchmark.client.ClientProgram}. The first call that fails
 * or returns a wrong result ends the measurement.
 */
package io.submarine.cluster.benchmark.client;
