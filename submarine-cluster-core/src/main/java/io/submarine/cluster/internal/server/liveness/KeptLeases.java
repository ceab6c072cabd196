package io.submarine.cluster.internal.server.liveness;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Moment;
import org.jspecify.annotations.Nullable;

/**
 * The leases that a {@linkplain RestState resting} server renews on behalf of holders in
 * its own process, so that those holders can sleep.
 * <p>
 * A kept lease cannot expire, because every tick renews it after advancing the
 * {@link RunningTime} and before looking for expired leases. When the server stops
 * keeping a lease, it first tells the holder the current time, and then renews the lease
 * once more. That time therefore gives the same guarantee as the time at which a
 * confirmed renewal was sent. This class is thread-safe.
 */
final class KeptLeases {

	/**
	 * The number of leases above which holders renew their leases themselves. The end of
	 * a rest delays a write and wakes all holders simultaneously, so its cost must be
	 * bounded.
	 */
	private static final int MAX_LEASES = 64;

	private final Leases leases;

	private final MemberTracker members;

	private final RunningTime time;

	private final Liveness.Host host;

	private final Map<Long, CompletableFuture<Moment>> kept = new ConcurrentHashMap<>();

	KeptLeases(Leases leases, MemberTracker members, RunningTime time, Liveness.Host host) {
		this.leases = leases;
		this.members = members;
		this.time = time;
		this.host = host;
	}

	/**
	 * Keeps a lease until the rest ends or the holder completes the returned future.
	 * Returns {@code null} if the lease cannot be renewed, or if too many leases are
	 * kept.
	 */
	@Nullable CompletableFuture<Moment> keep(long lease, CompletionStage<?> endOfRest, Clock holderClock) {
		if (this.kept.size() >= MAX_LEASES) {
			return null;
		}
		CompletableFuture<Moment> end = new CompletableFuture<>();
		this.kept.put(lease, end);
		if (!renewNow(lease)) {
			this.kept.remove(lease, end);
			return null;
		}
		var unused = end.thenRun(Callbacks.logged(() -> {
			renewNow(lease);
			this.kept.remove(lease, end);
			// The server went to sleep without considering the deadline of this lease.
			this.host.tickSoon();
		}));
		var unusedToo = endOfRest.thenRun(() -> end.complete(holderClock.now()));
		return end;
	}

	boolean contains(long lease) {
		return this.kept.containsKey(lease);
	}

	void tick() {
		for (long lease : this.kept.keySet()) {
			renew(lease);
		}
	}

	private boolean renewNow(long lease) {
		this.time.raiseUpperBound(this.host.clock().nanoTime());
		return renew(lease);
	}

	private boolean renew(long lease) {
		List<Long> ttls = this.leases.renew(List.of(lease));
		this.members.repeatHeartbeat(lease);
		return ttls != null && ttls.get(0) > 0;
	}

}
