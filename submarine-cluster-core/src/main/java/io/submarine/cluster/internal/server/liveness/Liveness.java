package io.submarine.cluster.internal.server.liveness;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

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

	private final Host host;

	private final RunningTime time = new RunningTime(TICK_NANOS, Clock.SYSTEM.nanoTime());

	private final Leases leases;

	private final EntryExpiry entries;

	private final MemberTracker members;

	private final Heartbeats heartbeats;

	private final HeartbeatRelay relay;

	private long expiredNanos = Clock.SYSTEM.nanoTime();

	/**
	 * Creates one for a server that does not lead.
	 * @param self this server
	 * @param reportInterval how often members are reported
	 */
	public Liveness(ServerAddress self, Duration reportInterval, Host host) {
		this.self = self;
		this.host = host;
		this.leases = new Leases(host::state, this.time, host, host::leasesExpired);
		this.entries = new EntryExpiry(host::state, host::logMillis, host);
		this.members = new MemberTracker(host::state, this.time, reportInterval.toNanos(), Clock.SYSTEM::wallMillis,
				host);
		this.heartbeats = new Heartbeats(host::notLeading, host::confirmLeadership, this.leases, this.members,
				host::heartbeatsReceived);
		this.relay = new HeartbeatRelay(self, host::leader, this.heartbeats::take, host::connect);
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
		if (request.getKeepAlive().getRelayed() || this.self.equals(this.host.leader())) {
			this.heartbeats.take(pending);
		}
		else {
			this.relay.take(pending);
		}
		this.host.tickSoon();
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
		if (this.self.equals(this.host.leader())) {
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

	/** What liveness needs of its server, and reports to it. */
	public interface Host extends CommandLog {

		/** The leader, if one is known. */
		@Nullable ServerAddress leader();

		/** Why this server cannot answer as the leader; {@code null} if it can. */
		@Nullable Refusal notLeading();

		/** The newest state. */
		ClusterState state();

		/** The time of the log. */
		long logMillis();

		/**
		 * Lets a read proceed when a majority has confirmed, after this call, that this
		 * server leads.
		 */
		void confirmLeadership(PendingRead read);

		Connection connect(ServerAddress other);

		/** A request for so many members was answered. */
		void heartbeatsReceived(int members);

		/** A command has ended so many leases. */
		void leasesExpired(int leases);

		/** Has {@link Liveness#tick} called within {@link Liveness#TICK_NANOS}. */
		void tickSoon();

	}

}
