/**
 * Turns writes into Raft log entries on the leader.
 * {@link io.submarine.cluster.internal.server.write.GroupCommit} queues commands, batches
 * them into a log entry, and proposes the log entry to the Raft node.
 * {@link io.submarine.cluster.internal.server.write.RejectedFlows} preserves the order of
 * a caller's writes when one of the writes is rejected. A
 * {@link io.submarine.cluster.internal.server.write.Screen} can replace commands before
 * they are proposed.
 * <p>
 * Commands can be submitted from any thread, and submitting never blocks. Each command
 * has exactly one outcome: it is either applied and receives a reply, or it is rejected.
 * A rejected command was not applied, except with the code {@code OUTCOME_UNKNOWN}, which
 * means that the command may or may not be applied.
 */
@NullMarked
package io.submarine.cluster.internal.server.write;

import org.jspecify.annotations.NullMarked;
