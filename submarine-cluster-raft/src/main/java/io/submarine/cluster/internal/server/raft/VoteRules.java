package io.submarine.cluster.internal.server.raft;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;

/**
 * Decides which candidates a server supports. The section numbers refer to Ongaro's
 * dissertation, "Consensus: Bridging Theory and Practice". JRaft itself ensures that a
 * server casts at most one vote in each term.
 * <p>
 * {@code RaftSearchTests} checks in every reachable state of a model of Raft that these
 * rules are safe, that they let a quorum elect a leader, and that they protect a leader.
 */
final class VoteRules {

	private VoteRules() {
	}

	/**
	 * Returns whether a candidate's log is recent enough for a vote or a pre-vote. This
	 * is Raft's election restriction (section 3.6.1), with one exception.
	 * <p>
	 * A server that the newest configuration removes only requires the candidate's log to
	 * reach the joint configuration of that membership change. The log entry that
	 * completes the change may not have reached any other server. The other servers then
	 * still need the vote of this server, which has the longest log but which JRaft no
	 * longer allows to be a candidate. Section 4.2.2 solves the same problem by allowing
	 * that candidacy.
	 * <p>
	 * The exception is safe because the joint configuration is committed, and any
	 * candidate that passes the check has it. Such a candidate also needs the votes of a
	 * majority of the new voters, and every log entry that was committed later is stored
	 * on a majority of the new voters (section 4.3).
	 * <p>
	 * The argument also depends on JRaft appending the current configuration again when a
	 * node becomes the leader. The new leader thereby commits the joint configuration in
	 * its own term before it changes the voters, so the entry that only this server
	 * stores cannot later win an election against committed entries (section 3.6.2).
	 * Check that behavior when you upgrade JRaft.
	 */
	static boolean isUpToDate(LogId candidate, PeerId self, LogSummary own) {
		if (candidate.compareTo(own.lastId()) >= 0) {
			return true;
		}
		boolean removed = !own.previous().isStable() && own.newest().isStable() && !own.newest().contains(self);
		return removed && candidate.compareTo(own.previous().getId()) >= 0;
	}

	/**
	 * Returns whether a server grants a pre-vote, which tells the candidate that it may
	 * start an election (section 9.6). The server grants it if it could vote for the
	 * candidate and has no working leader. A leader that has really lost its quorum steps
	 * down automatically, so a leader never needs to grant a pre-vote.
	 * <p>
	 * JRaft's own rule differs in two ways. It rejects a candidate that is missing from
	 * the server's configuration, although the server may have missed the change that
	 * added the candidate (section 4.1). It also lets a leader grant a pre-vote when its
	 * slowest follower is late, so that this follower can depose a healthy leader.
	 * @param candidateTerm the term in which the candidate would request votes
	 * @param term the current term of this server
	 */
	static boolean grantsPreVote(long candidateTerm, LogId candidate, long term, Leader leader, PeerId self,
			LogSummary own) {
		boolean leaderless = leader == Leader.NONE || provesLaterLeader(candidate, term, leader);
		return leaderless && candidateTerm >= term && isUpToDate(candidate, self, own);
	}

	/**
	 * Returns whether a candidate lacks log entries that another server has reported as
	 * committed. With intact disks, such a candidate cannot win anyway. It can win with
	 * the vote of a server that was started with an old copy of its disk.
	 */
	static boolean lacksCommittedEntries(long lastIndex, long committedIndex) {
		return lastIndex < committedIndex;
	}

	/**
	 * Returns whether a candidate's log proves that the leader that this server follows
	 * has been replaced. Only a later leader can have created a log entry of a later
	 * term, so the recent messages of the followed leader were stale.
	 */
	static boolean provesLaterLeader(LogId candidate, long term, Leader leader) {
		return leader == Leader.FOLLOWED && candidate.getTerm() > term;
	}

	/**
	 * Returns the leader that a server still relies on when it decides a pre-vote. A
	 * leader requests votes for a later term only after it has stepped down. A follower
	 * that resumes from a pause would otherwise reject its former leader, because it has
	 * just processed that leader's old messages.
	 * @param fromLeader whether the request comes from the leader of the current term
	 */
	static Leader leaderAfterRequest(Leader leader, boolean fromLeader, long candidateTerm, long term) {
		return (leader == Leader.FOLLOWED && fromLeader && candidateTerm > term) ? Leader.NONE : leader;
	}

	/**
	 * The working leader that a server knows.
	 */
	enum Leader {

		/**
		 * The server is the leader.
		 */
		SELF,

		/**
		 * The server {@linkplain ElectionRules#followsLeader follows} another server.
		 */
		FOLLOWED,

		/**
		 * The server knows no leader, or no longer relies on it.
		 */
		NONE

	}

}
