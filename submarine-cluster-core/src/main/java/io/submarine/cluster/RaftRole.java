package io.submarine.cluster;

/**
 * The current Raft role of an instance in its cluster.
 */
public enum RaftRole {

	/**
	 * The instance is the Raft leader, which is the server that orders all writes.
	 * <p>
	 * Database mode has no Raft leader. This role then marks the server that expires
	 * leases and compacts the log, although every instance writes to the database itself.
	 */
	LEADER,

	/**
	 * The instance is a server that replicates the log of the Raft leader, or is waiting
	 * for a leader to be elected. In database mode, every server other than the
	 * {@link #LEADER} has this role.
	 */
	FOLLOWER,

	/**
	 * The instance is a server that is requesting votes from the other servers to become
	 * the Raft leader. This role does not occur in database mode.
	 */
	CANDIDATE,

	/**
	 * The instance does not currently act as a server. This applies if the instance has
	 * no embedded server, if its server is not a voter and is not about to become one, or
	 * if its server has failed and has not caught up again yet.
	 */
	CLIENT

}
