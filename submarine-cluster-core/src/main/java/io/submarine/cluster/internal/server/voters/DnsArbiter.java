package io.submarine.cluster.internal.server.voters;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.LockTrust;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.voters.Action.Plain;
import io.submarine.cluster.internal.server.voters.Decision.Wait;
import io.submarine.cluster.internal.server.voters.InstanceState.Application;
import io.submarine.cluster.internal.server.voters.Observation.Survey;
import io.submarine.cluster.internal.transport.raft.PeerIds;

/**
 * The {@link Arbiter} for DNS discovery. No external system can arbitrate in this mode,
 * so the instances hold a {@link RollCall} before they create a data set, and apply
 * {@link DataSets} when two data sets meet.
 */
record DnsArbiter(InstanceStep step) implements Arbiter {

	@Override
	public boolean switchesDataSet(Round round) {
		Survey survey = round.survey();
		DataSets dataSets = dataSets(round);
		if (round.led()) {
			ServerReport leader = round.leader();
			this.step.progress = this.step.progress.withAttendance(null);
			this.step.history = new InstanceState.History(dataSets.servicePeriods(this.step.now.wallMillis()).periods(),
					(leader != null) ? !leader.getEphemeral() : this.step.history.persistentLeader());
		}
		boolean outlives = outlivesRecoveries(round);
		if (yieldsToOtherDataSet(survey, rollCall(round), dataSets, outlives, round.led())) {
			return true;
		}
		Action.Overrule overrule = (outlives && survey.status().leading())
				? dataSets.overrule(this.step.now.wallMillis()) : null;
		if (overrule != null) {
			this.step.actions.add(overrule);
		}
		return false;
	}

	private static DataSets dataSets(Round round) {
		return new DataSets(round.own(), round.all());
	}

	private boolean outlivesRecoveries(Round round) {
		return dataSets(round).outlivesRecoveries(wasLedRecently(), this.step.now.wallMillis());
	}

	/**
	 * Requests a restart into another data set if {@link DataSets} gives that data set
	 * precedence over the local one, and returns whether it did.
	 */
	private boolean yieldsToOtherDataSet(Survey survey, RollCall rollCall, DataSets dataSets, boolean outlives,
			boolean led) {
		if (this.step.dataSet() == 0) {
			return false;
		}
		boolean hasData = survey.answers().own().getHasData();
		// After a restart, the first response may come from a mistaken recovery, while
		// the leader of the local data set has not responded yet.
		boolean informed = this.step.contact.leaderNanos() != null || this.step.hasAskedAll(survey);
		ServerReport other = (outlives || !informed) ? null : dataSets.successor();
		if (other == null && !hasData && !led) {
			other = dataSets.otherLeader(rollCall.checkName().proceeds() && rollCall.silent(0).isEmpty());
		}
		if (other == null) {
			return false;
		}
		String reason = (other.getDataSet() > this.step.dataSet())
				? " holds recovered data that supersedes the data of this instance"
				: " belongs to an older cluster that has kept its quorum, which takes precedence";
		this.step.actions.add(new Action.SwitchDataSet(other.getDataSet(), other.getReplacesList(),
				hasData ? other.getAddress() + reason : null));
		return true;
	}

	/**
	 * Returns whether this instance has known a leader more recently than a roll call
	 * lasts. An ordinary election therefore does not make it give in to a mistaken
	 * recovery.
	 */
	private boolean wasLedRecently() {
		Long ledNanos = this.step.contact.leaderNanos();
		return ledNanos != null
				&& this.step.now.nanos() - ledNanos < LockTrust.of(this.step.settings.heartbeatTimeout()).toNanos();
	}

