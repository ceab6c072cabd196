/**
 * Decides who votes. Start at {@code VoterStep}: a pure function from a
 * {@code VoterState}, an {@code Observation} and the time to the next state and a list of
 * {@code Action}s. It applies rules to what the servers report ({@code ServerReports}).
 * Which ones depends on how the servers find each other.
 * <p>
 * With a <b>server list</b>, a voter has a fixed address, and the list says who is to
 * vote. {@code ServerListStep} applies:
 * <ul>
 * <li>{@code Bootstrapping}: whether a server without data joins a cluster, or begins a
 * new one</li>
 * <li>{@code VoterRules}: how the leader changes the voters after a lost disk or a
 * changed server list</li>
 * <li>{@code Recovery}: whether one server may continue after the loss of the
 * majority</li>
 * </ul>
 * <p>
 * Under <b>one DNS name</b>, instances come and go. A voter is known by its id alone, and
 * all other instances are standbys. {@code InstanceStep} notes in {@code KnownInstances}
 * where they are, decides when a stop may end, and applies:
 * <ul>
 * <li>{@code InstanceRules}: how the leader replaces voters that are lost or leaving</li>
 * <li>{@code RollCall}: whether instances without a leader begin a data set, empty or
 * from the longest log. That rests on an assumption about the DNS, not on a majority</li>
 * </ul>
 * <p>
 * {@link io.submarine.cluster.internal.server.voters.VoterDriver} makes the observations
 * and carries out the actions. It knows its server only as a
 * {@link io.submarine.cluster.internal.server.voters.VoterHost}, so tests run it against
 * a simulated Raft node. So that a random seed replays such a run, the rules read no
 * clock, draw no random number, and iterate only over ordered collections.
 * <p>
 * Threads: decisions, and all actions that write files, run on one thread. Failures: an
 * action that fails ends its decision, and the next decision tries again. If the Raft
 * node cannot start, the server fails.
 */
@NullMarked
package io.submarine.cluster.internal.server.voters;

import org.jspecify.annotations.NullMarked;
