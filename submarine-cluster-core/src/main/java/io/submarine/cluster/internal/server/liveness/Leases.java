package io.submarine.cluster.internal.server.liveness;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.LeaseExpire;
import io.submarine.cluster.internal.state.ClusterState;
import org.jspecify.annotations.Nullable;

/**
 * Tracks lease deadlines on the leader and expires leases. A renewal only updates a
 * deadline in memory, whereas an expiration is replicated through the Raft log. A new
 * leader does not know about earlier renewals, so it restarts the time to live of every
 * lease. An election therefore never causes a lease to expire.
 * <p>
 * The state machine thread reports leadership changes, a single thread calls
 * {@link #expire}, and renewals can arrive on any thread.
 */
final class Leases {

	/**
	 * The maximum number of leases that a single command expires.
	 */
	private static final int BATCH = 1000;

	/**
	 * A marker that is stored instead of a lease's deadline while the command that
	 * expires the lease is in flight.
	 */
	private static final Long ENDING = Long.MAX_VALUE;

	/**
	 * A marker that is stored instead of a lease's deadline when it is unknown whether
	 * the command that expires the lease was committed. Such a lease cannot be renewed,
	 * and the command is proposed again.
	 */
	private static final Long IN_DOUBT = Long.MIN_VALUE;

	private static final long SOON_NANOS = TimeUnit.SECONDS.toNanos(1);

	private final Supplier<ClusterState> state;

	private final RunningTime time;

	private final CommandLog log;

	private final IntConsumer expired;

	/**
	 * The deadline of each lease in {@link RunningTime}, keyed by lease ID, or
	 * {@code null} while this server is not the leader. Each term uses a new map, so that
	 * late callbacks from an earlier term cannot change the current deadlines.
	 */
	private volatile @Nullable Map<Long, Long> ends;

	private volatile boolean endsSoon;

	/**
	 * The last term in which this server was the leader. {@link #lastEnds} holds the
	 * lease deadlines of that term.
	 */
	private long lastTerm;

	private Map<Long, Long> lastEnds = Map.of();

	/**
	 * Creates an instance for a server that is not the leader yet.
	 * @param expired receives the number of leases in each expiry command that has been
	 * applied
	 */
	Leases(Supplier<ClusterState> state, RunningTime time, CommandLog log, IntConsumer expired) {
		this.state = state;
		this.time = time;
		this.log = log;
		this.expired = expired;
	}

	/**
	 * Restarts the time to live of every lease when this server becomes the leader. After
	 * a failed leadership transfer, this server resumes in the same term, and an expiry
	 * command that it proposed earlier may still be committed. The leases in such a
	 * command are not renewed.
	 */
	void startLeading(long term) {
		Map<Long, Long> all = (term == this.lastTerm) ? this.lastEnds : new ConcurrentHashMap<>();
		ClusterState present = this.state.get();
		present.leaseIds().forEach((id) -> all.merge(id, endAfter(present.leaseTtlMillis(id)), Leases::renewed));
		this.lastTerm = term;
		this.lastEnds = all;
		this.ends = all;
	}

	void stopLeading() {
		this.ends = null;
	}

	private long endAfter(long ttlMillis) {
		long nanos = TimeUnit.MILLISECONDS.toNanos(ttlMillis);
		if (nanos < SOON_NANOS) {
			this.endsSoon = true;
		}
		return this.time.upperBound() + nanos;
	}

	/**
	 * Returns whether any lease expires in less than a second. In that case, the server
	 * must tick frequently, so that even a short pause of this process is detected and
	 * not counted against the lease.
	 */
	boolean endsSoon() {
		return this.endsSoon && this.ends != null;
	}

	int deadlineCount() {
		Map<Long, Long> all = this.ends;
		return (all != null) ? all.size() : 0;
	}

	/**
	 * Restarts the time to live of the given leases. Returns the time to live of each
	 * lease in milliseconds, with 0 for a lease that has expired or is being expired.
	 * Returns {@code null} if this server is not the leader.
	 */
	@Nullable List<Long> renew(List<Long> ids) {
		Map<Long, Long> all = this.ends;
		if (all == null) {
			return null;
		}
		List<Long> ttls = new ArrayList<>(ids.size());
		for (Long id : ids) {
			ttls.add(renew(all, id));
		}
		return ttls;
	}

	private long renew(Map<Long, Long> all, Long id) {
		long ttlMillis = this.state.get().leaseTtlMillis(id);
		if (ttlMillis == 0) {
			return 0;
		}
		Long end = all.merge(id, endAfter(ttlMillis), Leases::renewed);
		// Check the state again, because the lease may have expired and been removed
		// from the map since the lookup above.
		return (!isEnding(end) && this.state.get().leaseTtlMillis(id) > 0) ? ttlMillis : 0;
	}

	/**
	 * Never shortens a lease, because concurrent renewals can finish in any order.
	 */
	private static Long renewed(Long before, Long end) {
		return (isEnding(before) || before > end) ? before : end;
	}

	private static boolean isEnding(Long end) {
		return end.equals(ENDING) || end.equals(IN_DOUBT);
	}

	/**
	 * Proposes the expiration of all leases whose deadline has passed. Called at most a
	 * few times per second.
	 */
	void expire() {
		Map<Long, Long> all = this.ends;
		if (all == null) {
			return;
		}
		forgetRevoked();
		long now = this.time.now();
		List<Long> over = new ArrayList<>();
		this.endsSoon = false;
		all.forEach((id, end) -> {
			if (end < now + SOON_NANOS) {
				this.endsSoon = true;
			}
			if (end <= now) {
				if (this.state.get().leaseTtlMillis(id) == 0) {
					all.remove(id, end);
				}
				else if (all.replace(id, end, ENDING)) {
					over.add(id);
				}
			}
		});
		for (int i = 0; i < over.size(); i += BATCH) {
			end(all, List.copyOf(over.subList(i, Math.min(i + BATCH, over.size()))));
		}
	}

	/**
	 * Removes the deadlines of revoked leases, which would otherwise use memory for the
	 * rest of their time to live. The search looks up every lease, so it waits until most
	 * deadlines are obsolete.
	 */
	void forgetRevoked() {
		Map<Long, Long> all = this.ends;
		if (all != null && all.size() > 2L * this.state.get().leaseCount()) {
			// An earlier state would lack a lease that is granted during the search.
			all.keySet().removeIf((id) -> this.state.get().leaseTtlMillis(id) == 0);
		}
	}

	private void end(Map<Long, Long> all, List<Long> ids) {
		LeaseExpire command = LeaseExpire.newBuilder().addAllLeaseIds(ids).build();
		this.log.tryPropose(Command.newBuilder().setLeaseExpire(command), () -> {
			int gone = 0;
			for (Long id : ids) {
				// In database mode, a lease survives if a renewal has overtaken the
				// command.
				long ttlMillis = this.state.get().leaseTtlMillis(id);
				if (ttlMillis > 0) {
					all.replace(id, ENDING, endAfter(ttlMillis));
				}
				else {
					all.remove(id, ENDING);
					gone++;
				}
			}
			this.expired.accept(gone);
		}, () -> ids.forEach((id) -> all.replace(id, ENDING, IN_DOUBT)));
	}

}
