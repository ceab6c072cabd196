/**
 * Runs several real clients, with their locks, leases, watches and registrations, against
 * the real state machine, on one thread and by a clock that the test moves. Only Raft and
 * the network are simulated. A seed decides everything, so it replays a run exactly.
 * Start at {@code Simulation}.
 */
package io.submarine.cluster.simulation;
