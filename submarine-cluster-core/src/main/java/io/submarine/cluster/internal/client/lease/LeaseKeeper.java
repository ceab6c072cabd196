package io.submarine.cluster.internal.client.lease;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Moment;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Renews a single lease periodically, and tracks whether the lease is guaranteed to still
 * exist.
 * <p>
 * The keeper trusts the lease for a fixed duration, measured from when the last confirmed
 * request was <em>sent</em>. The leader measures the time to live from a later point,
 * when it received that request. {@link #isHeld} therefore returns {@code false} before
 * the lease expires on the leader, no matter how long responses are delayed (Gray and
 * Cheriton, "Leases: An Efficient Fault-Tolerant Mechanism for Distributed File Cache
 * Consistency", 1989).
 * <p>
 * Each renewal is sent on schedule, even if earlier renewals are still unanswered. That
 * way, a renewal is already pending when the cluster becomes available again.
 */
public final class LeaseKeeper {

	private static final Logger logger = Loggers.get(LeaseKeeper.class);

	private final long id;

	private final Policy policy;

	private final Loop loop;

	private final Renewal renewal;

	private final Consumer<Loss> onLost;

	@GuardedBy("this")
	private Moment confirmedAt;

	@GuardedBy("this")
	private Duration trusted;

	@GuardedBy("this")
	private boolean ended;

	@GuardedBy("this")
	private boolean lapsed;

	@GuardedBy("this")
	private long trustedPeriods = 1;

	@GuardedBy("this")
	private @Nullable Runnable onTrustChanged;

	@GuardedBy("this")
	private Loop.Task nextRenewal = Loop.Task.DROPPED;

	@GuardedBy("this")
	private Loop.Task deadline = Loop.Task.DROPPED;

	@GuardedBy("this")
	private @Nullable HeldLeases revoker;

	/**
	 * Creates a keeper. Renewals begin only when {@link #start} or {@link #startNow} is
	 * called.
	 * @param sentAt the time at which the request that granted the lease was sent
	 * @param loop the event loop on which renewals are sent
	 * @param onLost called at most once, when the lease is lost. It may run on any thread
	 * and is called with this keeper's monitor held, so it must do no more than hand off
	 * the notification
	 */
	public LeaseKeeper(long id, Moment sentAt, Policy policy, Loop loop, Renewal renewal, Consumer<Loss> onLost) {
		this.id = id;
		this.confirmedAt = sentAt;
		this.trusted = policy.trusted().get();
		this.policy = policy;
		this.loop = loop;
		this.renewal = renewal;
		this.onLost = onLost;
	}

	public long id() {
		return this.id;
	}

	/**
	 * Registers the lease to be revoked when the client stops.
	 * @return {@code false} if the client has already stopped, in which case the lease is
	 * marked as lost and is not revoked
	 */
	public synchronized boolean revokeAtStop(HeldLeases leases) {
		if (!leases.add(this)) {
			lose(Loss.STOPPED);
			return false;
		}
		this.revoker = leases;
		return true;
	}

	/**
	 * Reports the lapses of a lease whose loss is not final. A lease lapses when the
	 * trusted time elapses, and is trusted again when a recent renewal is confirmed.
	 * @param onTrustChanged called at the start and at the end of each lapse, under the
	 * same restrictions as the loss callback
	 */
	public synchronized void watchLapses(Runnable onTrustChanged) {
		this.onTrustChanged = onTrustChanged;
	}

	/**
	 * Returns the number of the current period of uninterrupted trust, or 0 if the lease
	 * has lapsed or ended. A caller can detect a lapse that is already over by comparing
	 * two results.
	 */
	public synchronized long trustedPeriod() {
		return (isHeld() && !this.lapsed) ? this.trustedPeriods : 0;
	}

	/**
	 * Starts renewing the lease. The first renewal is sent one period after the grant
	 * request was sent.
	 */
	public synchronized void start() {
		if (isAlive()) {
			scheduleRenewal(this.loop.clock().now().nanosSince(this.confirmedAt));
			watchDeadline();
		}
	}

	/**
	 * Starts renewing the lease and sends the first renewal immediately. Must be called
	 * on the keeper's event loop.
	 */
	public void startNow() {
		renew();
	}

	/**
	 * Returns whether the lease is guaranteed to still exist. This method checks the
	 * clock on the calling thread instead of relying on the timer, because the event loop
	 * may not have run yet after a process pause.
	 */
	public synchronized boolean isHeld() {
		return isAlive() && (this.policy.lossIsFinal() || left() > 0);
	}

	/**
	 * Returns whether the lease is still being renewed. If the trusted period has
	 * elapsed, this call marks the lease as lost or as lapsed, depending on the policy.
	 */
	public synchronized boolean isAlive() {
		if (!this.ended && !this.lapsed && left() <= 0) {
			if (this.policy.lossIsFinal()) {
				lose(Loss.UNCONFIRMED);
			}
			else if (this.onTrustChanged != null) {
				this.lapsed = true;
				this.onTrustChanged.run();
			}
		}
		return !this.ended;
	}

	private synchronized long left() {
		return this.trusted.toNanos() - this.loop.clock().now().nanosSince(this.confirmedAt);
	}

	/**
	 * Marks the lease as lost, stops renewing it and notifies the loss callback. The
	 * lease is left to expire instead of being revoked, so that code that relies on it
	 * has time to stop.
	 */
	public synchronized void lose(Loss loss) {
		if (close()) {
			this.onLost.accept(loss);
		}
	}

	/**
	 * Stops renewing the lease without notifying the loss callback. The lease will no
	 * longer be revoked when the client stops.
	 * @return {@code false} if renewal had already been stopped
	 */
	public synchronized boolean close() {
		if (!this.ended && this.revoker != null) {
			this.revoker.remove(this);
		}
		return stopRenewing();
	}

	/**
	 * Stops renewing the lease like {@link #close}, but keeps the lease registered to be
	 * revoked when the client stops.
	 */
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
		Duration timeout;
		synchronized (this) {
			if (!isAlive()) {
				return;
			}
			scheduleRenewal(0);
			// Move the deadline's timer, so that it wakes no thread while renewals
			// succeed.
			watchDeadline();
			sentAt = this.loop.clock().now();
			// The remaining time would be too short, because the response to an earlier
			// renewal can still extend it.
			timeout = this.trusted;
		}
		var _ = this.renewal.send(timeout, this::isAlive).whenComplete(Callbacks.logged((ttlMillis, failure) -> {
			if (failure != null) {
				logger.debug("Failed to renew lease {}. The next renewal will be sent on schedule.", this.id, failure);
			}
			else {
				answered(sentAt, ttlMillis);
			}
		}));
	}

	private synchronized void answered(Moment sentAt, long ttlMillis) {
		if (ttlMillis == 0) {
			lose(Loss.ENDED);
		}
		else if (isAlive() && sentAt.isAfter(this.confirmedAt)) {
			this.confirmedAt = sentAt;
			Duration before = this.trusted;
			this.trusted = this.policy.trusted().get();
			if (this.trusted.compareTo(before) < 0) {
				// Both timers were set for the longer period and would fire too late.
				this.nextRenewal.cancel();
				this.deadline.cancel();
				start();
			}
			if (this.lapsed && left() > 0 && this.onTrustChanged != null) {
				this.lapsed = false;
				this.trustedPeriods++;
				watchDeadline();
				this.onTrustChanged.run();
			}
		}
	}

	private synchronized void watchDeadline() {
		if ((this.policy.lossIsFinal() || this.onTrustChanged != null) && isAlive() && !this.lapsed) {
			this.deadline.cancel();
			this.deadline = this.loop.schedule(this::watchDeadline, left());
		}
	}

	/**
	 * Defines how often a lease is renewed and how long it is trusted without
	 * confirmation.
	 *
	 * @param period a function that takes the current wall-clock time in milliseconds and
	 * returns the delay until the next renewal in nanoseconds
	 * @param trusted how long the lease is considered held after a confirmed request was
	 * sent; must not exceed the lease's time to live. It is queried at each confirmation
	 * @param lossIsFinal whether the lease is permanently lost once the trusted period
	 * elapses. If {@code false}, renewals continue until the cluster reports that the
	 * lease has ended, and a successful renewal makes the lease held again
	 */
	public record Policy(LongUnaryOperator period, Supplier<Duration> trusted, boolean lossIsFinal) {

		/**
		 * Creates a policy that trusts the lease for a fixed duration.
		 */
		public Policy(LongUnaryOperator period, Duration trusted, boolean lossIsFinal) {
			this(period, () -> trusted, lossIsFinal);
		}

		/**
		 * Creates a policy with a fixed renewal period.
		 */
		public Policy(Duration period, Duration trusted, boolean lossIsFinal) {
			this((wallMillis) -> period.toNanos(), trusted, lossIsFinal);
		}

	}

	/**
	 * Strategy for sending a lease renewal to the cluster.
	 */
	@FunctionalInterface
	public interface Renewal {

		/**
		 * Sends a renewal without blocking.
		 * @param timeout the time after which a response can no longer confirm the lease
		 * @param held returns whether the request may still be sent. If the policy makes
		 * a loss final, every retry must check this condition, because a late renewal
		 * would extend a lease that has already been reported as lost
		 * @return a future with the lease's time to live in milliseconds, or 0 if the
		 * lease has expired or was revoked
		 */
		CompletableFuture<Long> send(Duration timeout, BooleanSupplier held);

	}

	/**
	 * The reason why a lease is no longer held.
	 */
	public enum Loss {

		/**
		 * No renewal was confirmed within the trusted period. The lease may still exist
		 * in the cluster.
		 */
		UNCONFIRMED,

		/**
		 * The cluster reported that the lease has expired or was revoked.
		 */
		ENDED,

		/**
		 * The cluster has switched to a different history, in which the lease does not
		 * exist.
		 */
		REPLACED,

		/**
		 * The cluster client has stopped.
		 */
		STOPPED

	}

}