	@Override
	public Decision startNode(Round round) {
		Survey survey = round.survey();
		Collection<ServerReport> reports = round.all();
		RollCall rollCall = rollCall(round);
		if (this.step.dataSet() == 0) {
			ServerReport member = new DataSets(survey.answers().own(), reports).toJoin();
			if (this.step.lifecycle.application().isLeaving()) {
				return Reason.SHUTTING_DOWN.with();
			}
			if (member == null) {
				return advanceRollCall(survey, rollCall);
			}
			this.step.progress = this.step.progress.withAttendance(null);
			this.step.ignoreBackup("this instance receives its data from the other instances");
			this.step.actions
				.add(new Action.Join(this.step.identity().joining(member.getDataSet(), member.getReplacesList())));
			return Reason.JOINING_CLUSTER.with();
		}
		if (this.step.checkServerId(reports) instanceof Wait shared) {
			return shared;
		}
		if (!this.step.hasAskedAll(survey)) {
			return Reason.CHECKING_OTHER_INSTANCES.with();
		}
		// Do not start the node while an unrelated data set is present, in two cases. If
		// this instance is the only voter, it would become the leader immediately,
		// possibly alongside another cluster. If the other data set is newer, its
		// instances would discard their data as soon as this older data set elected a
		// leader.
		boolean mayEndOthers = survey.answers().own().getHasData() && this.step.leader(reports) == null;
		List<String> strangers = reports.stream()
			.filter((report) -> report.getDataSet() != 0 && report.getDataSet() != this.step.dataSet()
					&& !this.step.identity().replaces().contains(report.getDataSet()))
			.filter((report) -> this.step.identity().isOnlyVoter()
					|| (mayEndOthers && report.getHasData() && report.getDataSet() > this.step.dataSet()))
			.map(ServerReport::getAddress)
			.toList();
		if (!strangers.isEmpty()) {
			if (!this.step.settings.ephemeral() && reports.stream()
				.anyMatch((report) -> report.getHasData() && report.getDataSet() > this.step.dataSet())) {
				// Reject the start permanently. DNS omits the other instances whenever
				// they restart, so a later check could miss them and let the older data
				// win.
				Wait conflict = Reason.NEWER_DATA_PROTECTED.with(strangers);
				this.step.progress = this.step.progress.refusedFor(conflict);
				return conflict;
			}
			return Reason.DATA_SETS_CONFLICT.with(strangers, advanceRollCall(survey, rollCall));
		}
		if (this.step.identity().isOnlyVoter() && rollCall.checkName() instanceof Wait problem) {
			return problem;
		}
		// The first node of a data set waits for slow instances without a timeout. A
		// slow instance may hold newer data, which it would discard as soon as this
		// older data set had a leader.
		boolean isFirst = this.step.identity().isOnlyVoter()
				|| (mayEndOthers && !this.step.settings.ephemeral() && reports.stream()
					.noneMatch((report) -> report.getDataSet() == this.step.dataSet() && report.getNodeRunning()));
		List<ServerAddress> slow = slow(survey, rollCall);
		if (isFirst && !slow.isEmpty()) {
			return Reason.INSTANCES_SLOW.with(slow);
		}
		this.step.actions.add(new Action.StartNode(null));
		this.step.actions.add(Plain.DECIDE_AGAIN);
		return Decision.proceed();
	}

	/**
	 * Returns the addresses in DNS that are not responding although a process may be
	 * running there, for example a paused or overloaded one. Addresses to which the last
	 * connection attempt failed are excluded.
	 */
	private static List<ServerAddress> slow(Survey survey, RollCall rollCall) {
		return rollCall.silent(0).stream().filter((address) -> !survey.absent().contains(address)).toList();
	}

	@Override
	public Decision withoutLeader(Round round) {
		return (this.step.contact.asksAllNanos() != null) ? advanceRollCall(round.survey(), rollCall(round))
				: Decision.proceed();
	}

	/**
	 * Advances the roll call, and bootstraps or recovers the cluster if the roll call
	 * allows it and has selected this instance. Returns what this instance is waiting
	 * for.
	 */
	private Decision advanceRollCall(Survey survey, RollCall rollCall) {
		if (rollCall.checkComplete(this.step.progress.announcement(), survey.rejected()) instanceof Wait gap) {
			RollCall.Attendance earlier = this.step.progress.attendance();
			this.step.progress = this.step.progress
				.withAttendance((earlier != null && rollCall.lacksOnlyLookUp()) ? earlier.announced(null) : null);
			return gap;
		}
		RollCall.Attendance present = rollCall.attend(this.step.progress.attendance());
		this.step.progress = this.step.progress.withAttendance(present);
		if (!rollCall.hasLasted(present)) {
			return Reason.ROLL_CALL_RUNNING.with();
		}
		if (!rollCall.showsAllLogs()) {
			return survey.waitingFor().then(Reason.COMPARING_LOGS::with);
		}
		ServerReport first = rollCall.withMostRecentLog();
		boolean acts = first.equals(survey.answers().own());
		Decision delay = mayCreateDataSet(rollCall, first, acts);
		if (!delay.proceeds() || !acts) {
			this.step.progress = this.step.progress.withAttendance(present.announced(null));
			return delay.then(() -> awaitSelected(first));
		}
		Long announced = present.announcedNanos();
		if (announced == null) {
			this.step.progress = this.step.progress.withAttendance(present.announced(this.step.now.nanos()));
			this.step.actions.add(Plain.ASK_OTHERS);
		}
		else if (InstanceStep.recent(survey, announced).size() == present.processes().size()) {
			if (rollCall.dataSets().isEmpty()) {
				this.step.actions.add(new Action.Bootstrap(this.step.identity()));
				List<ServerAddress> vanished = this.step.known.vanished(rollCall.answering());
				if (!vanished.isEmpty() && this.step.settings.ephemeral() && !this.step.run.restores()) {
					this.step.actions.add(new Action.ReportDataLoss(Reason.PREDECESSORS_VANISHED.with(vanished)));
				}
			}
			else {
				this.step.actions.add(new Action.Recover(rollCall.dataSets()));
			}
		}
		return Reason.CREATING_DATA_SET.with();
	}

