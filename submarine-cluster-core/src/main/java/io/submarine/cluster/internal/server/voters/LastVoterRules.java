package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.voters.DataSetRules.Round;
import io.submarine.cluster.internal.server.voters.DatabaseState.Application;
import io.submarine.cluster.internal.server.voters.DatabaseState.Handover;

/**
 * Decides what the last voter waits for before it stores its final backup. When it stops,
 * all other instances lose their locks and their calls fail. It therefore keeps serving
 * the instances that are shutting down too, within the {@link LastVoterLimits}.
 * <p>
 * The Raft leader remains the last voter even if its application has stopped first.
 * Handing the data to a busy instance would be simpler, but that instance stores no final
 * backup if the platform kills it, for example because a stream is still open.
 *
 * @param step the step whose state these rules change and to which they add actions
 */
record LastVoterRules(DatabaseStep step, Round round) {

	/**
	 * The time in which a decision that is due releases the voter.
	 */
	private static final Duration DECISION = Duration.ofSeconds(1);

	/**
	 * Returns whether other instances are still finishing their work, and enough time
	 * remains to wait for them. A client that is stopped at the same time as this voter
	 * may not have announced its shutdown yet.
	 */
	boolean awaitsWork() {
		return !hasElapsed(limits().forWork())
				&& (othersWork() || (store().sessions() > 0 && !hasElapsed(LastVoterLimits.ANNOUNCEMENT)));
	}

	private boolean othersWork() {
		return !leavingInstances().isEmpty() || store().leavingClients() > 0;
	}

	/**
	 * Returns the other instances that are shutting down. The leader has released them,
	 * so each of them exits as soon as its application has stopped.
	 */
	private List<String> leavingInstances() {
		return this.round.all()
			.stream()
			.filter((report) -> report.getLeaving() && report.getDataSet() == this.step.dataSet())
			.map(ServerReport::getAddress)
			.filter((address) -> !address.equals(this.round.own().getAddress()))
			.toList();
	}

	/**
	 * Returns whether the last voter has waited long enough for a replacement. That voter
	 * cancels the copy and waits for the outcome before it exits. If the copy completed
	 * during the exit, there would be two voters, and neither would store a final backup.
	 */
	boolean isCopyOverdue() {
		return isOnlyVoterAndStopped() && hasElapsed(limits().forCopy(othersWork()));
	}

	/**
	 * Returns whether a further copy would endanger the final backup.
	 * @param failed whether the previous copy has failed or was canceled
	 */
	boolean isTooLateForCopy(boolean failed) {
		return isCopyOverdue() && (failed || hasElapsed(limits().forCopy(true)));
	}

	/**
	 * Records the successor of a leader that is shutting down, and extends the timeout of
	 * the handover to cover the current waits. Called in every decision of the leader.
	 */
	void track() {
		if (!this.step.lifecycle.application().isLeaving()) {
			return;
		}
		Handover handover = this.step.lifecycle.handover();
		List<ServerAddress> newcomers = this.step.addresses(this.step.before.newcomers());
		if (!newcomers.isEmpty() || this.step.voters().all().size() > 1) {
			handover = handover.withSuccessors(newcomers);
		}
		if (isOnlyVoterAndStopped() && othersWork()) {
			handover = handover.extendedTo(limits().forWork().plus(DECISION));
		}
		if (isOnlyVoterAndStopped() && !newcomers.isEmpty()) {
			handover = handover.extendedTo(limits().forCopy(othersWork()).plus(LastVoterLimits.AFTER_COPY));
		}
		this.step.lifecycle = this.step.lifecycle.withHandover(handover);
	}

	/**
	 * Reports what the last voter gives up by storing its final backup now.
	 * @param unresponsive the admitted instances that are not responding
	 */
	void reportExit(List<ServerAddress> unresponsive) {
		Set<ServerAddress> successors = new TreeSet<>(unresponsive);
		this.round.survey().down().forEach(successors::remove);
		successors.addAll(this.step.lifecycle.handover().successors());
		this.round.reports().forEach((address, report) -> {
			if (report.getReady()) {
				successors.add(address);
			}
			else if (report.getLeaving()) {
				successors.remove(address);
			}
		});
		if (!successors.isEmpty()) {
			this.step.actions.add(new Action.AbandonHandover(List.copyOf(successors)));
		}
		if (othersWork()) {
			List<String> working = new ArrayList<>(leavingInstances());
			if (store().leavingClients() > 0) {
				working.add(store().leavingClients() + " client(s)");
			}
			this.step.actions.add(new Action.AbandonWork(working, elapsed()));
		}
	}

	private boolean isOnlyVoterAndStopped() {
		return this.step.lifecycle.application() == Application.STOPPED && this.step.voters().all().size() == 1;
	}

	private boolean hasElapsed(Duration time) {
		return elapsed().compareTo(time) >= 0;
	}

	private Duration elapsed() {
		return Duration.ofNanos(this.step.now.nanos() - this.step.lifecycle.sinceNanos());
	}

	private LastVoterLimits limits() {
		return new LastVoterLimits(this.step.settings.shutdownTimeout(), store().bytes());
	}

	private StorageAccess.Store store() {
		return this.round.survey().store();
	}

}
