package io.submarine.cluster.internal.server.liveness;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Expire;
import io.submarine.cluster.internal.state.ClusterState;

/**
 * Proposes the deletion of entries whose time to live is over. That is measured in the
 * time of the log, which the next leader continues. So neither an election nor a restart
 * prolongs it.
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
	 * Called periodically by the leader. One command deletes a limited number of entries:
	 * the next one follows at once while more have expired.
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

	/** The time until the next entry expires; not positive if one has. */
	long nanosUntilDue() {
		ClusterState present = this.state.get();
		return TimeUnit.MILLISECONDS
			.toNanos(present.nextExpiryMillis() - Math.max(present.timeMillis(), this.clock.getAsLong()));
	}

}
