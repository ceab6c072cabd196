package io.submarine.cluster.internal.server;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

import org.slf4j.Logger;

import io.submarine.cluster.internal.protocol.HttpSessionEvent;
import io.submarine.cluster.internal.protocol.OperationResult;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.Quotas;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.server.read.TopicRelay;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine.Applied;
import io.submarine.cluster.internal.state.EndedSession;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;

/**
 * Turns applied log entries into session events, warnings and counts, none of which
 * belong to the replicated state. Each method is used by one thread at a time, and does
 * not block.
 */
public final class ApplyEffects {

	private static final Logger logger = Loggers.get(ApplyEffects.class);

	private static final Duration EVICTION_WARNING_INTERVAL = Duration.ofMinutes(10);

	private final TopicRelay relay;

	private final ToLongFunction<ClusterState> publisher;

	private final Instrumentation instrumentation;

	private final LogLimiter evictionWarning = new LogLimiter();

	/**
	 * The revision up to which published events have been counted for metrics.
	 */
	private long countedRevision;

	/**
	 * Creates the effects of one server.
	 * @param publisher returns the ID under which session events are numbered. It must be
	 * the same on all servers that a client may listen to
	 */
	public ApplyEffects(TopicRelay relay, ToLongFunction<ClusterState> publisher, Instrumentation instrumentation) {
		this.relay = relay;
		this.publisher = publisher;
		this.instrumentation = instrumentation;
	}

	/** Handles a new log entry, as opposed to one that is being replayed. */
	public void applied(ClusterState before, Applied applied) {
		for (EndedSession session : applied.endedSessions()) {
			this.relay.addPermanent(this.publisher.applyAsLong(applied.state()), session.number(),
					HttpSessionEvent.topic(session.entry().getKey()),
					HttpSessionEvent.destination(session.entry().getQuota(), session.entry().getUse().getOwner()),
					HttpSessionEvent.EXPIRED.message(session.entry().getValue()));
		}
		warnOfEvictions(before, applied.state());
	}

	/**
	 * Passes only the number of the sessions that have ended before the given state to
	 * the relay, so that old events are not delivered again.
	 */
	public void skipEndedSessions(ClusterState state) {
		if (state.endedSessionCount() > 0) {
			this.relay.skipPermanent(this.publisher.applyAsLong(state), state.endedSessionCount(),
					state.timeMillis() + state.wallOffsetMillis());
		}
	}

	/**
	 * Warns that a quota is evicting entries. A quota can stay full for a long time, so
	 * the warning is not repeated for every eviction.
	 */
	private void warnOfEvictions(ClusterState before, ClusterState after) {
		long nowNanos = TimeUnit.MILLISECONDS.toNanos(after.timeMillis());
		for (Quota quota : Quotas.ALL) {
			if (after.evictions(quota) > before.evictions(quota)
					&& this.evictionWarning.atMostEvery(EVICTION_WARNING_INTERVAL, nowNanos, quota)) {
				String consequence = switch (quota) {
					case SESSIONS -> "An account that holds far more than its share loses its oldest sessions.";
					case RATE_LIMITS -> "The consumption of evicted buckets is retained with less precision.";
					default -> "The visitors of evicted sessions lose their session data, such as a login in progress.";
				};
				logger
					.warn("The quota '{}' has reached its limit of {} bytes, so the cluster is evicting entries of the "
							+ "application that uses the most. {} Unless the cause is a flood of requests, increase {} and "
							+ "the heap size on every server.", Quotas.label(quota),
							Quotas.maxBytes(quota, after.limits()), consequence, Quotas.property(quota.name()));
			}
		}
	}

	public void countEventsAfter(long revision) {
		this.countedRevision = revision;
	}

	/** Counts the events in a log entry that this server has proposed. */
	public void countEvents(List<Reply> replies) {
		int events = 0;
		for (Reply reply : replies) {
			// A retried command that was already applied returns its original reply,
			// which has an older revision. Do not count its events twice.
			if (reply.getRevision() > this.countedRevision) {
				this.countedRevision = reply.getRevision();
				if (reply.hasPublish()) {
					events++;
				}
				else if (reply.hasTransaction()) {
					events += (int) reply.getTransaction()
						.getResultsList()
						.stream()
						.filter(OperationResult::hasPublish)
						.count();
				}
			}
		}
		if (events > 0) {
			this.instrumentation.published(events);
		}
	}

}
