package io.submarine.cluster.internal.protocol;

/**
 * Decides whether a follower confirms a {@link LeaderClaim}. Servers and clients use the
 * same rule, which {@code RaftSearchTests} checks in a model of Raft.
 */
public final class LeaderClaims {

	private LeaderClaims() {
	}

	/**
	 * Returns whether the commit index of the claim includes every write that was
	 * committed before a read started. Terms never decrease, so neither server had then
	 * voted in a later term, and the third voter cannot win an election alone.
	 * @param claim what the leader knew at any time after the read started
	 * @param stated the term that another server had at any time after the read started
	 * @return whether the read is linearizable
	 */
	public static boolean isConfirmed(LeaderClaim claim, FollowerTerm stated) {
		return stated.getDataSet() == claim.getDataSet() && stated.getTerm() == claim.getTerm()
				&& claim.getFollowersList().contains(stated.getFollower());
	}

}
