/**
 * Implements database mode, in which a database stores the log, and every instance
 * appends to that log and applies it. The instances never contact each other. Start
 * reading at {@link io.submarine.cluster.internal.server.sql.LogServer}, which delegates
 * to the current {@code LogRuntime}.
 * <ul>
 * <li>{@code LogAppender} writes rows, and acknowledges their content once the database
 * has confirmed the commit and the row has been applied.</li>
 * <li>{@code LogFollower} applies the rows of all instances, and {@code LogPoller}
 * decides when it polls.</li>
 * <li>{@code Renewals} keeps the leases alive while the instance is behind the log, and
 * {@code BulkPacing} prevents large writes from delaying the renewals of all
 * instances.</li>
 * <li>{@code Instances} derives from the rows which instances are running. The oldest one
 * is the <em>housekeeper</em>, which expires leases and entries, sets the limits and runs
 * the {@code Compactor}. Every such step is safe if two instances take it.</li>
 * <li>{@code Snapshots} stores and loads states, and {@code ClusterCreator} writes the
 * first one.</li>
 * <li>{@code Budgets} limits how fast anonymous traffic can make the log grow.</li>
 * <li>{@code StateComparison} detects an instance whose state differs.</li>
 * </ul>
 * <p>
 * <b>The anchor.</b> The last row that an instance has applied is its anchor. Every poll
 * and every append checks that the anchor still exists. If it does not, the database has
 * been restored or the rows have been compacted, and the instance replaces its runtime
 * with one that loads the newest snapshot. It changes nothing in the cluster because of
 * that, since the other instances may hold locks.
 * <p>
 * <b>Threading.</b> One loop appends, one polls, and one compacts. A fourth loop runs the
 * timers and never waits for the database. A row is applied by whichever of the first two
 * loops sees it first. While the first loop is catching up, another thread renews leases.
 * <p>
 * <b>Failure handling.</b> A failed statement is retried for as long as the instance
 * runs. The client resends a write whose outcome is unknown, as it does with Raft. An
 * instance that cannot apply a row stops taking part, so its leases expire.
 */
@NullMarked
package io.submarine.cluster.internal.server.sql;

import org.jspecify.annotations.NullMarked;
