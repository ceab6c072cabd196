package io.submarine.cluster;

/**
 * The current Raft role of an instance in its cluster.
 */
public enum RaftRole {

	/**
	 * The instance is the Raft leader, which is the server that orders all writes.
	 */
	LEADER,

	/**
	 * The instance is a server that replicates the log of the Raft leader, or is waiting
	 * for a leader to be elected.
	 */
	FOLLOWER,

	/**
	 * The instance is a server that is requesting votes from the other servers to become
	 * the Raft leader.
	 */
	CANDIDATE,

	/**
	 * The instance does not currently act as a server. This applies if the instance has
	 * no embedded server, if its server is not a voter and is not about to be promoted
	 * (as for a standby in database mode), or if its server has failed and has not caught
	 * up again yet.
	 */
	CLIENT

}
