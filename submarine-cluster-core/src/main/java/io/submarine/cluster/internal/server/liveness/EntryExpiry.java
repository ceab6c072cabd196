package io.submarine.cluster.internal.server.liveness;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Expire;
import io.submarine.cluster.internal.state.ClusterState;

/**
 * Proposes the deletion of key-value entries whose time to live has elapsed. The time to
 * live is measured in log time (see {@link LogClock}), which continues across leader
 * changes, so neither an election nor a restart extends the lifetime of an entry.
 */
final class EntryExpiry {

	private final Supplier<ClusterState> state;

	private final LongSupplier clock;

	private final CommandLog log;

	private final AtomicBoolean inFlight = new AtomicBoolean();

	EntryExpiry(Supplier<ClusterState> state, LongSupplier clock, CommandLog log) {
		this.state = state;
		this.clock = clock;
		this.log = log;
	}

	/**
	 * Proposes an expiry command if any entries have expired. Called periodically on the
	 * leader. Each command deletes a limited number of entries, so the next command is
	 * proposed immediately if expired entries remain.
	 */
	void expire() {
		ClusterState present = this.state.get();
		if (present.nextExpiryMillis() <= Math.max(present.timeMillis(), this.clock.getAsLong())
				&& this.inFlight.compareAndSet(false, true)) {
			this.log.tryPropose(Command.newBuilder().setExpire(Expire.getDefaultInstance()), () -> {
				this.inFlight.set(false);
				expire();
			}, () -> this.inFlight.set(false));
		}
	}

	/**
	 * Returns the nanoseconds until the next entry expires, or a value of zero or less if
	 * an entry has already expired.
	 */
	long nanosUntilDue() {
		ClusterState present = this.state.get();
		return TimeUnit.MILLISECONDS
			.toNanos(present.nextExpiryMillis() - Math.max(present.timeMillis(), this.clock.getAsLong()));
	}

}
