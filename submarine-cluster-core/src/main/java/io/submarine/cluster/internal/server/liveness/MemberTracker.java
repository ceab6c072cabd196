package io.submarine.cluster.internal.server.liveness;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Heartbeat;
import io.submarine.cluster.internal.protocol.Member;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.internal.protocol.MemberReport;
import io.submarine.cluster.internal.protocol.MemberState;
import io.submarine.cluster.internal.protocol.MemberStatus;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.state.ClusterState;
import org.jspecify.annotations.Nullable;

/**
 * Tracks on the leader which members send heartbeats. A heartbeat only changes memory.
 * Reports in the log inform all servers. Once in each interval, a report contains the
 * members that have sent heartbeats since the last one. A member that becomes suspect or
 * recovers is reported at once. If one report cannot hold all members, they take turns,
 * so that the log does not grow with their number. A member is removed by the end of its
 * lease, not here.
 * <p>
 * Heartbeats come on any thread, one thread calls {@link #tick}, and the state machine
 * thread reports changes of leadership. A heartbeat of an earlier incarnation is ignored,
 * and a late one does not bring a member back.
 */
final class MemberTracker {

	/** The maximum size of a report. */
	private static final int REPORT_BYTES = 512 * 1024;

	/** Larger usage data is left out. */
	private static final int MAX_USAGE_BYTES = 16 * 1024;

	private final Supplier<ClusterState> state;

	private final RunningTime time;

	private final long intervalNanos;

	private final LongSupplier wallClock;

	private final CommandLog log;

	private final Map<String, Tracked> members = new ConcurrentHashMap<>();

	/** Whether the outcome of a report is not known yet. */
	private volatile boolean reportInFlight;

	private volatile boolean leading;

	private volatile long reportedAt;

	/** Before this time no further member can become suspect. */
	private long nextSuspectAt;

	/**
	 * Whether members were added or have recovered, or a report is incomplete. Only the
	 * tick resets it: other threads could undo a change by writing what they read.
	 */
	private volatile boolean changed;

	/**
	 * Creates one for a server that does not lead.
	 * @param wallClock the time of heartbeats as users read it, in milliseconds
	 */
	MemberTracker(Supplier<ClusterState> state, RunningTime time, long intervalNanos, LongSupplier wallClock,
			CommandLog log) {
		this.state = state;
		this.time = time;
		this.intervalNanos = intervalNanos;
		this.wallClock = wallClock;
		this.log = log;
	}

	/** Gives every member its full time to send a heartbeat. */
	void startLeading() {
		this.members.clear();
		this.reportedAt = this.time.now();
		this.leading = true;
		addMissing();
	}

	void stopLeading() {
		this.leading = false;
		this.members.clear();
	}

	/** Returns the lease of the member's entry; 0 if there is no such entry. */
	long heartbeat(Heartbeat heartbeat) {
		long lease = heartbeat.getLeaseId();
		long present = leaseOf(heartbeat.getKey());
		if (this.leading && present != 0 && present == lease) {
			long now = this.time.now();
			long wall = this.wallClock.getAsLong();
			this.members.compute(heartbeat.getKey(), (key, last) -> {
				Tracked before = (last != null && last.lease() == lease) ? last : null;
				Tracked after = Tracked.from(heartbeat, before, now, wall);
				if (before == null || before.timeout > after.timeout
						|| before.state == MemberState.MEMBER_STATE_SUSPECT) {
					this.changed = true;
				}
				return after;
			});
		}
		return present;
	}

	private long leaseOf(String key) {
		Entry entry = MemberKeys.isMember(key) ? this.state.get().get(key) : null;
		return (entry != null) ? entry.getLeaseId() : 0;
	}

	/** Reports what is due. */
	void tick() {
		if (!this.leading || this.reportInFlight) {
			return;
		}
		long now = this.time.now();
		boolean due = now - this.reportedAt >= this.intervalNanos;
		if (due) {
			this.reportedAt = now;
			addMissing();
		}
		if (this.changed || now >= this.nextSuspectAt) {
			this.changed = false;
			report(findReportable(now, due), now);
		}
	}

	/** The time until {@link #tick} may have something to report. */
	long nanosUntilDue() {
		if (!this.leading) {
			return Long.MAX_VALUE;
		}
		long now = this.time.now();
		return (this.reportInFlight || this.changed) ? 0
				: Math.min(this.nextSuspectAt - now, this.intervalNanos - (now - this.reportedAt));
	}

	/** First the members whose state has changed, then those with new heartbeats. */
	private List<Tracked> findReportable(long now, boolean due) {
		List<Tracked> found = new ArrayList<>();
		List<Tracked> withHeartbeat = new ArrayList<>();
		this.nextSuspectAt = Long.MAX_VALUE;
		this.members.forEach((key, member) -> {
			boolean differs = member.stateAt(now) != member.state;
			if ((differs || due) && leaseOf(key) != member.lease()) {
				this.members.remove(key, member);
				return;
			}
			if (differs) {
				found.add(member);
			}
			else if (due && member.unreported) {
				withHeartbeat.add(member);
			}
			if (member.stateAt(now) == MemberState.MEMBER_STATE_UP) {
				this.nextSuspectAt = Math.min(this.nextSuspectAt, member.at + member.timeout);
			}
		});
		withHeartbeat.sort(Comparator.comparingLong(Tracked::reportedAt));
		found.addAll(withHeartbeat);
		return found;
	}

