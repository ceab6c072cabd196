package io.submarine.cluster.internal.client;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The leases that this process holds. They are revoked when the client stops, so that
 * others need not wait for their time to live.
 */
final class HeldLeases {

	private final Map<Long, Holder> held = new HashMap<>();

	private boolean over;

	/** Returns false if the client has stopped. */
	synchronized boolean add(long lease, Runnable onStop, Runnable onLost) {
		if (!this.over) {
			this.held.put(lease, new Holder(onStop, onLost));
		}
		return !this.over;
	}

	synchronized void remove(long lease) {
		this.held.remove(lease);
	}

	/** Notifies all holders, and returns their leases. */
	List<Long> end() {
		Map<Long, Holder> ending;
		synchronized (this) {
			this.over = true;
			ending = new HashMap<>(this.held);
			this.held.clear();
		}
		ending.values().forEach((holder) -> holder.onStop().run());
		return List.copyOf(ending.keySet());
	}

	/** Notifies all holders that their leases ended with the data of the cluster. */
	void lose() {
		List<Holder> losing;
		synchronized (this) {
			losing = List.copyOf(this.held.values());
			this.held.clear();
		}
		losing.forEach((holder) -> holder.onLost().run());
	}

	private record Holder(Runnable onStop, Runnable onLost) {
	}

}
