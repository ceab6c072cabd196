package io.submarine.cluster.internal.database;

/**
 * The state of the running local server, as far as database mode needs it.
 *
 * @param dataSet the server's data set, or 0 if it has none
 * @param role how the server relates to the leader of that data set
 * @param leaving whether the instance is shutting down
 * @param canRecover whether the server could write the files of a new data set
 * @param revision the revision of the server's replicated state
 * @param log the server's Raft log
 */
public record ServerState(long dataSet, Role role, boolean leaving, boolean canRecover, long revision, LocalLog log) {

	/**
	 * Returns whether the server knows a leader of the data set that the row names.
	 */
	boolean isLed(ClusterRow row) {
		return this.role != Role.LEADERLESS && this.dataSet == row.dataSet();
	}

	public enum Role {

		LEADER,

		/**
		 * A voter whose Raft node receives messages from a leader.
		 */
		FOLLOWER,

		/**
		 * An instance that knows a leader only from reports.
		 */
		STANDBY,

		LEADERLESS

	}

}
