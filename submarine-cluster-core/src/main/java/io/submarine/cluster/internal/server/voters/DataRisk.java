package io.submarine.cluster.internal.server.voters;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

/**
 * Tracks the dangers to the data that an instance with ephemeral storage notices during
 * its shutdown. Immutable.
 *
 * @param refusedSinceNanos since when all other instances have been refusing connections,
 * or {@code null} if they are not
 * @param reported whether the missing successor has been reported
 */
record DataRisk(@Nullable Long refusedSinceNanos, boolean reported) {

	static final DataRisk NONE = new DataRisk(null, false);

	/**
	 * How long the last copy of the data waits for a successor before that is reported as
	 * an error. The error must appear before Kubernetes kills the process, which by
	 * default happens after 30 seconds, including any {@code preStop} delay.
	 */
	static final Duration PATIENCE = Duration.ofSeconds(15);

	private static final long REFUSED_NANOS = 2 * ServerReports.VALID_NANOS;

	/**
	 * Records whether all other instances refuse connections. The period counts only if
	 * it starts right after the loss of the leader. A port that is closed later may
	 * belong to a replacement that is still starting and will need the data.
	 */
	DataRisk refused(boolean byAll, @Nullable Long leaderNanos, long now) {
		if (!byAll) {
			return new DataRisk(null, this.reported);
		}
		boolean starts = this.refusedSinceNanos == null && leaderNanos != null
				&& now - leaderNanos < ServerReports.VALID_NANOS;
		return starts ? new DataRisk(now, this.reported) : this;
	}

	/**
	 * Returns whether this instance has probably lost its network, as it does when the
	 * proxy of a service mesh exits first. Waiting would then only keep this instance in
	 * DNS, where it blocks the recovery. If the other voters have crashed instead, they
	 * still have their disks.
	 */
	boolean isNetworkGone(long now) {
		return this.refusedSinceNanos != null && now - this.refusedSinceNanos >= REFUSED_NANOS;
	}

	DataRisk withReport() {
		return new DataRisk(this.refusedSinceNanos, true);
	}

}
