package io.submarine.cluster.internal.database;

/**
 * Describes the Raft log of the local server.
 *
 * @param position the position of the last log entry
 * @param inEveryQuorum whether the newest configuration in the log includes this server
 * and has at most two voters, in both halves if it is joint
 * @param onlyVoter whether that configuration contains no other server
 * @param leaderlessMillis for how long the server has neither been the leader nor
 * received a message from a leader
 */
public record LocalLog(LogPosition position, boolean inEveryQuorum, boolean onlyVoter, long leaderlessMillis) {

	public static final LocalLog EMPTY = new LocalLog(LogPosition.NONE, false, false, 0);

}
