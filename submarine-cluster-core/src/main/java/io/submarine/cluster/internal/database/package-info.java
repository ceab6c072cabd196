/**
 * Implements database mode, in which the instances find each other through the
 * application's relational database. The database also decides which data set may serve,
 * and it stores backups. Reads, writes and locks use only Raft.
 * <p>
 * Safety rests on two assumptions: the database does not lose committed transactions, and
 * the clocks of the instances run at about the same rate. The following classes implement
 * the rules:
 * <ul>
 * <li>{@code Admissions} decides which of the listed instances may be contacted.</li>
 * <li>{@code DatabaseLease} decides whether a voter may serve.</li>
 * <li>{@code RegistryPoller} detects a database restore, and {@code IdleTime} measures
 * for how long no lease has been renewed. As in the leader election of Kubernetes, the
 * time is measured on the clock of the observer.</li>
 * <li>{@code TakeoverRules} decides whether an instance may create a new data set, and
 * {@code Takeover} does so with a compare-and-set. The survivor of two voters uses the
 * same compare-and-set without a wait, and {@code LostTakeovers} prevents an unreliable
 * link from causing repeated takeovers.</li>
 * <li>{@code WaitingTimes} shortens the wait of a takeover again after a process with
 * longer timeouts is gone.</li>
 * <li>{@code DatabaseBackups} stores and loads backups, and {@code Release} lets the next
 * instance take over after a graceful shutdown without waiting for the lease.</li>
 * <li>{@code LoginBackup} saves the logins in case the last server is killed before its
 * final backup, and {@code SavedSessions} keeps saved logins until one of them
 * changes.</li>
 * </ul>
 * {@code DatabaseDriver} connects these classes to a server. The rules that choose the
 * voters are in the {@code voters} package. All access to the database goes through
 * {@code Registry}, and all access to the server goes through {@code DatabaseHost}, so a
 * simulation can run the whole package.
 * <p>
 * <b>Threading:</b> one thread polls and renews the lease, and a second thread performs
 * backups and takeovers. The release runs on the thread that stops the server. No Raft
 * thread ever waits for the database.
 * <p>
 * <b>Failure handling:</b> a failed statement is logged and retried. Every update of the
 * cluster row is conditional, so stale reads and delayed statements are safe.
 */
@NullMarked
package io.submarine.cluster.internal.database;

import org.jspecify.annotations.NullMarked;
