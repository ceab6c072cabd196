package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import org.slf4j.Logger;

import io.submarine.cluster.internal.protocol.KeepAlive;
import io.submarine.cluster.internal.protocol.KeepAliveReply;
import io.submarine.cluster.internal.protocol.LockTrust;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.RowContent;
import io.submarine.cluster.internal.server.liveness.LogLiveness;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.sqllog.LogStoreException;
import io.submarine.cluster.internal.sqllog.RowId;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Moment;

/**
 * Renews this instance's leases, even while the instance is behind the log. This class is
 * thread-safe.
 * <p>
 * A renewal normally joins the next row of the {@link LogAppender}, and the state after
 * that row shows whether the lease still exists. An instance that is behind needs a long
 * time to reach its row, so the load of other instances would cost it its leases. It then
 * <em>renews ahead</em>, with separate rows that it does not wait to apply.
 * <p>
 * Such a renewal is confirmed by the clock. No instance begins to expire a lease within
 * its time to live after a successful renewal was sent. If the database commits the next
 * renewal within that time, none of the unread rows can have marked the lease, so that
 * renewal has succeeded too. After a longer gap, only the applied state can tell.
 */
final class Renewals {

	/** A shorter catch-up is not worth a further row. */
	private static final Duration PATIENCE = Duration.ofMillis(250);

	private static final Logger logger = Loggers.get(Renewals.class);

	private final LogStore store;

	private final Clock clock;

	private final RandomGenerator random;

	private final Replica replica;

	private final LogFollower follower;

	private final LogAppender appender;

	private final Ending.Holder end;

	private final Executor thread;

	private final Queue<Request> unanswered = new ConcurrentLinkedQueue<>();

	/** When the grant or the last successful renewal of each lease was sent. */
	private final Map<Long, Moment> renewedAt = new ConcurrentHashMap<>();

	private final AtomicBoolean renewingAhead = new AtomicBoolean();

	/**
	 * Creates the renewals of a runtime.
	 * @param thread renews ahead, while the threads that append and poll are busy
	 */
	Renewals(LogContext context, Replica replica, LogFollower follower, LogAppender appender, Ending.Holder end,
			Executor thread) {
		this.store = context.store();
		this.clock = context.clock();
		this.random = context.scheduler().newRandom();
		this.replica = replica;
		this.follower = follower;
		this.appender = appender;
		this.end = end;
		this.thread = thread;
	}

	/** Calls one of the callbacks, which must not block. */
	void renew(KeepAlive message, Consumer<KeepAliveReply> onRenewed, Consumer<Refusal> onRefused) {
		Request request = new Request(message, onRenewed);
		this.unanswered.add(request);
		this.appender.submit((row) -> {
			if (this.unanswered.contains(request)) {
				request.addTo(row);
			}
		}, (row) -> answer(request, row.state()), (refusal) -> {
			if (this.unanswered.remove(request)) {
				onRefused.accept(refusal);
			}
		});
	}

	private void answer(Request request, ClusterState state) {
		if (this.unanswered.remove(request)) {
			request.onRenewed.accept(LogLiveness.reply(request.message, state));
		}
	}

	/** Records the grants and renewals in an acknowledged row of this instance. */
	void confirmed(AppliedRow row, Moment sent) {
		for (long id : row.content().getRenewalsList()) {
			if (!row.state().isLeaseMarked(id)) {
				renewed(id, sent);
			}
		}
		for (Reply reply : row.applied().replies()) {
			// A repeated grant returns the earlier lease without renewing it.
			if (reply.hasLease() && row.before().leaseTtlMillis(reply.getLease().getId()) == 0) {
				renewed(reply.getLease().getId(), sent);
			}
		}
	}

	private void renewed(long id, Moment sent) {
		this.renewedAt.merge(id, sent, (known, next) -> next.isAfter(known) ? next : known);
	}

	/** Renews ahead if that is needed. Must be called several times per second. */
	void tick() {
		if (this.renewedAt.size() > 2L * this.replica.state().leaseCount()) {
			// An earlier state would lack a lease that is granted during the search.
			this.renewedAt.keySet().removeIf((id) -> this.replica.state().leaseTtlMillis(id) == 0);
		}
		// An instance that cannot read the log could never release its locks.
		if (this.appender.isCatchingUpLongerThan(PATIENCE) && !this.follower.trouble().hasFailed()
				&& this.renewingAhead.compareAndSet(false, true)) {
			this.thread.execute(this::tryToRenewAhead);
		}
	}

	private void tryToRenewAhead() {
		try {
			renewAhead(this.unanswered.stream().filter((request) -> !request.appended).toList());
		}
		catch (LogStoreException ex) {
			logger.debug("Failed to renew the leases while this instance is behind. The renewal will be retried.", ex);
		}
		finally {
			this.renewingAhead.set(false);
		}
	}

	private void renewAhead(List<Request> requests) {
		ClusterState state = this.replica.state();
		Moment sent = this.clock.now();
		if (requests.isEmpty() || this.end.hasHappened() || !append(requests, state)) {
			return;
		}
		Moment committed = this.clock.now();
		for (Request request : requests) {
			request.appended = true;
			boolean certain = true;
			for (long id : request.message.getLeaseIdsList()) {
				if (wasUnmarkedAt(committed, id, state)) {
					renewed(id, sent);
				}
				else {
					certain &= state.leaseTtlMillis(id) == 0 || state.isLeaseMarked(id);
				}
			}
			if (certain) {
				answer(request, state);
			}
		}
	}

	/**
	 * The row has a random writer, because the appender's writer must have no row after
	 * its anchor. It follows the newest row, because an append reads all rows after its
	 * anchor while the other instances wait.
	 */
	private boolean append(List<Request> requests, ClusterState state) {
		RowContent.Builder row = RowContent.newBuilder().setFormatLevel(state.formatLevel());
		requests.forEach((request) -> request.addTo(row));
		RowId newest = this.store.newestRow(this.follower.anchor());
		return newest != null
				&& this.store.append(newest, this.random.nextLong(), this.random.nextLong(), row.build().toByteString())
					.changed();
	}

	/** Leaves the same margin for differing clock rates as the holder of a lock does. */
	private boolean wasUnmarkedAt(Moment moment, long id, ClusterState state) {
		Moment last = this.renewedAt.get(id);
		return last != null
				&& moment.nanosSince(last) < LockTrust.of(Duration.ofMillis(state.leaseTtlMillis(id))).toNanos();
	}

	private static final class Request {

		private final KeepAlive message;

		private final Consumer<KeepAliveReply> onRenewed;

		/** Whether a row ahead contains the request. */
		private volatile boolean appended;

		Request(KeepAlive message, Consumer<KeepAliveReply> onRenewed) {
			this.message = message;
			this.onRenewed = onRenewed;
		}

		void addTo(RowContent.Builder row) {
			row.addAllRenewals(this.message.getLeaseIdsList()).addAllHeartbeats(this.message.getHeartbeatsList());
		}

	}

}
