/**
 * Decides which servers are Raft voters. This includes bootstrapping a cluster, changing
 * its membership, and recovering it after the loss of a majority.
 * <p>
 * Start reading at {@code VoterStep}. It has no side effects, and turns a
 * {@code VoterState}, an observation and the current time into the next state and a list
 * of {@code Action}s. Its rules are based on the status <i>reports</i> that the servers
 * exchange ({@code ServerReports}). One pass through these rules is called a
 * <i>decision</i>.
 * <p>
 * Two identifiers appear throughout the package. A <i>server ID</i> is chosen when a data
 * directory is created, so a server that loses its disk comes back with a different ID. A
 * <i>data set</i> is the data of one bootstrapped cluster and is identified by its data
 * set ID. A recovery creates a new data set that <i>replaces</i> the old one.
 * <p>
 * Every voter has a fixed address, and the server list specifies which servers should be
 * voters. {@code VoterStep} applies the following rules:
 * <ul>
 * <li>{@code Bootstrapping} decides whether a server without data joins an existing
 * cluster or bootstraps a new one.</li>
 * <li>{@code VoterRules} decides how the leader changes the voters after a disk was lost
 * or the server list was changed.</li>
 * <li>{@code Recovery} decides whether a single server may continue after the majority
 * has been lost.</li>
 * </ul>
 * <p>
 * This package never discards data. A server whose data was replaced stops voting and
 * leaves its files to the operator.
 * <p>
 * A rule returns a {@code Decision}, which is either to proceed or to wait for a
 * {@code Reason}. Each reason has a message for operators.
 * <p>
 * {@link io.submarine.cluster.internal.server.voters.VoterDriver} collects the
 * observations and executes the actions. Its {@code VoterMachine} holds the current
 * state. The driver accesses its server only through {@code NodeAccess},
 * {@code PeerConnections}, {@code StorageAccess} and {@code ServerAccess}. Tests can
 * therefore run the driver against a simulated Raft node. To make such a simulation
 * reproducible from a random seed, the rules never read a clock or generate random
 * numbers themselves, and they iterate only over ordered collections.
 * <p>
 * <b>Threading:</b> decisions, including all actions that write files, run on a single
 * thread.
 * <p>
 * <b>Failure handling:</b> if an action fails, the remaining actions of that decision are
 * skipped, and the next decision retries. If the Raft node cannot start, the server
 * fails.
 */
@NullMarked
package io.submarine.cluster.internal.server.voters;

import org.jspecify.annotations.NullMarked;
