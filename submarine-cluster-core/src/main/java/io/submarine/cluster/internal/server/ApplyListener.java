package io.submarine.cluster.internal.server;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.internal.protocol.HttpSessionEvent;
import io.submarine.cluster.internal.protocol.OperationResult;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.Quotas;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.server.liveness.Liveness;
import io.submarine.cluster.internal.server.read.StateReader;
import io.submarine.cluster.internal.server.read.TopicRelay;
import io.submarine.cluster.internal.server.storage.SnapshotPolicy;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine.Applied;
import io.submarine.cluster.internal.state.EndedSession;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * Tells the components of a server that its replica has changed. Used only on JRaft's
 * state machine thread, which must not block.
 */
final class ApplyListener {

	private static final Logger logger = Loggers.get(ApplyListener.class);

	private static final Duration EVICTION_WARNING_INTERVAL = Duration.ofMinutes(10);

	private final StatusTracker status;

	private final CorruptionCheck corruption;

	private final StateReader reader;

	private final TopicRelay relay;

	private final Liveness liveness;

	private final SnapshotPolicy snapshots;

	private final Instrumentation instrumentation;

	private final LogLimiter evictionWarning = new LogLimiter();

	/**
	 * The revision up to which published events have been counted for metrics.
	 */
	private long countedRevision;

	ApplyListener(StatusTracker status, CorruptionCheck corruption, StateReader reader, TopicRelay relay,
			Liveness liveness, SnapshotPolicy snapshots, Instrumentation instrumentation) {
		this.status = status;
		this.corruption = corruption;
		this.reader = reader;
		this.relay = relay;
		this.liveness = liveness;
		this.snapshots = snapshots;
		this.instrumentation = instrumentation;
	}

	void applied(ClusterState before, Applied applied, long index) {
		this.corruption.applied(applied.state(), index);
		announceEndedSessions(applied);
		if (this.status.hasCaughtUp()) {
			warnOfEvictions(before, applied.state());
		}
	}

	void loaded(ClusterState state, long index) {
		this.corruption.loaded(state, index);
		skipEndedSessions(state);
	}

	/**
	 * Called after a batch of log entries has been applied or a snapshot has been loaded.
	 */
	void published(long entries, long commands, long bytes) {
		this.reader.published();
		this.snapshots.applied(entries, commands, bytes);
	}

	void countEventsAfter(long revision) {
		this.countedRevision = revision;
	}

	/**
	 * Passes expired and evicted HTTP sessions to this server's relay. A server that is
	 * replaying its log passes only their count, so that old events are not delivered
	 * again.
	 */
	private void announceEndedSessions(Applied applied) {
		if (applied.endedSessions().isEmpty()) {
			return;
		}
		if (!this.status.hasCaughtUp()) {
			skipEndedSessions(applied.state());
			return;
		}
		for (EndedSession session : applied.endedSessions()) {
			this.relay.addPermanent(applied.state().history(), session.number(),
					HttpSessionEvent.topic(session.entry().getKey()),
					HttpSessionEvent.destination(session.entry().getQuota(), session.entry().getUse().getOwner()),
					HttpSessionEvent.EXPIRED.message(session.entry().getValue()));
		}
	}

	private void skipEndedSessions(ClusterState state) {
		if (state.endedSessionCount() > 0) {
			this.relay.skipPermanent(state.history(), state.endedSessionCount(),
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
					case SESSIONS -> "The users of evicted sessions have to log in again.";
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

	void appliedAsLeader(List<Reply> replies) {
		int events = 0;
		for (Reply reply : replies) {
			if (reply.hasLease()) {
				this.liveness.granted(reply.getLease().getId());
			}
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
