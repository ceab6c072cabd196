package io.submarine.cluster.internal.database;

import java.util.List;

/**
 * Describes the Raft log of the local server.
 *
 * @param position the position of the last log entry
 * @param inEveryQuorum whether the newest configuration in the log includes this server
 * and has at most two voters, in both halves if it is joint. The new half does not count
 * if this server has abandoned its own change
 * @param onlyVoter whether that configuration contains no other server
 * @param caughtUp whether the server has caught up with its data set in this process, or
 * has started without data. The log of any other server may be an old copy
 * @param serverId the ID of this server, or 0 if the position must not count toward a
 * quorum
 * @param voters the server IDs in the newest configuration, with one list for each half
 * if it is joint
 */
public record LocalLog(LogPosition position, boolean inEveryQuorum, boolean onlyVoter, boolean caughtUp, int serverId,
		List<List<Integer>> voters) {

	public static final LocalLog EMPTY = withoutVote(LogPosition.NONE);

	/**
	 * Returns a log that does not count toward any quorum.
	 */
	static LocalLog withoutVote(LogPosition position) {
		return new LocalLog(position, false, false, false, 0, List.of());
	}

	/**
	 * Returns this description for a position that was read earlier. Such a position
	 * cannot confirm that the log of another server is complete.
	 */
	public LocalLog possiblyLonger() {
		return new LocalLog(this.position, this.inEveryQuorum, this.onlyVoter, this.caughtUp, 0, this.voters);
	}

	/**
	 * Returns this description for a server that has caught up.
	 */
	public LocalLog afterCatchUp() {
		return new LocalLog(this.position, this.inEveryQuorum, this.onlyVoter, true, this.serverId, this.voters);
	}

	/**
	 * Returns whether there is another voter, which can neither commit a write nor
	 * confirm a read or a lock without this server.
	 */
	public boolean isOneOfTwo() {
		return this.inEveryQuorum && !this.onlyVoter;
	}

	/**
	 * Returns whether this server and the given other servers are a quorum.
	 */
	boolean isQuorumWith(List<Integer> others) {
		return !this.voters.isEmpty() && this.voters.stream()
			.allMatch((half) -> half.stream()
				.filter((id) -> id == this.serverId || others.contains(id))
				.count() > half.size() / 2);
	}

}
