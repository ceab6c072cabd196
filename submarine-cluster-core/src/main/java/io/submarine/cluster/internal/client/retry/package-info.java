/**
 * Implements the retry queue for submissions, which are writes that are committed in the
 * background without the caller waiting. Start reading at
 * {@link io.submarine.cluster.internal.client.retry.RetryQueue}. It keeps submissions in
 * order, enforces the queue limits, and retries the submissions until a leader accepts
 * them, no matter how long that takes.
 * <ul>
 * <li>{@code SubmissionQueue} holds the writes that are not committed yet.
 * {@code Committer} commits them, one {@code Batch} at a time.</li>
 * <li>The optional {@code Journal} stores submissions on disk so that they survive a
 * restart or crash. The {@code CommitMarker} in the key-value store records which of them
 * have been committed, so that none is applied twice.</li>
 * </ul>
 * The retry queue is thread-safe. It blocks only during shutdown, and in {@code enqueue}
 * if a journal is configured. Futures complete on the commit thread or on the thread of a
 * later submission, and never while a lock is held. They can fail only with a
 * {@link io.submarine.cluster.ClusterException}.
 */
@NullMarked
package io.submarine.cluster.internal.client.retry;

import org.jspecify.annotations.NullMarked;
