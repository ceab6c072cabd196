/**
 * Decides which servers are Raft voters. This includes bootstrapping a cluster, changing
 * its membership, and recovering it after the loss of a majority.
 * <p>
 * Start reading at {@code VoterStep}. It is a pure function that takes a
 * {@code VoterState}, an {@code Observation} and the current time, and returns the next
 * state and a list of {@code Action}s. Its rules are based on the status <i>reports</i>
 * that the servers exchange ({@code ServerReports}). One pass through these rules is
 * called a <i>decision</i>.
 * <p>
 * Two identifiers appear throughout the package. A <i>server ID</i> is chosen when a data
 * directory is created, so a server that loses its disk comes back with a different ID. A
 * <i>data set</i> is the data of one bootstrapped cluster and is identified by its data
 * set ID. A recovery or a takeover creates a new data set that <i>replaces</i> the old
 * one.
 * <p>
 * There are two modes. Each has its own subclass of {@code VoterStep} and of
 * {@code VoterDriver}, and the server selects the mode by creating one of those drivers.
 * With a <b>server list</b>, every voter has a fixed address, and the list specifies
 * which servers should be voters. {@code ServerListStep} applies the following rules:
 * <ul>
 * <li>{@code Bootstrapping} decides whether a server without data joins an existing
 * cluster or bootstraps a new one.</li>
 * <li>{@code VoterRules} decides how the leader changes the voters after a disk was lost
 * or the server list was changed.</li>
 * <li>{@code Recovery} decides whether a single server may continue after the majority
 * has been lost.</li>
 * </ul>
 * <p>
 * In <b>database mode</b>, instances can appear and disappear at any time. A voter is
 * identified only by its server ID, and every instance that is not a voter is a standby.
 * {@code DatabaseStep} tracks the addresses of the instances in {@code KnownInstances},
 * decides when an instance is ready and when it may exit, and applies the following
 * rules:
 * <ul>
 * <li>{@code DatabaseRules} decides how the leader promotes standbys and removes voters
 * that are unresponsive or are shutting down.</li>
 * <li>{@code LastVoterRules} decides how long the last voter keeps serving other
 * instances before it stores its final backup.</li>
 * <li>{@code DataSetRules} decides whether an instance starts its Raft node, joins
 * another data set, or requests a takeover. These rules follow the cluster row in the
 * database, which names the only data set that may serve. {@code DatabaseVoterDriver}
 * passes a request for a takeover to the {@code DatabaseDriver} in
 * {@code internal.database}, which checks the conditions again and carries it out.</li>
 * </ul>
 * <p>
 * <b>An instance discards its data</b> in this package only in database mode, and only
 * after another instance has taken over, holds the lease and has stored a backup. The
 * instance then archives its files in a directory named {@code before-...}, and joins the
 * cluster again as a standby. With a server list, a server whose data was replaced stops
 * voting and leaves its files to the operator.
 * <p>
 * A rule returns a {@code Decision}, which is either to proceed or to wait for a
 * {@code Reason}. Only {@code Messages} knows the text for each reason.
 * <p>
 * {@link io.submarine.cluster.internal.server.voters.VoterDriver} collects the
 * observations and executes the actions. Its {@code VoterMachine} holds the current
 * state. The driver accesses its server only through {@code NodeAccess},
 * {@code TransportAccess}, {@code StorageAccess} and {@code StatusAccess}.
 * {@code ServerListHost} and {@code DatabaseModeHost} extend those interfaces with the
 * operations of one mode. Tests can therefore run the driver against a simulated Raft
 * node. To make such a simulation reproducible from a random seed, the rules never read a
 * clock or generate random numbers themselves, and they iterate only over ordered
 * collections.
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
