/**
 * The retry queue: submissions, which are writes that no caller waits for. A
 * {@link io.submarine.cluster.internal.client.retry.RetryQueue} keeps them in order and
 * within limits, and commits them as soon as a leader accepts them, however long that
 * takes.
 * <ul>
 * <li>{@code SubmissionQueue} holds what is not committed yet; {@code Committer} commits
 * it, a {@code Batch} at a time.</li>
 * <li>{@code Journal}, which is optional, keeps submissions on disk, so that they survive
 * the end of the process. The {@code CommitMarker} in the cluster says which of them are
 * committed, so that none is applied twice.</li>
 * </ul>
 * Thread-safe. Only the stop of a queue blocks, and {@code enqueue} with a journal.
 * Futures complete on the commit thread or in a later submitter, never while a lock is
 * held. They fail only with a {@link io.submarine.cluster.ClusterException}.
 */
@NullMarked
package io.submarine.cluster.internal.client.retry;

import org.jspecify.annotations.NullMarked;
