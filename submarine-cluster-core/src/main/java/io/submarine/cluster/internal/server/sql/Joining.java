package io.submarine.cluster.internal.server.sql;

import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.server.ClusterLimits;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.sqllog.LogStoreException;

/**
 * Decides whether an instance that has applied the log may append its first row. The
 * running instances never notice an instance that is refused.
 */
final class Joining {

	private Joining() {
	}

	/**
	 * Checks this instance, and upgrades the data of an earlier release.
	 * @throws UnsuitableInstanceException if this instance must not join
	 * @throws LogStoreException if a statement fails
	 */
	static void admit(LogContext context, LogFollower follower, Replica replica, Ending.Holder end) {
		if (end.hasHappened()) {
			return;
		}
		// The upgrade is final, so an instance that cannot run must not perform it.
		checkHeap(context.settings(), replica.state().limits());
		new Upgrade(context, follower, replica, end).run();
	}

	private static void checkHeap(LogSettings settings, Limits limits) {
		if (settings.isClient() || !ClusterLimits.areChosen(limits)) {
			return;
		}
		long capacity = ClusterLimits.capacity(settings.limits(), ClusterLimits.storeShare(settings.heapBytes()));
		String problem = ClusterLimits.heapProblem(capacity, limits.getMaxStoreBytes());
		if (problem != null) {
			throw new UnsuitableInstanceException(
					("This instance cannot join, because %s. A short-lived tool can set submarine.cluster.role=client "
							+ "instead, because a client only needs room for the current data.")
						.formatted(problem),
					null);
		}
	}

}
