/**
 * Serves reads from the state that this server has applied. Start reading at
 * {@link io.submarine.cluster.internal.server.read.StateReader}.
 * <p>
 * A <b>linearizable</b> read sees every change that any server acknowledged before the
 * read started. {@link io.submarine.cluster.internal.server.read.ReadIndexBatcher} first
 * requests the commit index from the leader, which confirms its leadership with a
 * majority before responding.
 * {@link io.submarine.cluster.internal.server.read.ApplyWaiters} then delays the read
 * until this server has applied the log up to that index. A <b>local</b> read skips both
 * steps.
 * <p>
 * {@link io.submarine.cluster.internal.server.read.ScanStreams} streams large numbers of
 * entries, and {@link io.submarine.cluster.internal.server.read.FeedStreams} streams the
 * change feed.
 * <p>
 * The classes in this package are thread-safe and do not block. A read that has to wait
 * resumes on another thread. A failed read has no side effects, so it can be retried on
 * any server.
 */
@NullMarked
package io.submarine.cluster.internal.server.read;

import org.jspecify.annotations.NullMarked;
