package io.submarine.cluster.internal.server.raft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.internal.server.voters.Voters;

/** Makes {@link ReadRules} available to the simulations in other packages. */
public final class ReadGuard {

	private ReadGuard() {
	}

	/**
	 * Returns whether a leader may confirm reads with a majority of its new voters.
	 * @param leader the leader
	 * @param newest the newest configuration in its log
	 * @param committed whether that configuration is committed
	 * @return the decision of the real rule
	 */
	public static boolean canConfirmReads(PeerId leader, Voters newest, boolean committed) {
		return ReadRules.canConfirmReads(leader, new ConfigurationEntry(new LogId(1, 1),
				new Configuration(newest.current()), new Configuration(newest.previous())), committed ? 1 : 0);
	}

}
