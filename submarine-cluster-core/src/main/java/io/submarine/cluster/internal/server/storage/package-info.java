/**
 * A server's files: the data directory with the server's identity, term and vote, the
 * Raft log and snapshots, and the disk they are on. Start at
 * {@link io.submarine.cluster.internal.server.storage.DataDirectory}.
 * {@code DataReplacement} exchanges all of them for a restore or a recovery.
 * <p>
 * The log is our own. {@code RaftLog} has its rules, {@code LogFile} tells a torn end
 * from damage, and {@code LogFormat} describes the bytes.
 * <p>
 * Every file is checked before JRaft opens it. If one is damaged or does not belong to
 * the others, the server does not start, and a
 * {@link io.submarine.cluster.internal.server.storage.ServerStartException} names the
 * file and says what to do. Only the torn end that a crash leaves is repaired.
 */
@NullMarked
package io.submarine.cluster.internal.server.storage;

import org.jspecify.annotations.NullMarked;
