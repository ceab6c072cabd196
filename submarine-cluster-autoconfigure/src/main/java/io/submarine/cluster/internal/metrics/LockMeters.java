package io.submarine.cluster.internal.metrics;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.micrometer.core.instrument.Timer;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.lock.TicketLocks.Outcome;
import io.submarine.cluster.lock.LeaderElection;

/** The meters of locks and elections. Names of locks are no tags: there may be many. */
final class LockMeters implements TicketLocks.Observer {

	private final Meters meters;

	private final Map<Outcome, Timer> waits = new EnumMap<>(Outcome.class);

	LockMeters(TicketLocks locks, Meters meters) {
		this.meters = meters;
		meters.gauge("locks.held", "Locks that this process holds", locks::heldCount);
		meters.count("locks.lost", "Locks that this process lost before it closed them", locks::lostCount);
		for (Outcome outcome : Outcome.values()) {
			this.waits.put(outcome,
					meters.with("outcome", outcome.name()).timer("locks.wait", "Calls for a lock, by outcome"));
		}
	}

	@Override
	public void waited(Outcome outcome, long nanos) {
		Objects.requireNonNull(this.waits.get(outcome)).record(nanos, TimeUnit.NANOSECONDS);
	}

	@Override
	public void electionAdded(String name, LeaderElection election) {
		this.meters.with("election", name)
			.gauge("election.leading", "1 if this process leads the election, else 0",
					() -> election.isLeader() ? 1 : 0);
	}

	/** It would otherwise look like an election without a leader. */
	@Override
	public void electionRemoved(String name) {
		this.meters.with("election", name).remove("election.leading");
	}

}
