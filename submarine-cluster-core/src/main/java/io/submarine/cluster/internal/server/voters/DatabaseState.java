package io.submarine.cluster.internal.server.voters;

import java.util.List;
import java.util.Map;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.voters.Decision.Wait;
import io.submarine.cluster.internal.support.concurrent.Moment;
import org.jspecify.annotations.Nullable;

/**
 * The state that an instance needs in database mode, in addition to the
 * {@link VoterState} that every server has. It is immutable, and only
 * {@link DatabaseStep} computes the next state.
 *
 * @param settings the settings, which never change
 * @param known the known addresses of the other instances
 * @param contact what this instance knows about the Raft leader
 * @param progress the progress towards running with a data set
 * @param lifecycle the startup and shutdown of the application
 * @param transferWantedNanos since when this leader has failed to renew its lease while
 * another voter has succeeded
 */
record DatabaseState(PromotionSettings settings, KnownInstances known, LeaderContact contact, Progress progress,
		Lifecycle lifecycle, @Nullable Long transferWantedNanos) implements VoterState.Mode {

	static DatabaseState initial(PromotionSettings settings, long nanos) {
		return new DatabaseState(settings, KnownInstances.NONE, new LeaderContact(List.of(), false, null, nanos),
				new Progress(null, false), new Lifecycle(Application.STARTING, nanos, List.of()), null);
	}

	@Override
	public VoterStep newStep(VoterState state, Moment now) {
		return new DatabaseStep(state, this, now);
	}

	@Override
	public Map<Integer, ServerAddress> addresses() {
		return this.known.addresses();
	}

	/**
	 * What this instance knows about the Raft leader.
	 *
	 * @param reportedVoters the voters that a Raft leader most recently reported
	 * @param led whether this instance knew of a leader in its last decision
	 * @param leaderNanos when this instance last knew of a leader, or {@code null} if it
	 * has never known one
	 * @param asksAllNanos since when this instance has been polling all instances, or
	 * {@code null} while it contacts only the leader and the voters
	 */
	record LeaderContact(List<PeerId> reportedVoters, boolean led, @Nullable Long leaderNanos,
			@Nullable Long asksAllNanos) {

		LeaderContact withVoters(List<PeerId> reported) {
			return new LeaderContact(reported, this.led, this.leaderNanos, this.asksAllNanos);
		}

		LeaderContact withLeader(boolean known, long nanos) {
			return new LeaderContact(this.reportedVoters, known, known ? Long.valueOf(nanos) : this.leaderNanos,
					this.asksAllNanos);
		}

		LeaderContact askingAllSince(@Nullable Long nanos) {
			return new LeaderContact(this.reportedVoters, this.led, this.leaderNanos, nanos);
		}

	}

	/**
	 * The progress of an instance that has to find or create a data set.
	 *
	 * @param refusal the reason why the Raft node must not start until the server is
	 * restarted, if any
	 * @param restarting whether the server is about to restart with different files in
	 * its data directory
	 */
	record Progress(@Nullable Wait refusal, boolean restarting) {

		Progress refusedFor(Wait reason) {
			return new Progress(reason, this.restarting);
		}

		Progress restartBegun() {
			return new Progress(this.refusal, true);
		}

	}

	/**
	 * The startup and shutdown of the application.
	 *
	 * @param application how far the application has progressed
	 * @param leavingNanos when the graceful shutdown started; meaningful only during a
	 * shutdown
	 * @param leaving on the leader, the IDs of the instances that are shutting down
	 */
	record Lifecycle(Application application, long leavingNanos, List<Integer> leaving) {

		Lifecycle progressedTo(Application next, long sinceNanos) {
			return new Lifecycle(next, sinceNanos, this.leaving);
		}

		Lifecycle withLeaving(List<Integer> ids) {
			return new Lifecycle(this.application, this.leavingNanos, ids);
		}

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
		 * The application has stopped and no longer uses the cluster.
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
