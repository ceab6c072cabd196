package io.submarine.cluster.internal.server.liveness;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.server.Instrumentation;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.read.StateReader;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Ticker;

/**
 * Keeps leases and members alive for as long as their holders send heartbeats. The leader
 * renews leases and tracks members, and all other servers relay heartbeats to the leader.
 */
public final class Liveness {

	/**
	 * The interval at which {@link #tick} must be called while work is pending.
	 */
	public static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

	/**
	 * The maximum interval between calls to {@link #tick}, which applies while the server
	 * is idle.
	 */
	public static final long IDLE_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

	private static final long EXPIRE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

	private final ServerAddress self;

	private final Host host;

	private final Ticker ticker;

	private final Clock clock;

	private final RunningTime time;

	private final Leases leases;

	private final EntryExpiry entries;

	private final MemberTracker members;

	private final Heartbeats heartbeats;

	private final HeartbeatRelay relay;

	/**
	 * The time at which queued requests were last relayed or submitted for confirmation.
	 */
	private volatile long dispatchedNanos;

	private long expiredNanos;

	/**
	 * Creates an instance for a server that is not the leader yet.
	 * @param self the address of this server
	 * @param reportInterval the interval at which the leader writes member reports to the
	 * Raft log
	 */
	public Liveness(ServerAddress self, Duration reportInterval, Replica replica, LogClock logClock, StateReader reader,
			Ticker ticker, Instrumentation instrumentation, Clock clock, Host host) {
		this.self = self;
		this.host = host;
		this.ticker = ticker;
		this.clock = clock;
		this.expiredNanos = this.clock.nanoTime();
		this.dispatchedNanos = this.expiredNanos - TICK_NANOS;
		this.time = new RunningTime(TICK_NANOS, this.expiredNanos);
		this.leases = new Leases(replica::state, this.time, host, instrumentation::leasesExpired);
		this.entries = new EntryExpiry(replica::state, logClock, host);
		this.members = new MemberTracker(replica::state, this.time, reportInterval.toNanos(), this.clock::wallMillis,
				host);
		this.heartbeats = new Heartbeats(host::notLeading, reader::awaitLeadership, this.leases, this.members,
				instrumentation::heartbeatsReceived);
		this.relay = new HeartbeatRelay(self, host::leader, this.heartbeats::take, host::relay,
				ticker.timeoutExtension(), this.clock);
	}

	/**
	 * Restarts the timeout of every lease and every member. Called when this server
	 * becomes the leader.
	 */
	public void startLeading(long term) {
		this.time.raiseUpperBound(this.clock.nanoTime());
		this.leases.startLeading(term);
		this.members.startLeading();
	}

	public void stopLeading() {
		this.leases.stopLeading();
		this.members.stopLeading();
	}

	/**
	 * Starts the time to live of a newly granted lease.
	 */
	public void granted(long lease) {
		this.time.raiseUpperBound(this.clock.nanoTime());
		this.leases.renew(List.of(lease));
	}

	/**
	 * Accepts a keep-alive request, which is handled locally on the leader and relayed to
	 * the leader otherwise. A request waits for the next tick only if it closely follows
	 * other requests. That batches the requests of many clients, but keeps the timer
	 * thread out of a lone renewal, because each additional thread delays the renewal
	 * while the application is busy.
	 * @param request a request that was sent by a client or relayed by another server
	 * @param answer receives the leader's response, or a rejection if no leader is
	 * available in time
	 */
	public void take(CallRequest request, Consumer<CallReply> answer) {
		long now = this.clock.nanoTime();
		// The renewed lease must not be counted from a tick that preceded the request.
		this.time.raiseUpperBound(now);
		PendingKeepAlive pending = PendingKeepAlive.of(request, this.clock, answer);
		if (request.getKeepAlive().getRelayed() || this.self.equals(this.host.leader())) {
			this.heartbeats.take(pending);
		}
		else {
			this.relay.take(pending);
		}
		if (now - this.dispatchedNanos >= TICK_NANOS) {
			dispatch(now);
		}
		this.ticker.tickSoon();
	}

	private void dispatch(long now) {
		if (!this.relay.isEmpty() || !this.heartbeats.isEmpty()) {
			this.dispatchedNanos = now;
		}
		this.relay.tick(now);
		this.heartbeats.tick(now);
	}

	/**
	 * Performs the periodic work: relays or confirms queued keep-alive requests, expires
	 * leases and entries, and reports member changes.
	 * @return the nanoseconds until this method must be called again
	 */
	public long tick() {
		long now = this.clock.nanoTime();
		// If there are requests, tick again soon, to retry them or to report the members
		// that sent them.
		boolean requests = !this.relay.isEmpty() || !this.heartbeats.isEmpty()
				|| now - this.dispatchedNanos < TICK_NANOS;
		this.time.tick(now);
		dispatch(now);
		if (now - this.expiredNanos >= EXPIRE_NANOS) {
			this.expiredNanos = now;
			this.leases.expire();
		}
		long delay = IDLE_TICK_NANOS;
		if (this.self.equals(this.host.leader())) {
			this.entries.expire();
			delay = Math.min(this.expiredNanos + EXPIRE_NANOS - now, this.entries.nanosUntilDue());
		}
		this.members.tick();
		delay = (requests || this.leases.endsSoon()) ? 0 : Math.min(delay, this.members.nanosUntilDue());
		this.time.expectTickAfter(delay);
		return delay;
	}

	/**
	 * Returns whether this server is still waiting for the leader to respond to a relayed
	 * request.
	 */
	public boolean awaitsLeader() {
		return this.relay.isUnanswered();
	}

	/**
	 * Returns the total number of responses that the relay has received from leaders.
	 */
	public long leaderResponseCount() {
		return this.relay.answers();
	}

	/**
	 * Gives {@link Liveness} access to the Raft leader.
	 */
	public interface Host extends CommandLog {

		/**
		 * Returns the address of the leader, or {@code null} if no leader is known.
		 */
		@Nullable ServerAddress leader();

		/**
		 * Returns the reason why this server cannot respond as the leader, or
		 * {@code null} if it can.
		 */
		@Nullable Refusal notLeading();

		/**
		 * Sends a keep-alive request to another server without blocking.
		 */
		void relay(ServerAddress leader, CallRequest request, ReplyReceiver receiver);

	}

}
