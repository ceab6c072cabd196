package io.submarine.cluster.internal.protocol;

import java.time.Duration;

/**
 * Defines how long a holder trusts its lock without a confirmed renewal. A recovery waits
 * for the same time before it grants locks again, so both sides must use this definition.
 */
public final class LockTrust {

	private LockTrust() {
	}

	/**
	 * Returns two thirds of the heartbeat timeout. The remaining third gives a holder
	 * time to stop its work before the Raft leader releases the lock.
	 * @param heartbeatTimeout the time after which the leader releases the locks of an
	 * unresponsive instance
	 * @return the time for which a lock is trusted after a confirmed request was sent
	 */
	public static Duration of(Duration heartbeatTimeout) {
		return heartbeatTimeout.multipliedBy(2).dividedBy(3);
	}

}
