/**
 * Implements the retry queue for submissions, which are writes that are committed in the
 * background without the caller waiting. Start reading at
 * {@link io.submarine.cluster.internal.client.retry.RetryQueue}. It keeps submissions in
 * order, enforces the queue limits, and retries the submissions until a leader accepts
 * them, no matter how long that takes.
 * <p>
 * {@code SubmissionQueue} holds the uncommitted writes in memory. {@code Committer}
 * commits them, one {@code Batch} at a time.
 * <p>
 * The retry queue is thread-safe. It blocks only during shutdown. Futures complete on the
 * commit thread or on the thread of a later submission, and never while a lock is held.
 * They can fail only with a {@link io.submarine.cluster.ClusterException}.
 */
@NullMarked
package io.submarine.cluster.internal.client.retry;

import org.jspecify.annotations.NullMarked;
