/**
 * Reads of the state that this server has applied. Start at
 * {@link io.submarine.cluster.internal.server.read.StateReader}.
 * <p>
 * A <b>linearizable</b> read sees every change that was acknowledged before it began, on
 * any server. {@link io.submarine.cluster.internal.server.read.ReadIndexBatcher} first
 * asks the leader how far the log is committed, and the leader has a majority confirm
 * that it still leads. {@link io.submarine.cluster.internal.server.read.ApplyWaiters}
 * then holds the read back until this server has applied that much. A local read waits
 * for neither.
 * <p>
 * {@link io.submarine.cluster.internal.server.read.ScanStreams} reads many entries, and
 * {@link io.submarine.cluster.internal.server.read.FeedStreams} the feed of changes.
 * <p>
 * Thread-safe; nothing blocks. A read that had to wait continues on another thread. A
 * read that fails changes nothing, and may be repeated at any server.
 */
@NullMarked
package io.submarine.cluster.internal.server.read;

import org.jspecify.annotations.NullMarked;
