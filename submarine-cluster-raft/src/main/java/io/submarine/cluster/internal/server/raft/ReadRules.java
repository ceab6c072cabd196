package io.submarine.cluster.internal.server.raft;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.internal.protocol.LeaderClaim;
import io.submarine.cluster.internal.protocol.LeaderClaims;

/**
 * Decides when a leader may confirm linearizable reads and lease renewals with the
 * ReadIndex protocol (section 6.4 of Ongaro's dissertation, "Consensus: Bridging Theory
 * and Practice").
 * <p>
 * {@code RaftSearchTests} checks these rules in every reachable state of a model of Raft.
 */
final class ReadRules {

	private ReadRules() {
	}

	/**
	 * Returns whether JRaft's implementation of ReadIndex is safe to use with the
	 * leader's newest configuration. It deviates from the protocol in three ways:
	 * <ul>
	 * <li>It counts the leader toward the majority even if the leader is being
	 * removed.</li>
	 * <li>During a membership change, it contacts only the new voters. Until the joint
	 * configuration is committed, the old voters can elect another leader without them.
	 * </li>
	 * <li>An only voter responds immediately, even if it has just been elected and does
	 * not know the commit index yet. Every leader starts its term with a configuration
	 * entry, so the commit index is known once that log entry is committed.</li>
	 * </ul>
	 */
	static boolean canConfirmReads(PeerId leader, ConfigurationEntry newest, long commitIndex) {
		boolean mustBeCommitted = !newest.isStable() || newest.getConf().size() == 1;
		return newest.getConf().contains(leader) && (!mustBeCommitted || commitIndex >= newest.getId().getIndex());
	}

	/**
	 * Returns whether the leader is a quorum on its own, so that it remains the leader
	 * without any message from another server.
	 */
	static boolean leadsAlone(PeerId leader, ConfigurationEntry newest, long commitIndex) {
		return newest.getConf().size() == 1 && newest.isStable() && canConfirmReads(leader, newest, commitIndex);
	}

	/**
	 * Returns whether the leader and any one of its followers are a quorum that can
	 * confirm a read, as {@link LeaderClaims#isConfirmed} describes. Every leader starts
	 * its term with a configuration entry, so a leader that has committed its newest
	 * configuration also knows the commits of earlier terms.
	 */
	static boolean needsOneFollower(PeerId leader, ConfigurationEntry newest, long commitIndex) {
		return newest.isStable() && newest.getConf().size() == 3 && newest.getConf().contains(leader)
				&& commitIndex >= newest.getId().getIndex();
	}

	/**
	 * Creates the claim of a leader that {@linkplain #needsOneFollower needs one
	 * follower}. It names the followers with their server IDs, because a server that has
	 * lost its disk has forgotten its votes.
	 */
	static LeaderClaim claim(PeerId leader, long term, ConfigurationEntry newest, long commitIndex) {
		LeaderClaim.Builder claim = LeaderClaim.newBuilder().setTerm(term).setCommitIndex(commitIndex);
		for (PeerId voter : newest.getConf()) {
			if (!voter.equals(leader)) {
				claim.addFollowers(voter.toString());
			}
		}
		return claim.build();
	}

}
