package io.submarine.cluster.internal.server.replicated;

import java.time.Duration;
import java.util.List;

import com.alipay.sofa.jraft.entity.PeerId;
import org.slf4j.Logger;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.server.raft.Replicators;
import io.submarine.cluster.internal.server.voters.VoterDriver;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import io.submarine.cluster.internal.transport.raft.RaftTransport;

/**
 * Aborts the addition of a new voter that responds to heartbeats but makes no progress
 * catching up. JRaft would wait for such a server indefinitely, and while it waits, the
 * leader can neither replace a server that has lost its disk nor transfer leadership.
 * Used only on the timer thread.
 */
final class CatchUpMonitor {

	private static final Logger logger = Loggers.get(CatchUpMonitor.class);

	/**
	 * The number of stall timeouts to wait for progress. The wait is long because a new
	 * server shows no progress while it loads a snapshot.
	 */
	private static final int STALL_TIMEOUTS = 6;

	private final ServerSettings settings;

	private final ServerAddress address;

	private final RaftNode node;

	private final VoterDriver voters;

	private final Replicators replicators;

	private final RaftTransport raft;

	private final StallTimer stall = new StallTimer();

	/**
	 * The servers named in the last warning, kept so that the warning is not repeated for
	 * every retry.
	 */
	private List<PeerId> logged = List.of();

	CatchUpMonitor(ServerSettings settings, ServerAddress address, RaftNode node, VoterDriver voters,
			Replicators replicators, RaftTransport raft) {
		this.settings = settings;
		this.address = address;
		this.node = node;
		this.voters = voters;
		this.replicators = replicators;
		this.raft = raft;
	}

	void check(long elapsedNanos) {
		List<PeerId> newcomers = this.voters.newcomers();
		this.stall.update(!newcomers.isEmpty(),
				this.node.snapshotPartsSent() + newcomers.stream().mapToLong(this.replicators::confirmedIndex).sum());
		Duration limit = this.settings.stallTimeout().multipliedBy(STALL_TIMEOUTS);
		if (this.stall.advance(elapsedNanos) <= limit.toNanos()) {
			return;
		}
		this.stall.reset();
		// JRaft has no API to abort a catch-up, but it gives up on a server that is
		// unresponsive for an election timeout.
		this.raft.suspend(PeerIds.addresses(newcomers),
				this.settings.electionTimeout().plus(this.node.timeoutExtension()).multipliedBy(3));
		if (!newcomers.equals(this.logged)) {
			this.logged = newcomers;
			logger.warn(
					"The new servers {} cannot be promoted to voters of cluster '{}' yet because they have "
							+ "received no data for {} s. Check their logs and disks, and check that they can connect "
							+ "to the Raft leader at {}. The leader keeps retrying.",
					PeerIds.addresses(newcomers), this.settings.displayName(), limit.toSeconds(), this.address);
		}
	}

}
