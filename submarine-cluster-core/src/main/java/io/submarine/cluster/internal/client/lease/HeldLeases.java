package io.submarine.cluster.internal.client.lease;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import io.submarine.cluster.internal.client.lease.LeaseKeeper.Loss;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Tracks the leases that a cluster client revokes when it stops, so that other instances
 * do not have to wait for those leases to expire. The client creates a new object each
 * time it starts.
 */
public final class HeldLeases {

	// A LeaseKeeper calls this class while holding its own monitor. To avoid a deadlock,
	// never call a LeaseKeeper while holding this object's monitor.
	@GuardedBy("this")
	private final Set<LeaseKeeper> held = new LinkedHashSet<>();

	@GuardedBy("this")
	private boolean stopped;

	/**
	 * Adds a lease. Returns {@code false} without adding it if the client has already
	 * stopped.
	 */
	synchronized boolean add(LeaseKeeper lease) {
		return !this.stopped && this.held.add(lease);
	}

	synchronized void remove(LeaseKeeper lease) {
		this.held.remove(lease);
	}

	/**
	 * Marks all leases as lost because the client is stopping, and rejects any lease that
	 * is added later. Returns the IDs of the leases that the caller should revoke.
	 */
	public List<Long> stop() {
		synchronized (this) {
			this.stopped = true;
		}
		return loseAll(Loss.STOPPED);
	}

	/**
	 * Marks all leases as lost because the cluster has switched to a different data set,
	 * in which they do not exist.
	 */
	public void dataReplaced() {
		loseAll(Loss.REPLACED);
	}

	private List<Long> loseAll(Loss loss) {
		List<LeaseKeeper> leases;
		synchronized (this) {
			leases = List.copyOf(this.held);
			this.held.clear();
		}
		leases.forEach((lease) -> lease.lose(loss));
		return leases.stream().map(LeaseKeeper::id).toList();
	}

}
