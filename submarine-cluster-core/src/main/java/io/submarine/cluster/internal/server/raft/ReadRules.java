package io.submarine.cluster.internal.server.raft;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.PeerId;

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

}
