/**
 * What the cluster keeps of its promises when processes are killed, paused, restarted or
 * left behind: a class per fault. Each runs against real processes under load and checks
 * the recorded history.
 * <p>
 * Faults that a cluster layer must not have, and the tests that would find them, here and
 * in the library:
 * <table>
 * <caption>Faults and their tests</caption>
 * <tr>
 * <td>two processes of one interpreter group</td>
 * <td>{@code ConcurrentInterpreterStartTests}, {@code SampleClusterTests}</td>
 * </tr>
 * <tr>
 * <td>a lost quorum looked like "no data"</td>
 * <td>{@code MemberDirectoryWithoutQuorumTests}, {@code QuorumLossTests},
 * {@code QuorumLostAndBackTests}</td>
 * </tr>
 * <tr>
 * <td>liveness by the sender's wall clock; members swept after an election; a monitor
 * thread that died for good</td>
 * <td>{@code ClockWrongTests}, {@code MemberTrackerTests}, {@code LeasesTests},
 * {@code ThreadLoopTests}</td>
 * </tr>
 * <tr>
 * <td>stale reads from a deposed leader</td>
 * <td>{@code RandomServerListFaultsTests}, {@code LeaderPausedTests}</td>
 * </tr>
 * <tr>
 * <td>busy servers that were mistaken for failed servers</td>
 * <td>{@code CpuStarvationTests}, {@code SlowFollowersTests},
 * {@code SlowServersTests}</td>
 * </tr>
 * <tr>
 * <td>records of the dead that stayed or came back, members that could not</td>
 * <td>{@code OfflineRecordsAreRemovedTests}, {@code MemberRegistrationTests}</td>
 * </tr>
 * <tr>
 * <td>a log entry for each heartbeat</td>
 * <td>{@code RegistrationInClusterTests}, {@code LeaseTests}</td>
 * </tr>
 * <tr>
 * <td>unchecked writes, and a retry queue without bounds, order or disk</td>
 * <td>{@code RetryQueueOverFaultsTests}, {@code QuorumLostAndBackTests}</td>
 * </tr>
 * <tr>
 * <td>one record for two servers of a host; addresses that failed without a word</td>
 * <td>{@code OfflineRecordsAreRemovedTests}, {@code ServerAddressesTests},
 * {@code StartFailuresTests}</td>
 * </tr>
 * </table>
 */
@NullMarked
package io.submarine.cluster.integration.faults;

import org.jspecify.annotations.NullMarked;
