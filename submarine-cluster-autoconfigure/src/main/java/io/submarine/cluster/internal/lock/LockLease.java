package io.submarine.cluster.internal.lock;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;

import io.submarine.cluster.internal.concurrent.Moment;
import io.submarine.cluster.lock.ClusterLocks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lease of all tickets of this process. It is held for two thirds of its time to live
 * after the last confirmed request was sent. The first look that finds this time over
 * loses the lease, and no later answer brings it back.
 * <p>
 * {@link #isHeld} and {@link #lose} may be called on any thread.
 */
final class LockLease {

	private static final Logger logger = LoggerFactory.getLogger(ClusterLocks.class);

	static final String STOPPED = "this process has stopped using the cluster";

	static final String ENDED = "the cluster has ended the lease of this process";

	static final String TICKET_DELETED = "the cluster has deleted a ticket of this process, or ended its lease";

	static final String REPLACED = "the data of the cluster was replaced";

	private static final int RENEWALS = 6;

	final long id;

	final TicketFeed feed;

	private final LockCalls calls;

	private final Duration period;

	private final Duration trusted;

	private final BiConsumer<LockLease, String> onLost;

	private long tickets;

	private Future<?> nextRenewal = CompletableFuture.completedFuture(null);

	private Future<?> nextLook = this.nextRenewal;

	// The fields below are guarded by "this".

	private Moment confirmedAt;

	private boolean lost;

	LockLease(LockCalls calls, long id, Duration ttl, Moment sentAt, BiConsumer<LockLease, String> onLost) {
		this.calls = calls;
		this.id = id;
		this.period = ttl.dividedBy(RENEWALS);
		this.trusted = ttl.multipliedBy(2).dividedBy(3);
		this.confirmedAt = sentAt;
		this.onLost = onLost;
		this.feed = new TicketFeed(calls, this::lose);
	}

	void start() {
		if (!this.calls.client.revokeAtStop(this.id, () -> lose(STOPPED), () -> lose(REPLACED))) {
			lose(STOPPED);
		}
		// At once, because the grant may have used up most of the time.
		renew();
		watchClock();
	}

	String nextKey(String name) {
		this.tickets++;
		return Ticket.prefixOf(name) + this.id + "-" + this.tickets;
	}

	synchronized boolean isHeld() {
		if (!this.lost && left() <= 0) {
			lose("the cluster has confirmed no heartbeat for %s ms, because it cannot be reached, has no quorum, this process was paused, its machine slept, or its clock was set forward"
				.formatted(this.trusted.toMillis()));
		}
		return !this.lost;
	}

	private synchronized long left() {
		return this.trusted.toNanos() - this.calls.clock.get().nanosSince(this.confirmedAt);
	}

	/** Lets the lease run out, so that its holders have time to stop. */
	synchronized void lose(String why) {
		if (!this.lost) {
			this.calls.client.forgetLease(this.id);
			end(why);
		}
	}

	/** As {@link #lose}, but the client revokes the lease when it stops. */
	synchronized void end(String why) {
		if (!this.lost) {
			this.lost = true;
			this.calls.execute(() -> {
				this.nextRenewal.cancel(false);
				this.nextLook.cancel(false);
				this.feed.close();
				this.onLost.accept(this, why);
			});
		}
	}

	/**
	 * Renewals overlap, so that one is waiting when the cluster answers again. None
	 * outlasts the lease, which would keep a lost lock from the next holder.
	 */
	private void renew() {
		if (!isHeld()) {
			return;
		}
		this.nextRenewal = this.calls.schedule(this::renew, this.period);
		Moment sentAt = this.calls.clock.get();
		this.calls.when(this.calls.client.keepAlive(List.of(this.id), Duration.ofNanos(Math.max(1, left()))),
				(ttls) -> answered(sentAt, ttls.get(0)),
				(failure) -> logger.debug("The lease {} of locks was not renewed", this.id, failure));
		this.feed.review();
	}

	private synchronized void answered(Moment sentAt, long ttlMillis) {
		if (ttlMillis == 0) {
			lose(ENDED);
		}
		else if (isHeld() && sentAt.isAfter(this.confirmedAt)) {
			this.confirmedAt = sentAt;
		}
	}

	private void watchClock() {
		if (isHeld()) {
			this.nextLook = this.calls.schedule(this::watchClock, Duration.ofNanos(left()));
		}
	}

}
