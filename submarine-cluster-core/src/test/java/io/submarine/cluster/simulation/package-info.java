/**
 * Runs real clients against the real server code for writes, reads, change feeds, leases
 * and expiry, on one thread and with a simulated clock. Only Raft and the network are
 * models. A seed determines all faults and delays, so a run can be replayed exactly.
 * <p>
 * Start reading at {@code Simulation}, which injects the faults. Each {@code Workload}
 * uses one feature and compares its results with the {@code History} of committed
 * commands. {@code JobSimulation} runs jobs against the same {@code SimulatedCluster}.
 */
package io.submarine.cluster.simulation;
