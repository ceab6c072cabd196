package io.submarine.cluster.internal.server.voters;

import java.util.List;

import com.alipay.sofa.jraft.entity.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * What an instance knows beyond the {@link VoterState} of every server. Only
 * {@link InstanceStep} makes the next one.
 *
 * @param known where the other instances are
 * @param reportedVoters the voters that a leader has reported last
 * @param votersChangedNanos when these or the logged voters last changed, or the start
 * @param leaderNanos when it last knew a leader; {@code null} if it never has
 * @param asksAllNanos since when it asks all instances; {@code null} while it asks only
 * the leader and the voters
 * @param attendance the roll call, while it is complete
 * @param announcement the last instance that was about to begin a data set
 * @param refusal why its Raft node never starts in this run
 * @param restarting whether it is about to start again with other files
 * @param leaving as leader: the ids of the instances that leave, and whose data is not
 * needed
 * @param application how far its process has got
 * @param leavingNanos when its orderly stop began, if it has
 */
record InstanceState(KnownInstances known, List<PeerId> reportedVoters, long votersChangedNanos,
		@Nullable Long leaderNanos, @Nullable Long asksAllNanos, RollCall.@Nullable Attendance attendance,
		RollCall.@Nullable Announcement announcement, @Nullable String refusal, boolean restarting,
		List<Integer> leaving, Application application, long leavingNanos) {

	static InstanceState initial(long nanos) {
		return new InstanceState(KnownInstances.NONE, List.of(), nanos, null, nanos, null, null, null, false, List.of(),
				Application.STARTING, nanos);
	}

	/** Whether it is about to begin a data set, or is writing it. */
	boolean begins() {
		return this.attendance != null && this.attendance.announcedNanos() != null;
	}

	/** The life of the process, in this order. */
	enum Application {

		STARTING, READY,

		/** An orderly stop has begun. */
		LEAVING,

		/** The cluster no longer needs this instance, or nobody can take over. */
		RELEASED;

		boolean isLeaving() {
			return this == LEAVING || this == RELEASED;
		}

	}

}
