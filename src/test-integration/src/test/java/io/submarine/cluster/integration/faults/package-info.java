/**
 * What the cluster keeps of its promises when processes are killed, paused, restarted or
 * left behind: a class per fault. Each runs against real processes under load and checks
 * the recorded history.
 * <p>
 * Mistakes that users of earlier cluster layers for notebooks paid for, and the tests
 * that would have caught them, here and in the library:
 * <table>
 * <caption>Mistakes and tests</caption>
 * <tr>
 * <td>2: two processes of one interpreter group</td>
 * <td>{@code TwoProcessesOfOneGroupTests}, {@code SampleClusterTests}</td>
 * </tr>
 * <tr>
 * <td>3: a lost quorum looked like "no data"</td>
 * <td>{@code QuorumLostIsNotNoDataTests}, {@code QuorumLossTests},
 * {@code QuorumLostAndBackTests}</td>
 * </tr>
 * <tr>
 * <td>7: liveness by the sender's wall clock; members swept after an election; a monitor
 * thread that died for good</td>
 * <td>{@code ClockWrongTests}, {@code MemberTrackerTests}, {@code LeasesTests},
 * {@code TimerTests}</td>
 * </tr>
 * <tr>
 * <td>8: records of the dead that stayed or came back, members that could not</td>
 * <td>{@code OfflineRecordsAreRemovedTests}, {@code MemberRegistrationTests}</td>
 * </tr>
 * <tr>
 * <td>9: a log entry for each heartbeat</td>
 * <td>{@code RegistrationInClusterTests}, {@code LeaseTests}</td>
 * </tr>
 * <tr>
 * <td>10: unchecked writes, and a retry queue without bounds, order or disk</td>
 * <td>{@code RetryQueueOverFaultsTests}, {@code QuorumLostAndBackTests},
 * {@code SubmitterKilledTests}</td>
 * </tr>
 * <tr>
 * <td>11: one record for two servers of a host; addresses that failed without a word</td>
 * <td>{@code OfflineRecordsAreRemovedTests}, {@code ServerAddressesTests},
 * {@code StartFailuresTests}</td>
 * </tr>
 * </table>
 */
@NullMarked
package io.submarine.cluster.integration.faults;

import org.jspecify.annotations.NullMarked;
