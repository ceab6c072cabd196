package io.submarine.cluster.lock;

import java.util.Optional;

/**
 * An election among the processes that have called {@link ClusterLocks#election}. The
 * candidate that has waited longest leads, until it stops, is drained or
 * {@linkplain ClusterLock loses its lock}. After a loss it is a candidate again. This is
 * independent of which server is the Raft leader.
 * <p>
 * Thread-safe. No method blocks, throws or sends a message.
 *
 * @see LeadershipEvent
 */
public interface LeaderElection {

	/**
	 * Whether this process leads, with the guarantee of {@link ClusterLock#isHeld()}.
	 * @return false also as soon as the application begins to stop
	 */
	boolean isLeader();

	/**
	 * The {@linkplain ClusterLock#token() fencing token} of this leadership. Read it once
	 * before a piece of work: each leadership has its own.
	 * @return the token; 0 if this process does not lead
	 */
	long token();

	/**
	 * The {@linkplain ClusterLock#key() key that proves} this leadership, as a condition
	 * of a transaction. Read it once before a piece of work: each leadership has its own.
	 * @return the key; empty if this process does not lead
	 */
	Optional<String> key();

	/**
	 * The last leader that this process knows of, for example to forward requests to it.
	 * @return its id as a member, which is that of this process only while it leads;
	 * empty if no leader is known, or this process is not a candidate at present
	 */
	Optional<String> leader();

}
