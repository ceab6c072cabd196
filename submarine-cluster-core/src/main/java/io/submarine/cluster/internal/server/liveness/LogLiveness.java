package io.submarine.cluster.internal.server.liveness;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Heartbeat;
import io.submarine.cluster.internal.protocol.KeepAlive;
import io.submarine.cluster.internal.protocol.KeepAliveReply;
import io.submarine.cluster.internal.protocol.LeaseExpire;
import io.submarine.cluster.internal.protocol.LeaseMark;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Clock;

/**
 * The counterpart of {@link Liveness} for database mode, in which renewals and heartbeats
 * are rows of the log. Every instance tracks the deadlines of all leases, so a lease
 * expires on time even if the housekeeper has crashed.
 * <p>
 * One thread at a time reports the rows, and a single thread calls the other methods.
 */
public final class LogLiveness {

	/** The deadlines survive a {@link #restart}, as they do within one term of Raft. */
	private static final long TERM = 1;

	private final Supplier<ClusterState> state;

	private final Clock clock;

	private final Host host;

	private final RunningTime time;

	private final Leases leases;

	private final EntryExpiry entries;

	private final MemberTracker members;

	/** The last row whose renewals the deadlines include. */
	private volatile long trackedIndex;

	private volatile long appliedNanos;

	/** The time of the last row, which the log time exceeds after a setback. */
	private volatile long rowMillis;

	/** The value of {@link #trackedIndex} before the deadlines were checked. */
	private long decidedAt;

	private boolean housekeeper;

	public LogLiveness(Supplier<ClusterState> state, Duration reportInterval, Clock clock, Host host) {
		this.state = state;
		this.clock = clock;
		this.host = host;
		this.appliedNanos = clock.nanoTime();
		this.time = new RunningTime(Liveness.TICK_NANOS, this.appliedNanos);
		this.leases = new Leases(state, this.time, this::expireInTwoRows, host::leasesExpired);
		this.entries = new EntryExpiry(state, this::logMillis, host);
		this.members = new MemberTracker(state, this.time, reportInterval.toNanos(), clock::wallMillis, host);
	}

	/** Gives every lease and every member its full timeout. */
	public void restart() {
		this.time.raiseUpperBound(this.clock.nanoTime());
		this.leases.startLeading(TERM);
		if (this.housekeeper) {
			this.members.startLeading();
		}
	}

	/** Records a row, whose state must already be the current one. */
	public void applied(long index, long timeMillis, List<Long> renewals, List<Reply> replies,
			List<Heartbeat> heartbeats) {
		ClusterState present = this.state.get();
		this.appliedNanos = this.clock.nanoTime();
		this.rowMillis = timeMillis - present.wallOffsetMillis();
		this.time.raiseUpperBound(this.appliedNanos);
		List<Long> renewed = new ArrayList<>(renewals);
		replies.stream().filter(Reply::hasLease).forEach((reply) -> renewed.add(reply.getLease().getId()));
		renewed.removeIf(present::isLeaseMarked);
		this.leases.renew(renewed);
		heartbeats.forEach(this.members::heartbeat);
		this.trackedIndex = index;
	}

	/** Returns the response to a request, given the state after the request's row. */
	public static KeepAliveReply reply(KeepAlive request, ClusterState after) {
		KeepAliveReply.Builder reply = KeepAliveReply.newBuilder();
		request.getLeaseIdsList()
			.forEach((id) -> reply.addTtlMillis(after.isLeaseMarked(id) ? 0 : after.leaseTtlMillis(id)));
		request.getHeartbeatsList()
			.forEach((heartbeat) -> reply.addMemberLeaseIds(MemberTracker.leaseOf(after, heartbeat.getKey())));
		return reply.build();
	}

	/**
	 * Excludes the time since the last tick. If this instance cannot append, the holders
	 * may not be able to renew either.
	 */
	public void pause() {
		this.time.skip(this.clock.nanoTime());
	}

	/**
	 * Advances the time and, on the housekeeper, proposes what has become due.
	 * @return the nanoseconds until this method must be called again
	 */
	public long tick(boolean isHousekeeper) {
		this.time.tick(this.clock.nanoTime());
		if (isHousekeeper != this.housekeeper) {
			this.housekeeper = isHousekeeper;
			Runnable change = isHousekeeper ? this.members::startLeading : this.members::stopLeading;
			change.run();
		}
		long delay = Liveness.IDLE_TICK_NANOS;
		if (isHousekeeper) {
			this.decidedAt = this.trackedIndex;
			this.leases.expire();
			this.entries.expire();
			this.members.tick();
			delay = this.leases.endsSoon() ? 0 : Math.min(delay, this.entries.nanosUntilDue());
		}
		else {
			this.leases.forgetRevoked();
		}
		this.time.expectTickAfter(delay);
		return delay;
	}

	/**
	 * Estimates the log time from the last row alone. After the database's clock has
	 * fallen back, an estimate from earlier rows would propose one expiry after another.
	 */
	private long logMillis() {
		return this.rowMillis + TimeUnit.NANOSECONDS.toMillis(this.clock.nanoTime() - this.appliedNanos);
	}

	/**
	 * Marks leases as unrenewable, and deletes them once the mark is confirmed. With a
	 * single row, a waiter could take a lock after an expiry that a failover then undoes.
	 * <p>
	 * A failure also counts as done, which restarts the time to live. A mere retry would
	 * ignore the renewals that have arrived since the decision.
	 */
	private void expireInTwoRows(Command expiry, Runnable done, Runnable ignored) {
		List<Long> ids = expiry.getLeaseExpire().getLeaseIdsList();
		LeaseMark.Builder mark = LeaseMark.newBuilder().addAllLeaseIds(ids).setDecidedAt(this.decidedAt);
		this.host.tryPropose(Command.newBuilder().setLeaseMark(mark), () -> {
			List<Long> marked = ids.stream().filter(this.host.confirmedState()::isLeaseMarked).toList();
			this.host.tryPropose(Command.newBuilder().setLeaseExpire(LeaseExpire.newBuilder().addAllLeaseIds(marked)),
					done, done);
		}, done);
	}

	/** The services that {@link LogLiveness} needs from its server. */
	public interface Host extends CommandLog {

		/**
		 * Returns the state after the last row that the database has confirmed to this
		 * instance. A failover can lose any later row.
		 */
		ClusterState confirmedState();

		/** Records that the given number of leases have expired. */
		void leasesExpired(int leases);

	}

}
