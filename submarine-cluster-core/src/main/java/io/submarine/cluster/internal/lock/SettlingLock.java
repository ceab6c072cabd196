package io.submarine.cluster.internal.lock;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.lock.ClusterLock;

/**
 * A lock of the library, which can be in doubt before it is either confirmed or lost.
 */
public interface SettlingLock extends ClusterLock {

	/**
	 * How long work waits for a lock that is in doubt. This covers a database outage of a
	 * minute and the reconnection. The wait needs a limit because a waiting transaction
	 * keeps its row locks, which can block a new holder on the other side of a partition.
	 */
	Duration MAX_DOUBT = Duration.ofMinutes(2);

	/** See {@link ThreadLocks#whenSettled}. */
	CompletableFuture<Boolean> whenSettled();

	/** See {@link ThreadLocks#wasLost}. */
	boolean wasLost();

	/**
	 * Makes the loss of this lock final, although the cluster may still grant it to this
	 * instance.
	 */
	void giveUp(String why);

}
