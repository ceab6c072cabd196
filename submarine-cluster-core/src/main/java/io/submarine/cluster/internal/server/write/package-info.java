/**
 * How a write becomes an entry of the Raft log, on the leader.
 * {@link io.submarine.cluster.internal.server.write.GroupCommit} queues commands, packs
 * them into a log entry and proposes it to the Raft node.
 * {@link io.submarine.cluster.internal.server.write.RefusedFlows} keeps the writes of one
 * caller in order when one of them is refused.
 * <p>
 * Thread-safe; nothing blocks. Each command has one outcome: applied, with a reply, or
 * refused. Only the refusal {@code OUTCOME_UNKNOWN} leaves open whether the command is
 * applied.
 */
@NullMarked
package io.submarine.cluster.internal.server.write;

import org.jspecify.annotations.NullMarked;