	/**
	 * Explains the wait for the instance that the roll call has selected. An instance
	 * that DNS does not list can hold the most recent log, because the last voter
	 * promotes such an instance as a last resort. That instance cannot complete a roll
	 * call, and a recovery on any other instance would lose acknowledged writes, so an
	 * operator has to correct DNS.
	 */
	private Decision awaitSelected(ServerReport selected) {
		return (selected.getUnlisted() && RollCall.storedDataSet(selected) != 0)
				? Reason.SELECTED_INSTANCE_NOT_LISTED.with(selected.getAddress(), this.step.settings.name().host())
				: Reason.OTHER_INSTANCE_SELECTED.with(selected.getAddress());
	}

	/**
	 * Checks whether the instance with the most recent log may create a new data set,
	 * given that the roll call is complete.
	 */
	private Decision mayCreateDataSet(RollCall rollCall, ServerReport first, boolean isThis) {
		if (rollCall.canBeElected(first,
				isThis ? this.step.voters() : Voters.of(VoterStep.peers(first.getVotersList())))) {
			return Reason.ELECTION_RUNNING.with();
		}
		if (first.getLeaving() && RollCall.storedDataSet(first) == 0) {
			return Reason.ALL_SHUTTING_DOWN.with();
		}
		List<String> young = rollCall.inBootstrapDelay();
		if (!young.isEmpty()) {
			return Reason.BOOTSTRAP_DELAY.with(this.step.settings.bootstrapDelay().toSeconds(), young);
		}
		if (rollCall.dataSets().isEmpty()) {
			return Decision.proceed();
		}
		if (rollCall.hasPersistentStorage()) {
			List<ServerAddress> missing = this.step.addresses(rollCall.missing(this.step.lastVoters()))
				.stream()
				.filter(PeerIds::isKnown)
				.toList();
			return Reason.VOTERS_MISSING.with(missing, first.getAddress());
		}
		// Measure up to the last DNS lookup instead of the current time, because the
		// result of that lookup may be several seconds old.
		return (this.step.known.lookedUpNanos() - this.step.contact.votersChangedNanos() >= RollCall.AFTER_CHANGE_NANOS)
				? Decision.proceed() : Reason.VOTERS_CHANGED_RECENTLY.with(first.getAddress(),
						TimeUnit.NANOSECONDS.toSeconds(RollCall.AFTER_CHANGE_NANOS));
	}

	@Override
	public Decision withLeader(Round round) {
		if (!this.step.leading()) {
			return Decision.proceed();
		}
		RollCall rollCall = rollCall(round);
		List<ServerAddress> silent = rollCall.silent(KnownInstances.MEMORY_NANOS);
		return Decision.all(List.of((this.step.known.named() != null) ? rollCall.checkName() : Decision.proceed(),
				silent.isEmpty() ? Decision.proceed()
						: Reason.LEADER_GETS_NO_RESPONSE.with(silent, this.step.settings.name().host())));
	}

	@Override
	public boolean holdsElections(Round round) {
		return !outlivesRecoveries(round) && DataSets.isReplaced(this.step.dataSet(), round.all());
	}

	@Override
	public boolean mayStopWithoutHandover(Round round) {
		RollCall rollCall = rollCall(round);
		boolean networkGone = watchForDataLoss(round.survey(), round.all(), rollCall, round.led());
		return this.step.lifecycle.application() == Application.LEAVING
				&& (networkGone || hasNoSuccessor(round.survey(), round.all(), rollCall, round.led()));
	}

