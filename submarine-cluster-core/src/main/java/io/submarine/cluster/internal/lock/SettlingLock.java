package io.submarine.cluster.internal.lock;

import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.lock.ClusterLock;

/**
 * A lock of the library, which can be in doubt before it is either confirmed or lost.
 */
public interface SettlingLock extends ClusterLock {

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
