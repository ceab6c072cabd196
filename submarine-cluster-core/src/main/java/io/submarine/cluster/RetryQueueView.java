package io.submarine.cluster;

import java.time.Duration;

/**
 * The submissions of this process that are not committed yet, at one moment.
 *
 * @param depth the number of submissions, including those in flight
 * @param bytes their size
 * @param oldestAge the age of the oldest one; zero if there is none
 * @param rejected the number that was rejected since the start because the queue was full
 * @param retried the number of attempts since the start that had to be repeated
 */
public record RetryQueueView(int depth, long bytes, Duration oldestAge, long rejected, long retried) {

	/** The queue of a client that is not running. */
	public static final RetryQueueView EMPTY = new RetryQueueView(0, 0, Duration.ZERO, 0, 0);

}