	/**
	 * Reports a shutdown that endangers the data. Returns whether this instance should
	 * exit because it has lost its network.
	 */
	private boolean watchForDataLoss(Survey survey, Collection<ServerReport> reports, RollCall rollCall, boolean led) {
		if (!this.step.settings.ephemeral() || !survey.answers().own().getHasData()) {
			return false;
		}
		List<ServerAddress> otherVoters = this.step.before.otherVoters();
		boolean refused = !led && reports.size() == 1 && survey.closed().containsAll(otherVoters)
				&& !Collections.disjoint(otherVoters, rollCall.silent(0));
		this.step.risk = this.step.risk.refused(refused, this.step.contact.leaderNanos(), this.step.now.nanos());
		if (this.step.lifecycle.application() != Application.LEAVING) {
			return false;
		}
		if (this.step.risk.isNetworkGone(this.step.now.nanos())) {
			this.step.actions.add(new Action.ReportDataLoss(Reason.NETWORK_GONE.with(otherVoters)));
			return true;
		}
		if (!this.step.risk.reported() && this.step.identity().isVoter() && this.step.before.newcomers().isEmpty()
				&& this.step.now.nanos() - this.step.lifecycle.leavingNanos() >= DataRisk.PATIENCE.toNanos()
				&& reports.stream().noneMatch((report) -> report.getHasData() && !report.getLeaving())) {
			this.step.risk = this.step.risk.withReport();
			this.step.actions.add(new Action.ReportDataLoss(Reason.NO_SUCCESSOR.with(DataRisk.PATIENCE.toSeconds())));
		}
		return false;
	}

	/**
	 * Returns whether it is clear that no other instance can take over.
	 */
	private boolean hasNoSuccessor(Survey survey, Collection<ServerReport> reports, RollCall rollCall, boolean led) {
		// With ephemeral storage, keep running even if no other instance is visible. A
		// replacement that is still starting will need the data.
		if (this.step.settings.ephemeral() && (led || this.step.identity().isVoter())) {
			return false;
		}
		// A voter needs a DNS lookup from after the start of its shutdown, and then a
		// response from every address. An instance that is paused or has only just
		// started may be the only one that keeps running.
		if (this.step.identity().isVoter()
				&& this.step.known.lookedUpNanos() - this.step.lifecycle.leavingNanos() < 0) {
			return false;
		}
		List<ServerAddress> awaited = this.step.identity().isVoter() ? rollCall.silent(0) : slow(survey, rollCall);
		return this.step.hasAskedAll(survey) && awaited.isEmpty()
				&& reports.stream()
					.allMatch((report) -> report.getLeaving()
							|| (report.getHasData() && report.getDataSet() != this.step.dataSet()));
	}

	@Override
	public Predicate<ServerReport> listed(Round round) {
		return rollCall(round)::isListed;
	}

	@Override
	public List<ServerAddress> unresponsive(Round round) {
		return rollCall(round).silent(0);
	}

	@Override
	public long lookUpNanos(boolean stable) {
		// An instance that follows a leader queries DNS rarely, to notice when it is no
		// longer listed and to have a recent result if it becomes the leader.
		return (this.step.contact.asksAllNanos() == null) ? RollCall.LOOK_UP_VALID_NANOS
				: TimeUnit.SECONDS.toNanos(stable ? 2 : 1);
	}

	@Override
	public boolean mayRaiseFormatLevel(ServerReports.Answers answers, Map<ServerAddress, ServerReport> reports) {
		RollCall rollCall = rollCall(answers, reports);
		return rollCall.checkName().proceeds() && rollCall.silent(0).isEmpty();
	}

	@Override
	public Decision mayRecover(VoterStep.RecoveryRequest request) {
		Map<ServerAddress, ServerReport> recent = new TreeMap<>(request.reports());
		request.down().get().forEach(recent::remove);
		recent.put(this.step.run.address(), request.answers().own());
		return rollCall(request.answers(), recent).mayRecoverManually(this.step.voters(), request.lost())
			.then(() -> this.step.needsLookUp(request.calledNanos()) ? Reason.LOOK_UP_TIMED_OUT.with()
					: Decision.proceed());
	}

	private RollCall rollCall(Round round) {
		return rollCall(round.survey().answers(), round.reports());
	}

	private RollCall rollCall(ServerReports.Answers answers, Map<ServerAddress, ServerReport> reports) {
		return new RollCall(this.step.settings, this.step.known, answers, reports, this.step.now.nanos());
	}

}
