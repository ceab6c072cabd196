package io.submarine.cluster.internal.stats;

import java.time.Duration;

/**
 * Point-in-time statistics about the retry queue of this instance. The queue holds
 * submissions, which are the changes that were
 * {@linkplain io.submarine.cluster.metadata.ClusterMetadataOperations#submit submitted}
 * for background processing but have not been committed yet.
 *
 * @param depth the number of submissions in the queue, including those that are in flight
 * @param bytes the total size of those submissions, in bytes
 * @param oldestAge the age of the oldest submission, or zero if the queue is empty
 * @param rejected the number of submissions that have been rejected since startup because
 * the queue was full
 * @param retried the number of attempts that have had to be retried since startup
 */
public record RetryQueueView(int depth, long bytes, Duration oldestAge, long rejected, long retried) {

	/**
	 * A view of an empty queue, which is reported while the cluster is not running on
	 * this instance.
	 */
	public static final RetryQueueView EMPTY = new RetryQueueView(0, 0, Duration.ZERO, 0, 0);

}
