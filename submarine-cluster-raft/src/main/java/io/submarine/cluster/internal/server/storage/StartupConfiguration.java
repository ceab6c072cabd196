package io.submarine.cluster.internal.server.storage;

import java.util.Collections;
import java.util.List;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * A configuration that a starting node has read from its disk. This class prevents JRaft
 * from treating uncommitted log entries as committed.
 * <p>
 * In Raft, a starting server knows only that its snapshot is committed. JRaft sets the
 * commit index to the end of the log instead if {@link #getPeers()} contains one voter
 * ({@code NodeImpl.initBallotBox}). JRaft checks neither that the node is that voter nor
 * that no membership change is in progress, so a later leader can replace those entries.
 * The node could then announce a wrong commit index, or be a leader that never commits.
 * <p>
 * JRaft has no option for this, so {@link #getPeers()} lists an only voter twice. Apart
 * from the election priority, which this library does not use, JRaft calls that method
 * only on a leader. A leader has replaced this configuration with its first log entry.
 * Check that behavior when you upgrade JRaft. To compare this configuration with another
 * one, or to derive one from it, use {@link #copy()}, which lists each voter once.
 */
public final class StartupConfiguration extends Configuration {

	public StartupConfiguration(Iterable<PeerId> voters, @Nullable Iterable<PeerId> learners) {
		super(voters, learners);
	}

	@Override
	public List<PeerId> getPeers() {
		List<PeerId> voters = super.getPeers();
		return (voters.size() == 1) ? Collections.nCopies(2, voters.get(0)) : voters;
	}

}
