package io.submarine.cluster.internal.lease;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import io.submarine.cluster.internal.lease.LeaseKeeper.Loss;

/**
 * The leases of one run of a client that it revokes when it stops, so that others need
 * not wait for their time to live.
 */
public final class HeldLeases {

	// A keeper calls this with its own lock held, so no keeper is called with this one.
	private final Set<LeaseKeeper> held = new LinkedHashSet<>();

	private boolean stopped;

	/** Returns false if the client has stopped. */
	synchronized boolean add(LeaseKeeper lease) {
		return !this.stopped && this.held.add(lease);
	}

	synchronized void remove(LeaseKeeper lease) {
		this.held.remove(lease);
	}

	/** Ends all leases, and each that is added later. Returns the ids to revoke. */
	public List<Long> stop() {
		synchronized (this) {
			this.stopped = true;
		}
		return loseAll(Loss.STOPPED);
	}

	/** Ends all leases, because the cluster has other data now. */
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
