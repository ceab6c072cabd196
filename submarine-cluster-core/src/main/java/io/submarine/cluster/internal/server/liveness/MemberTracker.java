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
 * Tracks on the leader which members are sending heartbeats. A heartbeat only updates the
 * leader's memory. The other servers learn about heartbeats through member reports that
 * the leader writes to the Raft log.
 * <p>
 * Once per report interval, the leader reports the members that have sent a heartbeat
 * since their last report. A member that becomes suspect or recovers is reported
 * immediately. If the members do not all fit into one report, they take turns, so that
 * the growth of the log does not depend on the number of members. This class never
 * removes a member, which only happens when the member's lease ends.
 * <p>
 * Heartbeats can arrive on any thread, a single thread calls {@link #tick}, and the state
 * machine thread reports leadership changes. A heartbeat from an earlier incarnation of a
 * member (one with a different lease) is ignored, and a late heartbeat does not restore a
 * removed member.
 */
final class MemberTracker {

	/**
	 * The maximum size of a member report, in bytes.
	 */
	private static final int REPORT_BYTES = 512 * 1024;

	/**
	 * The maximum size of the resource usage data in a heartbeat. Larger usage data is
	 * omitted from the report.
	 */
	private static final int MAX_USAGE_BYTES = 16 * 1024;

	private final Supplier<ClusterState> state;

	private final RunningTime time;

	private final long intervalNanos;

	private final LongSupplier wallClock;

	private final CommandLog log;

	private final Map<String, Tracked> members = new ConcurrentHashMap<>();

	/**
	 * Whether a report has been proposed and its outcome is still pending.
	 */
	private volatile boolean reportInFlight;

	private volatile boolean leading;

	private volatile long reportedAt;

	/**
	 * The earliest running time at which another member can become suspect.
	 */
	private long nextSuspectAt;

	/**
	 * Whether the next tick must look for members to report, because members were added
	 * or have recovered, or because the last report was incomplete. Only {@link #tick}
	 * resets this flag. Other threads must only ever set it to {@code true}, because a
	 * read-modify-write could overwrite a concurrent update.
	 */
	private volatile boolean changed;

	/**
	 * Creates a tracker for a server that is not the leader yet.
	 * @param wallClock supplies the system time in milliseconds, for the heartbeat
	 * timestamps that are shown to users
	 */
	MemberTracker(Supplier<ClusterState> state, RunningTime time, long intervalNanos, LongSupplier wallClock,
			CommandLog log) {
		this.state = state;
		this.time = time;
		this.intervalNanos = intervalNanos;
		this.wallClock = wallClock;
		this.log = log;
	}

	/**
	 * Starts tracking members when this server becomes the leader. Every member gets a
	 * full timeout in which to send its next heartbeat.
	 */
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

	/**
	 * Records a heartbeat, and returns the ID of the lease that the member's entry is
	 * currently attached to, or 0 if the member has no entry.
	 */
	long heartbeat(Heartbeat heartbeat) {
		long lease = heartbeat.getLeaseId();
		long present = leaseOf(heartbeat.getKey());
		if (this.leading && present != 0 && present == lease) {
			this.members.compute(heartbeat.getKey(), (key, last) -> {
				Tracked before = (last != null && last.lease() == lease) ? last : null;
				// Read the clocks while the entry is locked, so that a slow thread cannot
				// replace a later heartbeat with an earlier time.
				Tracked after = Tracked.from(heartbeat, before, this.time.latest(), this.wallClock.getAsLong());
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
		return leaseOf(this.state.get(), key);
	}

	static long leaseOf(ClusterState state, String key) {
		Entry entry = MemberKeys.isMember(key) ? state.get(key) : null;
		return (entry != null) ? entry.getLeaseId() : 0;
	}

	/**
	 * Proposes a member report if the report interval has elapsed or the state of a
	 * member has changed.
	 */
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

	/**
	 * Returns the nanoseconds until {@link #tick} may have something to report.
	 */
	long nanosUntilDue() {
		if (!this.leading) {
			return Long.MAX_VALUE;
		}
		long now = this.time.now();
		return (this.reportInFlight || this.changed) ? 0
				: Math.min(this.nextSuspectAt - now, this.intervalNanos - (now - this.reportedAt));
	}

	/**
	 * Returns the members to report in order of priority: first the members whose state
	 * has changed and then, if a periodic report is due, the members with unreported
	 * heartbeats.
	 */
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

	/**
	 * Starts tracking the registered members that have not sent a heartbeat to this
	 * leader yet.
	 */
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
	 * The leader's information about one incarnation (registration) of a member.
	 *
	 * @param at the running time of the last heartbeat or, if there was none, the running
	 * time at which this leader started tracking the member
	 * @param timeout the nanoseconds without a heartbeat after which the member becomes
	 * suspect
	 * @param heartbeat whether this leader has received a heartbeat from the member
	 * @param unreported whether a heartbeat has arrived since the member was last
	 * reported
	 * @param state the member's state as last replicated to all servers
	 * @param status the status to include in the next report
	 * @param reportedAt the running time at which the member was last reported, or 0 if
	 * it has not been reported
	 */
	private record Tracked(long at, long timeout, boolean heartbeat, boolean unreported, MemberState state,
			MemberStatus status, long reportedAt) {

		/**
		 * Returns the timeout after which a member becomes suspect, which is 2.5
		 * heartbeat intervals. By then, two heartbeats have been missed, and the second
		 * one is half an interval overdue.
		 */
		private static long timeout(long intervalMillis) {
			return TimeUnit.MILLISECONDS.toNanos(Math.max(1, intervalMillis)) * 5 / 2;
		}

		/**
		 * Creates the record for a member that has not sent a heartbeat to this leader
		 * yet. The member keeps its replicated state and gets a full timeout, even if it
		 * is already suspect.
		 */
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

		/**
		 * Returns the member's state at the given running time. If this leader has not
		 * received a heartbeat from the member, the replicated state remains in effect
		 * until the timeout elapses.
		 */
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
