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
 * set ID. A recovery creates a new data set that <i>replaces</i> the old one.
 * <p>
 * The rules depend on how the servers find each other. With a <b>server list</b>, every
 * voter has a fixed address, and the list specifies which servers should be voters.
 * {@code ServerListStep} applies the following rules:
 * <ul>
 * <li>{@code Bootstrapping} decides whether a server without data joins an existing
 * cluster or bootstraps a new one.</li>
 * <li>{@code VoterRules} decides how the leader changes the voters after a disk was lost
 * or the server list was changed.</li>
 * <li>{@code Recovery} decides whether a single server may continue after the majority
 * has been lost.</li>
 * </ul>
 * <p>
 * With <b>DNS discovery</b>, instances can appear and disappear at any time. A voter is
 * identified only by its server ID, and every instance that is not a voter is a standby.
 * {@code InstanceStep} tracks the addresses of the instances in {@code KnownInstances},
 * decides when an instance that is shutting down may exit, and applies the following
 * rules:
 * <ul>
 * <li>{@code InstanceRules} decides how the leader replaces voters that are unresponsive
 * or are shutting down.</li>
 * <li>{@code DataSets} decides which data set survives when two of them meet.</li>
 * <li>{@code RollCall} decides whether instances without a leader may create a new data
 * set, either empty or from the most up-to-date log. The safety of this decision depends
 * on an assumption about DNS instead of on a Raft majority.</li>
 * </ul>
 * <p>
 * <b>Database mode</b> also uses {@code InstanceStep} and {@code InstanceRules}. The two
 * modes differ only in their {@code Arbiter}. {@code DnsArbiter} applies {@code DataSets}
 * and {@code RollCall}, whereas {@code DatabaseArbiter} follows the cluster row in the
 * database, which the package {@code internal.database} maintains.
 * <p>
 * With DNS discovery, an instance is always in one {@code Phase}:
 *
 * <pre>
 *                  +---------+  (7)
 *          +-----&gt; | REFUSED | - - - - - - - - - - - - - - - - - - - - - - +
 *          | (6)   +---------+                                             v
 *  start   |         (1)                (2)               (4)        +------------+
 *  ---&gt; DISCOVERING ----&gt; ROLL_CALL --------&gt; CREATING -------------&gt; | RESTARTING |
 *        |    ^   &lt;----       |                  |                   +------------+
 *    (5) |    | (8)   (8)     | (5)              | (3)                     ^
 *        v    |               v                  v                         | (7)
 *      +----------------------------------------------+                    |
 *      |   JOINING ------&gt; STANDBY &lt;-------&gt; VOTER    | - - - - - - - - - -+
 *      +----------------------------------------------+
 *                    (9)             (10)
 * </pre>
 *
 * <ol>
 * <li>Every address in DNS responds, and no instance knows a leader.</li>
 * <li>The roll call has outlasted all locks and has selected this instance.</li>
 * <li>No instance knows a data set, so this instance bootstraps one and leads it.</li>
 * <li>A data set is known, so this instance recovers it from its own log.</li>
 * <li>The instance learns of a leader of its data set.</li>
 * <li>The instance finds that its data directory is a copy, or that starting it would
 * endanger newer data. It moves from {@code DISCOVERING} to {@code REFUSED}.</li>
 * <li>Another data set takes precedence. This can happen in every phase.</li>
 * <li>The leader is lost, or an address in DNS stops responding to the roll call.</li>
 * <li>The instance can hold the data, and no copy to a new voter is running.</li>
 * <li>The leader promotes or removes the instance.</li>
 * </ol>
 * After {@code RESTARTING}, the server starts in {@code DISCOVERING} again.
 * <p>
 * <b>An instance discards its data</b> only in transition 7, and only if another data set
 * <i>replaces</i> its own (see {@code DataSets}). That happens in two cases. In the first
 * case, a recovery has created the other data set, and the local data set has no leader
 * or was not running at the time of the recovery. In the second case, the other data set
 * is older and has proved with a commit that it still has a quorum. The instance archives
 * its files in a directory named {@code before-...}, logs an error, and joins the other
 * data set as a standby.
 * <p>
 * A rule returns a {@code Decision}, which is either to proceed or to wait for a
 * {@code Reason}. Only {@code Messages} knows the text for each reason.
 * <p>
 * {@link io.submarine.cluster.internal.server.voters.VoterDriver} collects the
 * observations and executes the actions. It accesses its server only through
 * {@link io.submarine.cluster.internal.server.voters.VoterHost}, so tests can run it
 * against a simulated Raft node. To make such a simulation reproducible from a random
 * seed, the rules never read a clock or generate random numbers themselves, and they
 * iterate only over ordered collections.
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
