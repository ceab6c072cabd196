package io.submarine.cluster.lock;

import java.util.Optional;

/**
 * A leader election among the instances that have called {@link ClusterLocks#election}
 * with the same name. The candidate that has waited longest becomes the election leader.
 * It remains the leader until it shuts down, is drained, or {@linkplain ClusterLock loses
 * its lock}. An instance that loses the lock automatically becomes a candidate again. A
 * leader also steps down while its lock is in doubt, and resumes with the same token if
 * the lock is confirmed. The election leader is independent of the Raft leader.
 * <p>
 * Implementations are thread-safe. No method blocks, throws an exception, or contacts the
 * cluster.
 *
 * @see LeadershipEvent
 */
public interface LeaderElection {

	/**
	 * Returns whether this instance is the election leader, with the same guarantee as
	 * {@link ClusterLock#isHeld()}.
	 * @return {@code true} if this instance is the election leader. The result becomes
	 * {@code false} as soon as the application starts shutting down.
	 */
	boolean isLeader();

	/**
	 * Returns the {@linkplain ClusterLock#token() fencing token} of this instance's
	 * current leadership. The token changes each time the instance is elected, so read it
	 * once before you start a unit of work and use that value throughout.
	 * @return the token, or 0 if this instance is not the election leader
	 */
	long token();

	/**
	 * Returns the {@linkplain ClusterLock#key() key of the entry} that represents this
	 * instance's current leadership. You can use the key as a condition in a key-value
	 * store transaction. The key changes each time the instance is elected, so read it
	 * once before you start a unit of work and use that value throughout.
	 * @return the key, or empty if this instance is not the election leader
	 */
	Optional<String> key();

	/**
	 * Returns the most recent election leader that this instance knows of. For example,
	 * you can use the result to forward requests to the leader.
	 * @return the member ID of the election leader, or empty if no leader is known or
	 * this instance is not currently a candidate. The ID of this instance is returned
	 * only while this instance is the leader.
	 */
	Optional<String> leader();

}