	private void report(List<Tracked> found, long now) {
		MemberReport.Builder report = MemberReport.newBuilder();
		int bytes = 0;
		for (Tracked member : found) {
			bytes += member.status.getSerializedSize();
			if (bytes > REPORT_BYTES) {
				this.changed = true;
				break;
			}
			report.addMembers(member.statusAt(now));
			update(member.status, (same) -> same.reporting(now));
		}
		if (report.getMembersCount() > 0) {
			this.reportInFlight = true;
			this.log.tryPropose(Command.newBuilder().setMemberReport(report), () -> reported(report, true),
					() -> reported(report, false));
		}
	}

	private void reported(MemberReport.Builder report, boolean applied) {
		for (MemberStatus status : report.getMembersList()) {
			update(status, (member) -> applied ? member.known(status.getState()) : member.notReported());
		}
		if (!applied) {
			this.changed = true;
		}
		this.reportInFlight = false;
	}

	private void update(MemberStatus status, UnaryOperator<Tracked> change) {
		this.members.computeIfPresent(status.getKey(),
				(key, member) -> (member.lease() == status.getLeaseId()) ? change.apply(member) : member);
	}

	/** Adds the members that have never sent a heartbeat to this leader. */
	private void addMissing() {
		this.changed = true;
		ClusterState present = this.state.get();
		for (Member member : Replica.members(present)) {
			long lease = member.getEntry().getLeaseId();
			this.members.compute(member.getEntry().getKey(), (key, known) -> (known != null && known.lease() == lease)
					? known : Tracked.from(member, present.leaseTtlMillis(lease), this.time.now()));
		}
	}

	/**
	 * What this leader knows of one incarnation of a member.
	 *
	 * @param at the running time of the last heartbeat, or of the start of this
	 * leadership
	 * @param timeout after which time without a heartbeat the member is suspect
	 * @param heartbeat whether this leader has received a heartbeat
	 * @param unreported whether it has received one since the last report
	 * @param state the state that all servers know
	 * @param status what is reported
	 * @param reportedAt the running time of the last report; 0 if there was none
	 */
	private record Tracked(long at, long timeout, boolean heartbeat, boolean unreported, MemberState state,
			MemberStatus status, long reportedAt) {

		/** Two heartbeats must be missing, the second of them for half an interval. */
		private static long timeout(long intervalMillis) {
			return TimeUnit.MILLISECONDS.toNanos(Math.max(1, intervalMillis)) * 5 / 2;
		}

		/** As a new leader finds it: with its full time, whatever its state. */
		static Tracked from(Member member, long ttlMillis, long now) {
			MemberStatus status = member.hasStatus() ? member.getStatus()
					: MemberStatus.newBuilder()
						.setKey(member.getEntry().getKey())
						.setLeaseId(member.getEntry().getLeaseId())
						.build();
			return new Tracked(now, timeout(ttlMillis / 3), false, false, status.getState(), status, 0);
		}

		static Tracked from(Heartbeat heartbeat, @Nullable Tracked before, long now, long wallMillis) {
			ByteString usage = (heartbeat.getUsage().size() <= MAX_USAGE_BYTES) ? heartbeat.getUsage()
					: ByteString.EMPTY;
			MemberStatus status = MemberStatus.newBuilder()
				.setKey(heartbeat.getKey())
				.setLeaseId(heartbeat.getLeaseId())
				.setHeartbeatMillis(wallMillis)
				.setUsage(usage)
				.build();
			return new Tracked(now, timeout(heartbeat.getIntervalMillis()), true, true,
					(before != null) ? before.state : MemberState.MEMBER_STATE_UP, status,
					(before != null) ? before.reportedAt : 0);
		}

		long lease() {
			return this.status.getLeaseId();
		}

		/** Without a heartbeat, the state stays as it was until the time is over. */
		MemberState stateAt(long now) {
			if (now - this.at > this.timeout) {
				return MemberState.MEMBER_STATE_SUSPECT;
			}
			return this.heartbeat ? MemberState.MEMBER_STATE_UP : this.state;
		}

		MemberStatus statusAt(long now) {
			return this.status.toBuilder().setState(stateAt(now)).build();
		}

		Tracked reporting(long now) {
			return new Tracked(this.at, this.timeout, this.heartbeat, false, this.state, this.status, now);
		}

		Tracked notReported() {
			return new Tracked(this.at, this.timeout, this.heartbeat, true, this.state, this.status, this.reportedAt);
		}

		Tracked known(MemberState reported) {
			return new Tracked(this.at, this.timeout, this.heartbeat, this.unreported, reported, this.status,
					this.reportedAt);
		}

	}

}
