package io.submarine.cluster.internal.server.voters;

import java.util.List;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.internal.server.voters.Decision.Wait;
import org.jspecify.annotations.Nullable;

/**
 * The state that an instance needs for DNS discovery, in addition to the
 * {@link VoterState} that every server has. It is immutable, and only
 * {@link InstanceStep} computes the next state.
 *
 * @param known the known addresses of the other instances
 * @param reportedVoters the voters that a Raft leader most recently reported
 * @param votersChangedNanos when the reported voters or the voters in the local log last
 * changed; initially the time at which the server started
 * @param leaderNanos when this instance last knew of a leader, or {@code null} if it has
 * never known one
 * @param asksAllNanos since when this instance has been polling all instances, or
 * {@code null} while it contacts only the leader and the voters
 * @param attendance the progress of the current {@link RollCall}, or {@code null} while
 * the roll call is incomplete
 * @param announcement the most recent announcement by another instance that it is about
 * to create a data set, if any
 * @param refusal the reason why the Raft node must not start until the server is
 * restarted, or {@code null} if there is none
 * @param restarting whether the server is about to restart with different files in its
 * data directory
 * @param leaving on the leader, the IDs of the instances that are shutting down and whose
 * data is not needed
 * @param application the lifecycle phase of the application
 * @param leavingNanos when the graceful shutdown started; meaningful only during a
 * shutdown
 */
record InstanceState(KnownInstances known, List<PeerId> reportedVoters, long votersChangedNanos,
		@Nullable Long leaderNanos, @Nullable Long asksAllNanos, RollCall.@Nullable Attendance attendance,
		RollCall.@Nullable Announcement announcement, @Nullable Wait refusal, boolean restarting, List<Integer> leaving,
		Application application, long leavingNanos) {

	static InstanceState initial(long nanos) {
		return new InstanceState(KnownInstances.NONE, List.of(), nanos, null, nanos, null, null, null, false, List.of(),
				Application.STARTING, nanos);
	}

	/**
	 * Returns whether this instance has announced that it will create a new data set.
	 * This remains true while the instance writes that data set to disk.
	 */
	boolean begins() {
		return this.attendance != null && this.attendance.announcedNanos() != null;
	}

	/**
	 * The lifecycle phases of the application, in chronological order. The phase never
	 * moves backward.
	 */
	enum Application {

		STARTING, READY,

		/**
		 * A graceful shutdown has started, and the instance is waiting for other
		 * instances to take over.
		 */
		LEAVING,

		/**
		 * The instance may exit, either because the cluster no longer needs it or because
		 * no other instance can take over.
		 */
		RELEASED;

		boolean isLeaving() {
			return this == LEAVING || this == RELEASED;
		}

	}

}
