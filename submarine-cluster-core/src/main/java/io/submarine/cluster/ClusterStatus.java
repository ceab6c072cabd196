package io.submarine.cluster;

/** What the cluster can do for this process now. */
public enum ClusterStatus {

	/** This process has not found a leader since its start. */
	STARTING,

	/** Reads and writes work. */
	AVAILABLE,

	/**
	 * The quorum is lost and this process is configured to degrade: only local reads
	 * work. Or disks are nearly full. If those of too many servers are, the leader
	 * reports this, and all writes fail. If only that of this server is, this process
	 * still reads and writes through the leader. Or this process cannot call the leader,
	 * although other servers can. The status ends by itself with its cause.
	 */
	READ_ONLY,

	/**
	 * The quorum is lost and this process is not configured to degrade, or no server
	 * answers: nothing works.
	 */
	UNAVAILABLE,

	/** The cluster was stopped in this process, or never started. */
	STOPPED

}
