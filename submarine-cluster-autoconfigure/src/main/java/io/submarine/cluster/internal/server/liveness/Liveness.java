package io.submarine.cluster.internal.server.liveness;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.server.read.PendingRead;
import io.submarine.cluster.internal.state.ClusterState;
import org.jspecify.annotations.Nullable;

/**
 * Keeps leases and members alive as long as their holders send heartbeats. The leader
 * renews leases and tracks members; every other server relays heartbeats to the leader.
 */
public final class Liveness {

	/** How often {@link #tick} has to be called while something waits. */
	public static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

	/** How often {@link #tick} has to be called at least. */
	public static final long IDLE_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

	private static final long EXPIRE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

	private final ServerAddress self;

	private final Supplier<@Nullable ServerAddress> leader;

	private final RunningTime time = new RunningTime(TICK_NANOS, Clock.SYSTEM.nanoTime());

	private final Leases leases;

	private final EntryExpiry entries;

	private final MemberTracker members;

	private final Heartbeats heartbeats;

	private final HeartbeatRelay relay;

	private final Runnable tickSoon;

	private long expiredNanos = Clock.SYSTEM.nanoTime();

	/**
	 * Creates one for a server that does not lead.
	 * @param self this server
	 * @param leader the leader, if one is known
	 * @param notLeading why this server cannot answer as the leader; {@code null} if it
	 * can
	 * @param state the newest state
	 * @param confirmLeadership lets a read proceed when a majority has confirmed, after
	 * the call, that this server leads
	 * @param log takes commands of the leader
	 * @param connect connects to another server
	 * @param clock the time of the log
	 * @param reportInterval how often members are reported
	 * @param heartbeatsReceived receives the number of members in each answered request
	 * @param leasesExpired receives the number of leases that a command has ended
	 * @param tickSoon has {@link #tick} called within {@link #TICK_NANOS}
	 */
	public Liveness(ServerAddress self, Supplier<@Nullable ServerAddress> leader,
			Supplier<@Nullable Refusal> notLeading, Supplier<ClusterState> state,
			Consumer<PendingRead> confirmLeadership, CommandLog log, Function<ServerAddress, Connection> connect,
			LongSupplier clock, Duration reportInterval, IntConsumer heartbeatsReceived, IntConsumer leasesExpired,
			Runnable tickSoon) {
		this.tickSoon = tickSoon;
		this.self = self;
		this.leader = leader;
		this.leases = new Leases(state, this.time, log, leasesExpired);
		this.entries = new EntryExpiry(state, clock, log);
		this.members = new MemberTracker(state, this.time, reportInterval.toNanos(), Clock.SYSTEM::wallMillis, log);
		this.heartbeats = new Heartbeats(notLeading, confirmLeadership, this.leases, this.members, heartbeatsReceived);
		this.relay = new HeartbeatRelay(self, leader, this.heartbeats::take, connect);
	}

	/** Gives every lease and every member its full time. */
	public void startLeading(long term) {
		this.time.raiseUpperBound(Clock.SYSTEM.nanoTime());
		this.leases.startLeading(term);
		this.members.startLeading();
	}

	public void stopLeading() {
		this.leases.stopLeading();
		this.members.stopLeading();
	}

	/** The time of a new lease begins. */
	public void granted(long lease) {
		this.time.raiseUpperBound(Clock.SYSTEM.nanoTime());
		this.leases.renew(List.of(lease));
	}

	/**
	 * Takes a keep-alive request.
	 * @param request of a client, or relayed by another server
	 * @param answer receives the leader's answer, or a refusal if there is no leader in
	 * time
	 */
	public void take(CallRequest request, Consumer<CallReply> answer) {
		PendingKeepAlive pending = PendingKeepAlive.of(request, answer);
		if (request.getKeepAlive().getRelayed() || this.self.equals(this.leader.get())) {
			this.heartbeats.take(pending);
		}
		else {
			this.relay.take(pending);
		}
		this.tickSoon.run();
	}

	/**
	 * Sends and confirms the requests that wait, and ends and reports what is due.
	 * @return the nanoseconds until the next call is needed
	 */
	public long tick() {
		long now = Clock.SYSTEM.nanoTime();
		// The next tick follows up on them: it repeats them, or reports their members.
		boolean requests = !this.relay.isEmpty() || !this.heartbeats.isEmpty();
		this.time.tick(now);
		this.relay.tick(now);
		this.heartbeats.tick(now);
		if (now - this.expiredNanos >= EXPIRE_NANOS) {
			this.expiredNanos = now;
			this.leases.expire();
		}
		long delay = IDLE_TICK_NANOS;
		if (this.self.equals(this.leader.get())) {
			this.entries.expire();
			delay = Math.min(this.expiredNanos + EXPIRE_NANOS - now, this.entries.nanosUntilDue());
		}
		this.members.tick();
		delay = (requests || this.leases.endsSoon()) ? 0 : Math.min(delay, this.members.nanosUntilDue());
		this.time.expectTickAfter(delay);
		return delay;
	}

	/** Whether the leader has not answered the last request that was relayed to it. */
	public boolean awaitsLeader() {
		return this.relay.isUnanswered();
	}

	/** How many relayed requests a leader has answered. */
	public long answersOfLeader() {
		return this.relay.answers();
	}

	/** Closes the connection to the leader. */
	public void close() {
		this.relay.close();
	}

}
