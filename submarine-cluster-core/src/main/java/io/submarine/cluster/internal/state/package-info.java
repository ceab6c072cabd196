/**
 * The replicated state machine, which applies the commands in the Raft log, or in the SQL
 * log of database mode, in the same order on every server.
 * <h2>How a command is applied</h2>
 * <ol>
 * <li>{@link io.submarine.cluster.internal.state.ClusterStateMachine} takes a batch of
 * commands and the current {@link io.submarine.cluster.internal.state.ClusterState}, and
 * returns the next state and one reply per command.</li>
 * <li>{@code ExactlyOnce} detects a retried command by its session ID and request number.
 * A retry is not applied again, and receives the cached reply of the first attempt.</li>
 * <li>{@code Operations} executes all other commands on a {@code Draft} of the next
 * state, by delegating to {@code EntryOperations}, {@code TransactionOperation},
 * {@code LeaseOperations}, {@code MemberOperations}, {@code PublishOperation} or
 * {@code ConfigureOperation}. If a check such as {@code Ownership} or {@code Capacity}
 * throws a {@code RejectedException}, the command is rolled back and the failure becomes
 * its reply.</li>
 * <li>Each change is assigned the next revision and is added to the change feed
 * ({@code RetainedFeed}), which watches and event listeners read. A reader that requests
 * revisions that are no longer retained first receives a gap that identifies the missing
 * revisions, followed by the retained items.</li>
 * </ol>
 * <p>
 * Rows of the SQL log also renew leases. Their revisions follow the clock and are not
 * consecutive, so changes must be counted with
 * {@link io.submarine.cluster.internal.state.ClusterState#changesAfter} instead of by
 * subtracting revisions.
 * <p>
 * Transient entries, which hold HTTP sessions and rate limits, skip the change feed.
 * {@code TransientOperations} keeps them in a separate {@code TransientStore} and
 * enforces their quotas.
 * <p>
 * {@link io.submarine.cluster.internal.state.SnapshotWriter} and
 * {@link io.submarine.cluster.internal.state.SnapshotReader} save and load a state as a
 * snapshot, which replaces the log up to that state.
 * <h2>Determinism and threading</h2> The same commands must produce the same state on
 * every server, regardless of how the commands are grouped into batches. Code in this
 * package must therefore not depend on clocks, random numbers, the host, or the iteration
 * order of hash maps. It must not start threads, and must not perform I/O except on
 * snapshot streams.
 * <p>
 * Every object is either immutable or confined to one thread for the duration of one
 * call. Failed commands and queries are reported in their replies. An exception only
 * reaches the caller when a snapshot cannot be loaded.
 */
@NullMarked
package io.submarine.cluster.internal.state;

import org.jspecify.annotations.NullMarked;
