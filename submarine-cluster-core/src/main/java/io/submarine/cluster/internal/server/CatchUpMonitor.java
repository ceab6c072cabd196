package io.submarine.cluster.internal.server;

import java.time.Duration;
import java.util.List;

import com.alipay.sofa.jraft.entity.PeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Abandons the addition of a server that answers heartbeats, but does not catch up. JRaft
 * would wait for it without end, and meanwhile neither replace a lost disk nor transfer
 * leadership. Used by the timer's thread.
 */
final class CatchUpMonitor {

	private static final Logger logger = LoggerFactory.getLogger(CatchUpMonitor.class);

	/** The new server shows no progress while it reads a snapshot. */
	private static final int STALL_TIMEOUTS = 6;

	private final ServerRuntime server;

	private final StallTimer stall = new StallTimer();

	/** The servers that were abandoned last; each attempt would repeat the warning. */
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
					"{} has received none of the data of {} for {} s, so it has no vote yet. Check its log, its disk,"
							+ " and that it can connect to {}. The leader keeps trying",
					this.server.node.addresses(newcomers), this.server.settings.cluster(), limit.toSeconds(),
					this.server.address);
		}
	}

}
