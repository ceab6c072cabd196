package io.submarine.cluster;

/**
 * The availability of a cluster from the perspective of one instance. The status
 * indicates which operations that instance can currently perform.
 */
public enum ClusterStatus {

	/**
	 * This instance is starting and has not found a Raft leader yet.
	 */
	STARTING,

	/**
	 * The cluster is available, and this instance can read and write.
	 */
	AVAILABLE,

	/**
	 * The cluster is only partially available. This status is reported in the following
	 * situations, and it clears automatically when the cause is resolved:
	 * <ul>
	 * <li>The quorum is lost and {@code submarine.cluster.on-quorum-loss} is
	 * {@code degrade}. Only local reads succeed.</li>
	 * <li>In database mode, this instance cannot use the database. An outage of the
	 * database is reported in the same way as a lost quorum.</li>
	 * <li>The disks of too many servers are nearly full. The Raft leader reports this
	 * status, and all writes fail.</li>
	 * <li>Only the disk of this instance's server is nearly full. This instance can still
	 * read and write through the Raft leader.</li>
	 * <li>This instance cannot send requests to the Raft leader, although other servers
	 * can.</li>
	 * </ul>
	 */
	READ_ONLY,

	/**
	 * This instance can neither read nor write. Either no server responds, or the quorum
	 * is lost and {@code submarine.cluster.on-quorum-loss} is {@code refuse}.
	 */
	UNAVAILABLE,

	/**
	 * The cluster has been stopped on this instance, or was never started.
	 */
	STOPPED

}
