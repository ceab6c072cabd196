package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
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
 * @param probations on the only voter, the standbys that have lost a takeover
 * @param transferWantedNanos since when this leader has failed to renew its lease while
 * another voter has succeeded
 */
record DatabaseState(PromotionSettings settings, KnownInstances known, LeaderContact contact, Progress progress,
		Lifecycle lifecycle, Probations probations,
		@Nullable Long transferWantedNanos) implements VoterState.Mode<DatabaseState> {

	static DatabaseState initial(PromotionSettings settings, long nanos) {
		return new DatabaseState(settings, KnownInstances.NONE, new LeaderContact(List.of(), false, false, null, nanos),
				new Progress(null, false, false), new Lifecycle(Application.STARTING, nanos, List.of(), Handover.NONE),
				Probations.NONE, null);
	}

	@Override
	public DatabaseStep newStep(VoterState<DatabaseState> state, Moment now) {
		return new DatabaseStep(state, now);
	}

	@Override
	public Map<Integer, ServerAddress> addresses() {
		return this.known.addresses();
	}

	/**
	 * What this instance knows about the Raft leader.
	 *
	 * @param reportedVoters the voters that a Raft leader most recently reported
	 * @param lacksVoters whether that leader wanted to promote a standby
	 * @param led whether this instance knew of a leader in its last decision
	 * @param leaderNanos when this instance last knew of a leader, or {@code null} if it
	 * has never known one
	 * @param asksAllNanos since when this instance has been polling all instances, or
	 * {@code null} while it contacts only the leader and the voters
	 */
	record LeaderContact(List<PeerId> reportedVoters, boolean lacksVoters, boolean led, @Nullable Long leaderNanos,
			@Nullable Long asksAllNanos) {

		LeaderContact withVoters(List<PeerId> reported, boolean tooFew) {
			return new LeaderContact(reported, tooFew, this.led, this.leaderNanos, this.asksAllNanos);
		}

		LeaderContact withLeader(boolean known, long nanos) {
			return new LeaderContact(this.reportedVoters, this.lacksVoters, known,
					known ? Long.valueOf(nanos) : this.leaderNanos, this.asksAllNanos);
		}

		LeaderContact askingAllSince(@Nullable Long nanos) {
			return new LeaderContact(this.reportedVoters, this.lacksVoters, this.led, this.leaderNanos, nanos);
		}

	}

	/**
	 * The progress of an instance that has to find or create a data set.
	 *
	 * @param refusal the reason why the Raft node must not start until the server is
	 * restarted, if any
	 * @param restarting whether the server is about to restart with different files in
	 * its data directory
	 * @param promotionAwaited whether the readiness of this instance no longer depends on
	 * its promotion
	 */
	record Progress(@Nullable Wait refusal, boolean restarting, boolean promotionAwaited) {

		Progress refusedFor(Wait reason) {
			return new Progress(reason, this.restarting, this.promotionAwaited);
		}

		Progress restartBegun() {
			return new Progress(this.refusal, true, this.promotionAwaited);
		}

		Progress afterPromotionWait() {
			return new Progress(this.refusal, this.restarting, true);
		}

	}

	/**
	 * The startup and shutdown of the application.
	 *
	 * @param application how far the application has progressed
	 * @param sinceNanos when the application became ready or, during a graceful shutdown,
	 * when that shutdown started
	 * @param leaving on the leader, the IDs of the instances that are shutting down
	 * @param handover the handover of a leader that is shutting down
	 */
	record Lifecycle(Application application, long sinceNanos, List<Integer> leaving, Handover handover) {

		Lifecycle progressedTo(Application next, long nanos) {
			return new Lifecycle(next, nanos, this.leaving, this.handover);
		}

		Lifecycle withLeaving(List<Integer> ids) {
			return new Lifecycle(this.application, this.sinceNanos, ids, this.handover);
		}

		Lifecycle withHandover(Handover changed) {
			return new Lifecycle(this.application, this.sinceNanos, this.leaving, changed);
		}

	}

	/**
	 * The handover of a leader that is shutting down.
	 *
	 * @param successors the instances whose copy of the data is running or has failed
	 * @param limit how long after the start of the shutdown the handover must not time
	 * out. It never decreases, because the steps that follow a wait also need time
	 */
	record Handover(List<ServerAddress> successors, Duration limit) {

		static final Handover NONE = new Handover(List.of(), Duration.ZERO);

		Handover withSuccessors(List<ServerAddress> changed) {
			return new Handover(changed, this.limit);
		}

		Handover extendedTo(Duration needed) {
			return (needed.compareTo(this.limit) > 0) ? new Handover(this.successors, needed) : this;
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
