package io.submarine.cluster.internal.server;

import java.time.Duration;
import java.util.List;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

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

	private final ServerRuntime server;

	private final StallTimer stall = new StallTimer();

	/**
	 * The servers named in the last warning, kept so that the warning is not repeated for
	 * every retry.
	 */
	private List<PeerId> logged = List.of();

	CatchUpMonitor(ServerRuntime server) {
		this.server = server;
	}

	void check(long elapsedNanos) {
		List<PeerId> newcomers = this.server.voters.newcomers();
		this.stall.update(!newcomers.isEmpty(), this.server.node.snapshotPartsSent()
				+ newcomers.stream().mapToLong(this.server.replicators::confirmedIndex).sum());
		Duration limit = this.server.settings.stallTimeout().multipliedBy(STALL_TIMEOUTS);
		if (this.stall.advance(elapsedNanos) <= limit.toNanos()) {
			return;
		}
		this.stall.reset();
		this.server.cancelCopy(newcomers);
		if (!newcomers.equals(this.logged)) {
			this.logged = newcomers;
			logger.warn(
					"The new servers {} cannot be promoted to voters of cluster '{}' yet because they have "
							+ "received no data for {} s. Check their logs and disks, and check that they can connect "
							+ "to the Raft leader at {}. The leader keeps retrying.",
					this.server.node.addresses(newcomers), this.server.settings.displayName(), limit.toSeconds(),
					this.server.address);
		}
	}

}
