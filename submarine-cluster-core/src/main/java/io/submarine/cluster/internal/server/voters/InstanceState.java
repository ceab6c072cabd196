package io.submarine.cluster.internal.server.voters;

import java.util.List;
import java.util.Map;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServicePeriod;
import io.submarine.cluster.internal.server.voters.Decision.Wait;
import org.jspecify.annotations.Nullable;

/**
 * The state that an instance needs for DNS discovery or database mode, in addition to the
 * {@link VoterState} that every server has. It is immutable, and only
 * {@link InstanceStep} computes the next state.
 *
 * @param known the known addresses of the other instances
 * @param contact what this instance knows about the Raft leader
 * @param progress the progress towards running with a data set
 * @param lifecycle the startup and shutdown of the application
 * @param history what this instance remembers about its data set
 * @param risk the dangers to the data during a shutdown
 * @param transferWantedNanos in database mode, since when this leader has failed to renew
 * its lease while another voter has succeeded
 */
record InstanceState(KnownInstances known, LeaderContact contact, Progress progress, Lifecycle lifecycle,
		History history, DataRisk risk, @Nullable Long transferWantedNanos) implements VoterState.Discovery {

	static InstanceState initial(long nanos) {
		return new InstanceState(KnownInstances.NONE, new LeaderContact(List.of(), nanos, false, null, nanos),
				new Progress(null, null, null, false), new Lifecycle(Application.STARTING, nanos, List.of()),
				new History(List.of(), false), DataRisk.NONE, null);
	}

	@Override
	public Map<Integer, ServerAddress> addresses() {
		return this.known.addresses();
	}

	/**
	 * What this instance knows about the Raft leader.
	 *
	 * @param reportedVoters the voters that a Raft leader most recently reported
	 * @param votersChangedNanos when the reported voters or the voters in the local log
	 * last changed; initially the time at which the server started
	 * @param led whether this instance knew of a leader in its last decision
	 * @param leaderNanos when this instance last knew of a leader, or {@code null} if it
	 * has never known one
	 * @param asksAllNanos since when this instance has been polling all instances, or
	 * {@code null} while it contacts only the leader and the voters
	 */
	record LeaderContact(List<PeerId> reportedVoters, long votersChangedNanos, boolean led, @Nullable Long leaderNanos,
			@Nullable Long asksAllNanos) {

		LeaderContact withVoters(List<PeerId> reported, long changedNanos) {
			return new LeaderContact(reported, changedNanos, this.led, this.leaderNanos, this.asksAllNanos);
		}

		LeaderContact withLeader(boolean known, long nanos) {
			return new LeaderContact(this.reportedVoters, this.votersChangedNanos, known,
					known ? Long.valueOf(nanos) : this.leaderNanos, this.asksAllNanos);
		}

		LeaderContact askingAllSince(@Nullable Long nanos) {
			return new LeaderContact(this.reportedVoters, this.votersChangedNanos, this.led, this.leaderNanos, nanos);
		}

	}

	/**
	 * The progress of an instance that has to find or create a data set.
	 *
	 * @param attendance the progress of the current {@link RollCall}, or {@code null}
	 * while the roll call is incomplete
	 * @param announcement the most recent announcement by another instance that it is
	 * about to create a data set, if any
	 * @param refusal the reason why the Raft node must not start until the server is
	 * restarted, if any
	 * @param restarting whether the server is about to restart with different files in
	 * its data directory
	 */
	record Progress(RollCall.@Nullable Attendance attendance, RollCall.@Nullable Announcement announcement,
			@Nullable Wait refusal, boolean restarting) {

		Progress withAttendance(RollCall.@Nullable Attendance changed) {
			return new Progress(changed, this.announcement, this.refusal, this.restarting);
		}

		Progress withAnnouncement(RollCall.@Nullable Announcement changed) {
			return new Progress(this.attendance, changed, this.refusal, this.restarting);
		}

		Progress refusedFor(Wait reason) {
			return new Progress(this.attendance, this.announcement, reason, this.restarting);
		}

		Progress restartBegun() {
			return new Progress(this.attendance, this.announcement, this.refusal, true);
		}

		/**
		 * Returns whether this instance has announced that it will create a new data set.
		 * This remains true while the instance writes that data set to disk.
		 */
		boolean begins() {
			return this.attendance != null && this.attendance.announcedNanos() != null;
		}

	}

	/**
	 * The startup and shutdown of the application.
	 *
	 * @param application how far the application has progressed
	 * @param leavingNanos when the graceful shutdown started; meaningful only during a
	 * shutdown
	 * @param dispensable on the leader, the IDs of the instances that are shutting down
	 * and whose data is not needed
	 */
	record Lifecycle(Application application, long leavingNanos, List<Integer> dispensable) {

		Lifecycle progressedTo(Application next, long sinceNanos) {
			return new Lifecycle(next, sinceNanos, this.dispensable);
		}

		Lifecycle withDispensable(List<Integer> ids) {
			return new Lifecycle(this.application, this.leavingNanos, ids);
		}

	}

	/**
	 * What an instance remembers about its data set from the time when it knew a leader.
	 *
	 * @param servicePeriods the periods during which the data set was running; empty if
	 * this instance has not known a leader yet
	 * @param persistentLeader whether the last leader was configured with persistent
	 * storage
	 */
	record History(List<ServicePeriod> servicePeriods, boolean persistentLeader) {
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
		 * The application has stopped and no longer uses the cluster. Only database mode
		 * distinguishes this phase from the previous one.
		 */
		STOPPED,

		/**
		 * The instance may exit, either because the cluster no longer needs it or because
		 * no other instance can take over.
		 */
		RELEASED;

		boolean isLeaving() {
			return compareTo(LEAVING) >= 0;
		}

	}

}
