package io.submarine.cluster;

/** The role of a process in its cluster. */
public enum ClusterRole {

	/** The server that orders all changes. */
	LEADER,

	/** A server that follows a leader, or waits for one. */
	FOLLOWER,

	/** A server that asks the others to elect it. */
	CANDIDATE,

	/**
	 * A process without a server, or whose server has no vote and does not expect one, or
	 * has failed and not yet caught up again.
	 */
	CLIENT

}
