package io.submarine.cluster.internal.server.replicated;

import java.time.Duration;
import java.util.List;

import com.alipay.sofa.jraft.entity.PeerId;
import org.slf4j.Logger;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.transport.raft.PeerIds;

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

	private final ServerParts parts;

	private final StallTimer stall = new StallTimer();

	/**
	 * The servers named in the last warning, kept so that the warning is not repeated for
	 * every retry.
	 */
	private List<PeerId> logged = List.of();

	CatchUpMonitor(ServerParts parts) {
		this.parts = parts;
	}

	void check(long elapsedNanos) {
		List<PeerId> newcomers = this.parts.voters().newcomers();
		long progress = this.parts.node().snapshotPartsSent()
				+ newcomers.stream().mapToLong(this.parts.replicators()::confirmedIndex).sum();
		Duration limit = this.parts.settings().stallTimeout().multipliedBy(STALL_TIMEOUTS);
		if (this.stall.observe(elapsedNanos, !newcomers.isEmpty(), progress) <= limit.toNanos()) {
			return;
		}
		this.stall.reset();
		// JRaft has no API to abort a catch-up, but it gives up on a server that is
		// unresponsive for an election timeout.
		this.parts.raft()
			.suspend(PeerIds.addresses(newcomers),
					this.parts.settings().electionTimeout().plus(this.parts.node().timeoutExtension()).multipliedBy(3));
		if (!newcomers.equals(this.logged)) {
			this.logged = newcomers;
			logger.warn(
					"The new servers {} cannot be promoted to voters of cluster '{}' yet because they have "
							+ "received no data for {} s. Check their logs and disks, and check that they can connect "
							+ "to the Raft leader at {}. The leader keeps retrying.",
					PeerIds.addresses(newcomers), this.parts.settings().displayName(), limit.toSeconds(),
					this.parts.address());
		}
	}

}
