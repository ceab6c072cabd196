package io.submarine.cluster.internal.database;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Moment;
import org.jspecify.annotations.Nullable;

/**
 * The lease under which this instance may serve as a voter. No other data set can take
 * over while the lease is held and the data set has a quorum. This class is thread-safe,
 * and its public methods never block.
 */
public final class DatabaseLease {

	private final DatabaseSettings settings;

	private final Registry registry;

	private final Clock clock;

	private final RandomGenerator random;

	final SavedSessions sessions;

	private volatile @Nullable Renewal last;

	DatabaseLease(DatabaseSettings settings, Registry registry, Clock clock, RandomGenerator random) {
		this.settings = settings;
		this.registry = registry;
		this.clock = clock;
		this.random = random;
		this.sessions = new SavedSessions(registry, random);
	}

	/**
	 * Renews the lease if the server needs one. The participation is read under the
	 * monitor, so that a renewal cannot follow {@link #end} and undo a release.
	 * @param otherClocksMillis the latest system time that another instance has published
	 * @return whether the lease was renewed
	 */
	synchronized boolean renew(Supplier<Participation> participation, long otherClocksMillis) {
		// The database may execute the statement long before its response arrives.
		Moment sent = this.clock.now();
		Participation server = participation.get();
		if (!server.renews()) {
			return false;
		}
		if (this.registry.renew(server.dataSet(), this.random.nextLong(), this.settings.lease().toMillis(),
				this.settings.lockTime().toMillis(), server.revision(),
				Math.max(this.clock.wallMillis(), otherClocksMillis))) {
			this.last = new Renewal(server.dataSet(), sent, false);
			return true;
		}
		end();
		return false;
	}

	synchronized void end() {
		Renewal renewal = this.last;
		this.last = (renewal != null) ? new Renewal(renewal.dataSet, renewal.sent, true) : null;
		this.sessions.reset();
	}

	/**
	 * Returns whether this instance may serve the given data set now. Callers must check
	 * this for each call, because a timer would fire too late after a pause.
	 */
	public boolean isHeld(long dataSet) {
		return isYoungerThan(dataSet, this.settings.lease().toNanos());
	}

	/**
	 * Returns whether the lease is held and the recent renewals have succeeded.
	 */
	public boolean isBeingRenewed(long dataSet) {
		return isYoungerThan(dataSet, 2 * this.settings.intervalNanos());
	}

	private boolean isYoungerThan(long dataSet, long nanos) {
		Renewal renewal = this.last;
		return renewal != null && !renewal.ended && renewal.dataSet == dataSet
				&& this.clock.now().nanosSince(renewal.sent) < nanos;
	}

	/**
	 * Returns whether the most recent lease of this process was for the given data set.
	 */
	public boolean wasHeld(long dataSet) {
		Renewal renewal = this.last;
		return renewal != null && renewal.dataSet == dataSet;
	}

	/**
	 * Returns for how long the lease may have been lost, or 0 if it has not been lost.
	 */
	public long lostMillis() {
		Renewal renewal = this.last;
		return (renewal == null) ? 0 : Math.max(0, TimeUnit.NANOSECONDS.toMillis(
				this.clock.now().nanosSince(renewal.sent) - (renewal.ended ? 0 : this.settings.lease().toNanos())));
	}

	private record Renewal(long dataSet, Moment sent, boolean ended) {
	}

}
