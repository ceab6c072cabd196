package io.submarine.cluster.internal.server;

import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.stats.ServerObserver;
import io.submarine.cluster.internal.stats.ServerObserver.ChangeOutcome;
import io.submarine.cluster.internal.stats.ServerObserver.Consistency;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * Reports server activity to the {@link ServerObserver}. The clock is not read unless an
 * observer is set. Exceptions thrown by the observer are caught here, because on some of
 * the calling threads they would stop the Raft node.
 */
public final class Instrumentation {

	private static final Logger logger = Loggers.get(Instrumentation.class);

	private final LogLimiter failureMessage = new LogLimiter();

	/**
	 * Counted here instead of being reported, because heartbeats also arrive at an idle
	 * server, where each report would wake up the threads that update the meters.
	 */
	private final LongAdder heartbeats = new LongAdder();

	private volatile ServerObserver observer = ServerObserver.NONE;

	public void setObserver(ServerObserver observer) {
		this.observer = observer;
	}

	/**
	 * Returns the start time for measuring an operation in nanoseconds, or 0 if no
	 * observer is set.
	 */
	public long begin() {
		return ServerObserver.NONE.equals(this.observer) ? 0 : Clock.SYSTEM.nanoTime();
	}

	void applied(long begin, Reply reply) {
		ChangeOutcome outcome = reply.hasFailure() ? ChangeOutcome.REJECTED : ChangeOutcome.APPLIED;
		reportSince(begin, (to, nanos) -> to.changed(outcome, nanos));
	}

	void refused(long begin, Refusal refusal) {
		ChangeOutcome outcome = (refusal.getCode() == Refusal.Code.OUTCOME_UNKNOWN) ? ChangeOutcome.UNKNOWN
				: ChangeOutcome.REFUSED;
		reportSince(begin, (to, nanos) -> to.changed(outcome, nanos));
	}

	void read(long begin, Query query, boolean answered) {
		if (!query.getAwaitDeletion().isEmpty()) {
			// The duration depends on a lock holder, so it would distort the read
			// latency.
			return;
		}
		Consistency consistency = (query.getConsistency() == Query.Consistency.LOCAL) ? Consistency.LOCAL
				: Consistency.LINEARIZABLE;
		reportSince(begin, (to, nanos) -> to.read(consistency, answered, nanos));
	}

	public void logFsynced(long begin) {
		reportSince(begin, ServerObserver::logFsynced);
	}

	public void snapshotWritten(long begin) {
		reportSince(begin, ServerObserver::snapshotWritten);
	}

	public void proposed(int changes) {
		report((to) -> to.proposed(changes));
	}

	void published(int events) {
		report((to) -> to.published(events));
	}

	public void heartbeatsReceived(int count) {
		this.heartbeats.add(count);
	}

	public long heartbeats() {
		return this.heartbeats.sum();
	}

	public void stateCompared(boolean equal) {
		report((to) -> to.stateCompared(equal));
	}

	public void leasesExpired(int count) {
		report((to) -> to.leasesExpired(count));
	}

	/**
	 * Reports the time elapsed since {@code begin}. An operation that started before the
	 * observer was set is skipped, because its duration is unknown.
	 */
	private void reportSince(long begin, ObjLongConsumer<ServerObserver> event) {
		if (begin != 0) {
			report((to) -> event.accept(to, Math.max(0, Clock.SYSTEM.nanoTime() - begin)));
		}
	}

	private void report(Consumer<ServerObserver> event) {
		try {
			event.accept(this.observer);
		}
		catch (RuntimeException ex) {
			if (this.failureMessage.once()) {
				logger.error("The ServerObserver of this server threw an exception. Further exceptions from the "
						+ "observer will not be logged.", ex);
			}
		}
	}

}
