package io.submarine.cluster.internal.lease;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;

import io.submarine.cluster.internal.concurrent.Loop;
import io.submarine.cluster.internal.concurrent.Moment;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews one lease, and knows whether it certainly still exists.
 * <p>
 * The lease is trusted for a time after the last confirmed request was <em>sent</em>. The
 * leader counts from a later moment, when it received the request. So {@link #isHeld}
 * turns false before the lease ends, however late answers are (Gray and Cheriton,
 * "Leases: An Efficient Fault-Tolerant Mechanism for Distributed File Cache Consistency",
 * 1989).
 * <p>
 * Renewals do not wait for each other, so that one is pending when the cluster answers
 * again.
 */
public final class LeaseKeeper {

	private static final Logger logger = LoggerFactory.getLogger(LeaseKeeper.class);

	private final long id;

	private final Policy policy;

	private final Loop loop;

	private final Renewal renewal;

	private final Consumer<Loss> onLost;

	// The fields below are guarded by "this".

	private Moment confirmedAt;

	private boolean ended;

	private Loop.Task nextRenewal = Loop.Task.DROPPED;

	private Loop.Task deadline = Loop.Task.DROPPED;

	private @Nullable HeldLeases revoker;

	/**
	 * Creates a keeper that does not renew yet.
	 * @param sentAt when the request that has granted the lease was sent
	 * @param loop where renewals are sent
	 * @param onLost called at most once, on any thread and with the lock of this keeper
	 * held: it only hands the loss on
	 */
	public LeaseKeeper(long id, Moment sentAt, Policy policy, Loop loop, Renewal renewal, Consumer<Loss> onLost) {
		this.id = id;
		this.confirmedAt = sentAt;
		this.policy = policy;
		this.loop = loop;
		this.renewal = renewal;
		this.onLost = onLost;
	}

	public long id() {
		return this.id;
	}

	/**
	 * Has the lease revoked when the client stops.
	 * @return false if it has stopped already: the lease is lost then, and not revoked
	 */
	public synchronized boolean revokeAtStop(HeldLeases leases) {
		if (!leases.add(this)) {
			lose(Loss.STOPPED);
			return false;
		}
		this.revoker = leases;
		return true;
	}

	/** Begins with a renewal one period after the grant was requested. */
	public synchronized void start() {
		if (isAlive()) {
			scheduleRenewal(this.loop.clock().now().nanosSince(this.confirmedAt));
			watchDeadline();
		}
	}

	/** Begins with a renewal now. Call it on the loop. */
	public void startNow() {
		renew();
		watchDeadline();
	}

	/**
	 * Whether the lease certainly exists. Reads the clock on the caller's thread, since
	 * the loop may not have run yet after a pause of the process.
	 */
	public synchronized boolean isHeld() {
		return isAlive() && (this.policy.lossIsFinal() || left() > 0);
	}

	/**
	 * Whether the lease is still renewed. The first look after a final deadline loses it.
	 */
	private synchronized boolean isAlive() {
		if (this.policy.lossIsFinal() && !this.ended && left() <= 0) {
			lose(Loss.UNCONFIRMED);
		}
		return !this.ended;
	}

	private synchronized long left() {
		return this.policy.trusted().toNanos() - this.loop.clock().now().nanosSince(this.confirmedAt);
	}

	/** Lets the lease run out, so that those who rely on it have time to stop. */
	public synchronized void lose(Loss loss) {
		if (close()) {
			this.onLost.accept(loss);
		}
	}

	/**
	 * Stops renewing, without a report. The lease is not revoked at a stop.
	 * @return false if it had ended before
	 */
	public synchronized boolean close() {
		if (!this.ended && this.revoker != null) {
			this.revoker.remove(this);
		}
		return stopRenewing();
	}

	/** As {@link #close}, but the lease is still revoked at a stop. */
	public synchronized boolean stopRenewing() {
		boolean first = !this.ended;
		this.ended = true;
		this.nextRenewal.cancel();
		this.deadline.cancel();
		return first;
	}

	private synchronized void scheduleRenewal(long passed) {
		this.nextRenewal = this.loop.schedule(this::renew,
				this.policy.period().applyAsLong(this.loop.clock().wallMillis()) - passed);
	}

	private void renew() {
		Moment sentAt;
		long left;
		synchronized (this) {
			if (!isAlive()) {
				return;
			}
			scheduleRenewal(0);
			sentAt = this.loop.clock().now();
			left = left();
		}
		var unused = this.renewal.send(Duration.ofNanos(Math.max(1, left))).whenComplete((ttlMillis, failure) -> {
			if (failure != null) {
				logger.debug("Lease {} was not renewed. The next renewal is sent as usual", this.id, failure);
			}
			else {
				answered(sentAt, ttlMillis);
			}
		});
	}

	private synchronized void answered(Moment sentAt, long ttlMillis) {
		if (ttlMillis == 0) {
			lose(Loss.ENDED);
		}
		else if (isAlive() && sentAt.isAfter(this.confirmedAt)) {
			this.confirmedAt = sentAt;
		}
	}

	private synchronized void watchDeadline() {
		if (this.policy.lossIsFinal() && isAlive()) {
			this.deadline = this.loop.schedule(this::watchDeadline, left());
		}
	}

	/**
	 * How a lease is kept.
	 *
	 * @param period the nanoseconds to the next renewal, by the wall clock's milliseconds
	 * @param trusted how long the lease is held after a confirmed request was sent; at
	 * most its time to live
	 * @param lossIsFinal whether the lease is lost after that time. If not, it is renewed
	 * until the cluster says that it has ended, and may be held again
	 */
	public record Policy(LongUnaryOperator period, Duration trusted, boolean lossIsFinal) {

		/** With a fixed period. */
		public Policy(Duration period, Duration trusted, boolean lossIsFinal) {
			this((wallMillis) -> period.toNanos(), trusted, lossIsFinal);
		}

	}

	/** Carries a renewal to the cluster. */
	@FunctionalInterface
	public interface Renewal {

		/**
		 * Sends it, without blocking.
		 * @param left how long the lease is still trusted. If its loss is final, no
		 * request may outlast that: it would keep a lost lease from ending
		 * @return the time to live in milliseconds; 0 if the lease has ended
		 */
		CompletableFuture<Long> send(Duration left);

	}

	/** Why a lease is no longer held. */
	public enum Loss {

		/** No renewal was confirmed in time. The lease may still exist. */
		UNCONFIRMED,

		/** The cluster says that it has ended. */
		ENDED,

		/** The data of the cluster was replaced. */
		REPLACED,

		/** The client has stopped. */
		STOPPED

	}

}
