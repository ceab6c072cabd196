package io.submarine.cluster.internal.actuator.metrics;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import io.micrometer.core.instrument.Timer;
import io.submarine.cluster.internal.lock.LockObserver;
import io.submarine.cluster.internal.lock.LockObserver.Outcome;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.lock.LeaderElection;

/**
 * The meters for locks and leader elections. Lock names are not used as tags because an
 * application can use an unbounded number of them.
 */
final class LockMeters implements LockObserver {

	private final Meters meters;

	private final Function<Outcome, Timer> waits;

	LockMeters(TicketLocks locks, Meters meters) {
		this.meters = meters;
		meters.gauge("locks.held", "Number of locks that this instance currently holds", locks::heldCount);
		meters.count("locks.lost", "Number of locks that this instance lost before it released them", locks::lostCount);
		this.waits = meters.each("outcome", List.of(Outcome.values()),
				(tagged) -> tagged.timer("locks.wait", "Time spent trying to acquire a lock, by outcome"));
	}

	@Override
	public void waited(Outcome outcome, long nanos) {
		this.waits.apply(outcome).record(nanos, TimeUnit.NANOSECONDS);
	}

	@Override
	public void electionAdded(String name, LeaderElection election) {
		this.meters.with("election", name)
			.gauge("election.leading", "Whether this instance is the leader of the tagged election (1) or not (0)",
					() -> election.isLeader() ? 1 : 0);
	}

}
