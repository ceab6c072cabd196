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
 * Decides when leases end, on the leader. A renewal only changes a number in memory; the
 * end of a lease goes through the log. A new leader does not know the renewals, so it
 * first gives every lease its full time: an election ends no lease.
 * <p>
 * The state machine thread reports changes of leadership, one thread calls
 * {@link #expire}, and renewals come on any thread.
 */
final class Leases {

	/** The maximum number of leases that one command ends. */
	private static final int BATCH = 1000;

	/** Replaces the end of a lease while the command that ends it is in flight. */
	private static final Long ENDING = Long.MAX_VALUE;

	/**
	 * Replaces the end of a lease when that command may be committed or not. The lease is
	 * not renewed, and the command is proposed again.
	 */
	private static final Long IN_DOUBT = Long.MIN_VALUE;

	private static final long SOON_NANOS = TimeUnit.SECONDS.toNanos(1);

	private final Supplier<ClusterState> state;

	private final RunningTime time;

	private final CommandLog log;

	private final IntConsumer expired;

	/**
	 * The end of each lease in running time; {@code null} while this server does not
	 * lead. Each term has a new map, which late answers of an earlier one do not change.
	 */
	private volatile @Nullable Map<Long, Long> ends;

	private volatile boolean endsSoon;

	/** The term in which this server has led last, and its map. */
	private long lastTerm;

	private Map<Long, Long> lastEnds = Map.of();

	/**
	 * Creates one for a server that does not lead.
	 * @param expired receives the number of leases that a command has ended
	 */
	Leases(Supplier<ClusterState> state, RunningTime time, CommandLog log, IntConsumer expired) {
		this.state = state;
		this.time = time;
		this.log = log;
		this.expired = expired;
	}

	/**
	 * Gives every lease its full time. After a transfer of leadership that has failed,
	 * the term is the same, and a command that ends leases may still be committed. Those
	 * leases are not renewed.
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
	 * Whether a lease has less than a second left. Then even a short pause of this
	 * process has to be noticed.
	 */
	boolean endsSoon() {
		return this.endsSoon && this.ends != null;
	}

	/**
	 * Gives leases their full time. Returns for each its time to live, or 0 if it has
	 * ended or is being ended; {@code null} if this server does not lead.
	 */
	@Nullable List<Long> renew(List<Long> ids) {
		Map<Long, Long> all = this.ends;
		return (all != null) ? ids.stream().map((id) -> renew(all, id)).toList() : null;
	}

	private long renew(Map<Long, Long> all, Long id) {
		long ttlMillis = this.state.get().leaseTtlMillis(id);
		if (ttlMillis == 0) {
			return 0;
		}
		Long end = all.merge(id, endAfter(ttlMillis), Leases::renewed);
		// The lease may have ended, and have been removed here, since it was looked up.
		return (!isEnding(end) && this.state.get().leaseTtlMillis(id) > 0) ? ttlMillis : 0;
	}

	private static Long renewed(Long before, Long end) {
		return isEnding(before) ? before : end;
	}

	private static boolean isEnding(Long end) {
		return end.equals(ENDING) || end.equals(IN_DOUBT);
	}

	/** Ends the leases whose time is over. Called a few times a second. */
	void expire() {
		Map<Long, Long> all = this.ends;
		if (all == null) {
			return;
		}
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

	private void end(Map<Long, Long> all, List<Long> ids) {
		LeaseExpire command = LeaseExpire.newBuilder().addAllLeaseIds(ids).build();
		this.log.tryPropose(Command.newBuilder().setLeaseExpire(command), () -> {
			ids.forEach((id) -> all.remove(id, ENDING));
			this.expired.accept(ids.size());
		}, () -> ids.forEach((id) -> all.replace(id, ENDING, IN_DOUBT)));
	}

}
