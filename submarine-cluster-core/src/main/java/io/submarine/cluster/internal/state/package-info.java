/**
 * The replicated state machine. It applies the commands of the Raft log, in their order,
 * on every server.
 *
 * <h2>What happens when a command is applied</h2>
 * <ol>
 * <li>{@link io.submarine.cluster.internal.state.ClusterStateMachine} takes a batch of
 * commands and the present {@link io.submarine.cluster.internal.state.ClusterState}, and
 * returns the next state with one reply per command.</li>
 * <li>{@code ExactlyOnce} recognizes a retried command by its session and number. The
 * command is not applied again and gets its first reply.</li>
 * <li>{@code Operations} carries out any other command on a {@code Draft} of the next
 * state: {@code EntryOperations}, {@code TransactionOperation}, {@code LeaseOperations},
 * {@code MemberOperations}, {@code PublishOperation}, {@code ConfigureOperation}. A
 * {@code RefusedException} undoes the command and becomes the reply, for example one of
 * {@code Ownership} or {@code Capacity}.</li>
 * <li>Each change gets the next revision and an item in the {@code RetainedFeed}, from
 * which watches and event listeners read. A reader that asks for revisions which are no
 * longer retained first gets the missing revisions, then the rest.</li>
 * </ol>
 * {@link io.submarine.cluster.internal.state.SnapshotWriter} and
 * {@link io.submarine.cluster.internal.state.SnapshotReader} store a state in place of
 * the log up to it.
 *
 * <h2>Rules</h2>
 *
 * The same commands must give the same state on every server, however they are divided
 * into batches. So nothing here reads a clock, a random number, the host or the order of
 * a hash map, starts a thread, or does I/O other than on the streams of a snapshot.
 * Everything is immutable or used by one thread within one call. Only a snapshot that
 * cannot be loaded throws to the caller.
 */
@NullMarked
package io.submarine.cluster.internal.state;

import org.jspecify.annotations.NullMarked;
