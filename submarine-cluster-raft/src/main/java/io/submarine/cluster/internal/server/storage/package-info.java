/**
 * Manages a server's persistent storage: the data directory, which holds the server's
 * identity, the Raft term and vote, the Raft log and the snapshots, as well as the free
 * space on its disk. Start reading at
 * {@link io.submarine.cluster.internal.server.storage.DataDirectory}.
 * {@code DataReplacement} replaces all of these files during a restore or a recovery.
 * <p>
 * This package implements its own Raft log instead of using JRaft's. {@code RaftLog}
 * describes the design, {@code LogFile} distinguishes a torn write from corruption, and
 * {@code LogFormat} defines the binary format.
 * <p>
 * The files are opened on the thread that starts the server. After that, JRaft's log
 * thread appends to the log, any thread may read it, and the server's background thread
 * writes snapshots and deletes obsolete log files.
 * <p>
 * Every file is validated before JRaft opens it. If a file is corrupt or inconsistent
 * with the other files, the server does not start, and a
 * {@link io.submarine.cluster.internal.server.ServerStartException} names the file and
 * describes the remedy. The only defect that is repaired automatically is a torn write
 * that a crash left at the end of the log.
 * <p>
 * All files survive a power failure at any step. The code assumes only that a rename is
 * atomic, and that an fsync makes the content of a file or the entries of a directory
 * durable. Everything that was not fsynced may be lost, in any order.
 */
@NullMarked
package io.submarine.cluster.internal.server.storage;

import org.jspecify.annotations.NullMarked;
