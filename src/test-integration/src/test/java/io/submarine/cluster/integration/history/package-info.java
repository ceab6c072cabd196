/**
 * Records the results that clients observe during faults, and checks them for
 * linearizability. Any thread can record calls in a
 * {@link io.submarine.cluster.integration.history.HistoryRecorder}.
 * {@link io.submarine.cluster.integration.history.HistoryChecker} then reports each
 * result that a linearizable store could not have returned.
 * {@link io.submarine.cluster.integration.history.PurchaseHistory} checks the tasks and
 * events of database transactions.
 */
@NullMarked
package io.submarine.cluster.integration.history;

import org.jspecify.annotations.NullMarked;
