package io.submarine.cluster.internal.server.voters;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.voters.Action.Plain;
import io.submarine.cluster.internal.server.voters.Bootstrapping.Start;
import io.submarine.cluster.internal.server.voters.Observation.Survey;
import io.submarine.cluster.internal.server.voters.VoterState.Attempt;
import io.submarine.cluster.internal.server.voters.VoterState.Role;
import io.submarine.cluster.internal.support.concurrent.Moment;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;

/**
 * The membership logic of a server, written as a pure function. {@link #step} takes a
 * state and an observation, and returns the next state and the actions to execute. An
 * object of this class is the mutable working copy of the state during one such call.
 * <p>
 * A step applies {@link Bootstrapping} while the server has no data, {@link VoterRules}
 * to change the voters, and {@link Recovery} to detect that a recovery has replaced the
 * local data.
 * <p>
 * A server that has been removed keeps its files and its running Raft node, and only
 * rejects client requests. Raft remains safe when a removed node keeps running, so no
 * harm is done if a server wrongly concludes from an outdated report that it has been
 * removed.
 */
final class VoterStep {

	static final Decision REPLACED = Reason.DATA_REPLACED.with();

	private static final Decision NO_VOTE = Reason.NOT_A_VOTER_YET.with();

	private final VoterState before;

	private final VoterDriver.Run run;

	private final Moment now;

	private final List<Action> actions = new ArrayList<>();

	private VoterState.Membership membership;

	private VoterState.Leadership leadership;

	private StartupState startup;

	private VoterStep(VoterState state, Moment now) {
		this.before = state;
		this.run = state.run();
		this.now = now;
		this.membership = state.membership();
		this.leadership = state.leadership();
		this.startup = state.startup();
	}

	static Result step(VoterState state, Observation observation, Moment now) {
		VoterStep step = new VoterStep(state, now);
		step.observe(observation);
		return new Result(new VoterState(step.run, step.membership, step.leadership, step.startup), step.actions);
	}

	private void observe(Observation observation) {
		if (observation instanceof Survey survey) {
			decide(survey);
		}
		else if (observation instanceof Observation.Started started) {
			start(started.data());
		}
		else if (observation instanceof Observation.Leadership leadership) {
			leadership(leadership.leading());
		}
		else if (observation instanceof Observation.Logged logged) {
			logged(logged.voters());
		}
		else if (observation instanceof Observation.Asked asked) {
			asked(asked.caller());
		}
		else if (observation instanceof Observation.Bootstrapped bootstrapped) {
			bootstrapped(bootstrapped.identity());
		}
		else if (observation instanceof Observation.Joined joined) {
			joined(joined.identity());
		}
		else if (observation instanceof Observation.DataRemembered remembered) {
			this.startup = this.startup.withKnowsData(remembered.known());
		}
		else if (observation instanceof Observation.ChangeBegins begins) {
			this.leadership = this.leadership.changeBegun(begins.change().after());
		}
		else if (observation instanceof Observation.ChangeEnded ended) {
			changeEnded(ended.change(), ended.failure());
		}
	}

	private void leadership(boolean leader) {
		if (leading() != leader) {
			this.leadership = this.leadership.withLeading(leader);
			changed();
		}
	}

	private void logged(Voters logged) {
		if (!logged.equals(voters())) {
			this.membership = this.membership.withVoters(logged);
			this.membership = this.membership.withIdentity(identity().withVoters(logged.all()));
			this.actions.add(new Action.SetVoters(identity().voters()));
			if (identity().isVoter() && !this.run.hasFreePort()) {
				voteWith(logged.all());
			}
		}
	}

	private void bootstrapped(IdentityFile first) {
		this.membership = this.membership.withIdentity(first);
		this.membership = this.membership.withVoters(Voters.of(first.voters()));
		this.membership = this.membership.withRole(Role.VOTER);
		this.actions.add(new Action.SetVoters(first.voters()));
		this.actions.add(new Action.StartNode(this.run.restores() ? null : first.peer()));
	}

	/**
	 * Adopts the identity with which this server has joined a cluster. This happens only
	 * after the Raft node has started, because the leader starts sending log entries as
	 * soon as this server reports the new identity.
	 */
	private void joined(IdentityFile joining) {
		this.membership = this.membership.withIdentity(joining);
		changed();
		this.actions.add(Plain.DECIDE_AGAIN);
	}

	private void changeEnded(Action.ChangeVoters change, @Nullable String failure) {
		if (failure != null) {
			this.leadership = this.leadership.changeEnded(this.leadership.confirmed(),
					new Attempt(change.since(), failure));
			return;
		}
		this.leadership = this.leadership.changeEnded(change.after(), null);
		if (!change.before().equals(change.after())) {
			this.leadership = this.leadership.changedAt(this.now.nanos());
			this.actions.add(new Action.Announce(change.after()));
		}
		this.actions.add(Plain.DECIDE_AGAIN);
	}

	/**
	 * Records a local change and notifies the other servers immediately. A startup or a
	 * membership change consists of many steps, and it would be slow if each step had to
	 * wait for the next polling round.
	 */
	private void changed() {
		this.leadership = this.leadership.changedAt(this.now.nanos());
		this.actions.add(Plain.ASK_OTHERS);
	}

	/**
	 * Starts the Raft node, unless the reports of other servers must be checked first.
	 */
	private void start(StorageAccess.Data data) {
		this.actions.add(new Action.SetVoters(identity().voters()));
		connectToNamed(List.of());
		boolean alone = others().isEmpty();
		this.actions.add(new Action.HoldElections(!alone));
		if (data.replaced()) {
			becomeClient(REPLACED, null);
		}
		else if (data.stored()) {
			ignoreBackup("this server already has data");
			// If this server is the only voter, it would become the leader immediately,
			// possibly alongside another cluster. In that case resume() starts the node
			// later, after checking the other listed servers.
			if (alone || !identity().isOnlyVoter()) {
				this.actions.add(new Action.StartNode(null));
			}
		}
		else if (alone) {
			this.actions.add((this.startup.knowsData() && !this.run.restores()) ? Plain.REFUSE_EMPTY_START
					: new Action.Bootstrap(identity()));
		}
		else if (this.run.restores()) {
			// Validate the backup now, so that a corrupt file fails the startup instead
			// of the bootstrap, which may happen much later.
			this.actions.add(Plain.CHECK_BACKUP);
		}
	}

	/**
	 * Records that the cluster has data if the caller is a voter of a bootstrapped
	 * cluster with the same server list. The listed host names may all resolve to new,
	 * empty servers while the old servers are still running. A request from an old server
	 * is then the only evidence that data exists, and it prevents the bootstrap of an
	 * empty cluster.
	 */
	private void asked(ServerReport caller) {
		if (dataSet() == 0 && caller.getBootstrapped() && caller.getHasVote()
				&& caller.getListedList().equals(texts(this.run.listed()))) {
			this.startup = this.startup.withAskedByVoter();
		}
	}

	private void decide(Survey survey) {
		boolean informed = leading() ? survey.answers()
			.areComplete(this.before.otherVoters(), survey.down(), this.leadership.changedNanos(), this.now.nanos())
				: survey.answers().areComplete(others(), survey.down(), this.run.createdNanos(), this.now.nanos());
		Map<ServerAddress, ServerReport> reports = survey.answers().since(this.run.createdNanos());
		connectToNamed(reports.values());
		ServerReport leader = leader(reports.values());
		Voters known = (leader != null && !leading()) ? Voters.of(peers(leader.getConfirmedVotersList())) : voters();
		VoterRules rules = this.before.rules(known, survey.store(), reports);
		boolean hasData = this.before.hasData(survey.data());
		rememberData(hasData, reports.values());
		Decision waitingFor;
		ServerReport recovered = hasData ? Recovery.replacing(dataSet(), reports.values()) : null;
		if (survey.data().replaced() || recovered != null) {
			if (recovered != null && survey.status().leader() != null) {
				this.actions
					.add(new Action.ReportDataLoss(Reason.RECOVERED_WHILE_RUNNING.with(recovered.getAddress())));
			}
			becomeClient(REPLACED, null);
			this.actions.add(Plain.RETIRE);
			waitingFor = REPLACED;
		}
		else if (leading()) {
			lead(survey, informed);
			waitingFor = withAttempt(rules.waitingFor());
		}
		else {
			waitingFor = hasData ? resume(survey, rules, reports)
					: begin(survey, Bootstrapping.start(survey.answers().own(), reports));
			if (waitingFor.proceeds()) {
				waitingFor = follow(survey, leader, rules);
			}
			this.actions.add(new Action.HoldElections((!informed && expectsAnswers(survey, rules, reports))
					|| (leader != null && role() == Role.CLIENT)));
			electAfterRestart(survey, reports);
		}
		this.actions.add(new Action.Show(
				Overviews.of(known.all(), leading() ? rules.listed() : this.run.listed(), reports), waitingFor));
		this.actions.add(Plain.STORE_IDENTITY);
	}

	/**
	 * Connects to the listed servers and the voters, and also to the servers and voters
	 * that those servers report. The reported servers are needed while a new server list
	 * is being rolled out. The leader may be the last server to receive the new list, and
	 * the list of a new server may not contain the leader.
	 */
	private void connectToNamed(Collection<ServerReport> reports) {
		Set<ServerAddress> near = new TreeSet<>(this.run.listed());
		near.addAll(this.before.otherVoters());
		// Most servers report the same addresses. Remove the duplicates first, so that
		// each address is parsed only once.
		Set<String> listed = new LinkedHashSet<>();
		Set<String> voting = new LinkedHashSet<>();
		for (ServerReport report : reports) {
			if (report.getHasVote() && report.getDataSet() == dataSet()
					&& near.contains(ServerAddress.parse(report.getAddress()))) {
				listed.addAll(report.getListedList());
				voting.addAll(report.getVotersList());
			}
		}
		Set<ServerAddress> all = new TreeSet<>(near);
		listed.forEach((other) -> all.add(ServerAddress.parse(other)));
		all.addAll(PeerIds.addresses(peers(voting)));
		connect(all);
	}

	/**
	 * Persists the fact that the cluster has data for as long as this server has none
	 * itself. The flag survives restarts and prevents the bootstrap of an empty cluster.
	 * It is cleared when this server has received the data.
	 */
	private void rememberData(boolean hasData, Collection<ServerReport> reports) {
		boolean knows = !hasData && (this.startup.knowsData() || this.startup.askedByVoter()
				|| reports.stream().anyMatch((report) -> report.getBootstrapped() && report.getDataSet() == dataSet()));
		if (knows != this.startup.knowsData()) {
			this.actions.add(new Action.RememberData(knows));
		}
	}

	/**
	 * Carries out the {@link Bootstrapping} decision for a server without data. Proceeds
	 * if it has already joined a cluster and its Raft node is running.
	 */
	private Decision begin(Survey survey, Start start) {
		if (start instanceof Start.Wait wait) {
			return wait.reason();
		}
		if (start instanceof Start.Join join && (dataSet() == 0 || dataSet() == join.dataSet())) {
			if (!survey.data().nodeStarted()) {
				ignoreBackup("this server receives its data from the other listed servers");
				this.actions.add(new Action.Join(identity().joining(join.dataSet(), join.replaces())));
				// The server adopts its role in the next decision, when its Raft node is
				// running.
				return NO_VOTE;
			}
			return Decision.proceed();
		}
		if (dataSet() != 0) {
			// This server had started to join a different data set. Restart with a new
			// server ID, because the servers of that cluster may know the current ID.
			this.actions.add(Plain.RESTART_AS_NEW);
			return Reason.RESTARTING_AS_NEW.with();
		}
		if (survey.unlistedCaller() != null) {
			return Reason.CALLER_NOT_LISTED.with(survey.unlistedCaller());
		}
		if (this.now.nanos() - this.run.createdNanos() > ServerReports.CALL_NANOS) {
			this.actions.add(new Action.Bootstrap(identity()));
		}
		return Reason.BOOTSTRAPPING.with();
	}

	/**
	 * Starts the Raft node of a server that was the only voter before its restart.
	 * Proceeds if the node is running or being started.
	 * <p>
	 * A single voter becomes the leader immediately, so the server first checks that no
	 * other listed server holds data of another cluster. It waits without a timeout for
	 * every server that may be running but has not responded.
	 */
	private Decision resume(Survey survey, VoterRules rules, Map<ServerAddress, ServerReport> reports) {
		if (survey.data().nodeStarted()) {
			return Decision.proceed();
		}
		List<ServerAddress> silent = others().stream()
			.filter((other) -> !reports.containsKey(other) && !survey.absent().contains(other))
			.toList();
		Decision reason = rules.checkForeignData()
			.then(() -> silent.isEmpty() ? Decision.proceed() : Reason.ONLY_VOTER_CHECKS_SERVERS.with(silent));
		if (reason.proceeds()) {
			this.actions.add(new Action.StartNode(null));
		}
		return reason;
	}

	/**
	 * Adopts the role (voter, joining or client) that the leader's report implies.
	 * Proceeds if there is nothing to wait for.
	 */
	private Decision follow(Survey survey, @Nullable ServerReport leader, VoterRules rules) {
		ServerAddress self = identity().server();
		if (leader != null && leader.getConfirmedVotersList().contains(identity().peer().toString())) {
			vote(isLoggedVoter() ? identity().voters() : peers(leader.getConfirmedVotersList()));
			return Decision.proceed();
		}
		if (leader == null && role() == Role.VOTER) {
			return (survey.status().leader() == null) ? rules.withoutLeader() : Decision.proceed();
		}
		boolean unwanted = leader != null && !(this.run.listed().contains(self) && rules.mayList(self));
		if (unwanted && identity().isVoter()) {
			this.membership = this.membership.withRemoved(true);
		}
		if (!this.run.listed().contains(self)) {
			becomeClient(Reason.REMOVED.with(), leader);
			return Decision.proceed();
		}
		String ofLeader = (leader != null) ? leader.getOverview().getWaitingFor() : "";
		Decision reason = ((leader != null) ? rules.mayAdd(self) : rules.withoutLeader()).then(() -> ofLeader.isEmpty()
				? NO_VOTE : Decision.all(List.of(NO_VOTE, Reason.LEADER_REPORTS.with(ofLeader))));
		// A server that acts as a client keeps that role until it can serve requests as
		// a voter. Switching to JOINING in between would make a ready application report
		// that it is not ready.
		if (role() == Role.CLIENT || unwanted) {
			becomeClient(reason, leader);
		}
		else {
			this.membership = this.membership.withRole(Role.JOINING);
		}
		return reason;
	}

	/**
	 * Returns whether this server should keep waiting for outstanding reports before it
	 * takes part in an election as a candidate. A server that has not responded yet may
	 * have recovered the cluster, in which case the local data is obsolete.
	 * <p>
	 * However, a server that is still not connected half an election timeout after a
	 * majority has responded is assumed to be powered off. Such a server must not delay
	 * the election.
	 */
	private boolean expectsAnswers(Survey survey, VoterRules rules, Map<ServerAddress, ServerReport> reports) {
		if (this.startup.quorumNanos() == 0 && rules.hasQuorum()) {
			this.startup = this.startup.withQuorumAt(this.now.nanos());
		}
		int answered = reports.size() - 1;
		return this.startup.quorumNanos() == 0 || survey.connected() > answered
				|| this.now.nanos() - this.startup.quorumNanos() < this.run.electionTimeout().toNanos() / 2;
	}

	/**
	 * Starts an election early after a restart of all servers. No leader can exist in
	 * that case, so there is no need to wait for the election timeout. Only the server
	 * with the most up-to-date log starts the early election, which avoids a split vote.
	 */
	private void electAfterRestart(Survey survey, Map<ServerAddress, ServerReport> reports) {
		if (survey.status().leader() != null) {
			this.startup = this.startup.withoutEarlyElection();
		}
		// A server reports its last log index only if its Raft node is running and knows
		// no leader.
		if (this.startup.mayElectEarly() && role() == Role.VOTER && reports.keySet().containsAll(others())
				&& reports.values().stream().allMatch((report) -> report.getLastLogIndex() > 0)
				&& Recovery.withMostRecentLog(reports.values()).equals(survey.answers().own())) {
			this.startup = this.startup.withoutEarlyElection();
			this.actions.add(Plain.ELECT_NOW);
		}
	}

	private void lead(Survey survey, boolean informed) {
		if (mayChangeVoters()) {
			// Use only reports that were requested after the last change. An older
			// report may carry the server ID of a disk that has since been replaced.
			VoterRules rules = this.before.rules(voters(), survey.store(),
					survey.answers().since(this.leadership.changedNanos()));
			changeTo(informed ? rules.next(identity().peer(), survey.random()) : null);
		}
	}

	private void becomeClient(Decision reason, @Nullable ServerReport leader) {
		this.membership = this.membership.withRole(Role.CLIENT);
		this.actions.add((leader != null)
				? new Action.BecomeClient(reason, ServerAddress.parse(leader.getAddress()), leader.getTerm(),
						PeerIds.addresses(peers(leader.getConfirmedVotersList())))
				: new Action.BecomeClient(reason, null, 0, this.run.listed()));
	}

	/**
	 * Returns the report of the leader of this data set, or {@code null} if none has
	 * reported. Only leaders that have confirmed their voters are considered. If there
	 * are several, the one with the highest term is returned.
	 */
	private @Nullable ServerReport leader(Collection<ServerReport> reports) {
		return reports.stream()
			.filter((report) -> report.getDataSet() == dataSet() && report.getConfirmedVotersCount() > 0)
			.max(Comparator.comparingLong(ServerReport::getTerm))
			.orElse(null);
	}

	private void ignoreBackup(String reason) {
		if (this.run.restores()) {
			this.actions.add(new Action.IgnoreBackup(reason));
		}
	}

	/**
	 * Sets the servers that this server stays connected to and polls for reports.
	 */
	private void connect(Set<ServerAddress> servers) {
		List<ServerAddress> sorted = servers.stream()
			.filter((server) -> !server.equals(identity().server()))
			.sorted()
			.toList();
		if (!sorted.equals(others())) {
			this.membership = this.membership.withOthers(sorted);
			this.actions.add(new Action.Connect(sorted));
		}
	}

	/**
	 * Applies the voter role to this server, which is the leader, and returns whether it
	 * may start a membership change. It may do so only if no change is in progress and
	 * the current voters have been confirmed.
	 */
	private boolean mayChangeVoters() {
		this.membership = this.membership.withRole(Role.VOTER);
		this.membership = this.membership.withRemoved(false);
		this.actions.add(new Action.HoldElections(false));
		this.actions.add(Plain.VOTE_WITH_LOGGED);
		List<PeerId> present = voters().current();
		if (!this.leadership.proposed().isEmpty() || !voters().previous().isEmpty()) {
			return false;
		}
		if (!Set.copyOf(this.leadership.confirmed()).equals(Set.copyOf(present))) {
			// Confirm the current voters by submitting a change that leaves them as they
			// are. JRaft accepts such a request only if no other membership change is in
			// progress.
			change(present, present);
			return false;
		}
		return true;
	}

	/**
	 * Starts a membership change. If the change would remove this server, leadership is
	 * transferred instead, and the next leader performs the removal.
	 * @param next the new voters, or {@code null} if no change is needed
	 */
	private void changeTo(@Nullable List<PeerId> next) {
		if (next == null) {
			this.leadership = this.leadership.withAttempt(null);
		}
		else if (next.contains(identity().peer())) {
			change(voters().current(), next);
		}
		else {
			// If the transfer fails, the next decision requests it again.
			this.actions.add(Plain.TRANSFER_LEADERSHIP);
		}
	}

	/**
	 * Appends the start time and the last failure of the current membership change, if
	 * there is one, to the leader's reason for waiting.
	 */
	private Decision withAttempt(Decision waitingFor) {
		Attempt attempt = this.leadership.attempt();
		if (waitingFor.proceeds() || attempt == null) {
			return waitingFor;
		}
		String failure = attempt.failure();
		return (failure != null) ? Reason.CHANGE_FAILED.with(waitingFor, attempt.since(), failure)
				: Reason.CHANGE_IN_PROGRESS.with(waitingFor, attempt.since());
	}

	private void change(List<PeerId> from, List<PeerId> to) {
		Attempt attempt = Objects.requireNonNullElseGet(this.leadership.attempt(),
				() -> new Attempt(Instant.ofEpochMilli(this.now.wallMillis()).truncatedTo(ChronoUnit.SECONDS), null));
		this.leadership = this.leadership.withAttempt(attempt);
		this.actions.add(new Action.ChangeVoters(from, to, attempt.since()));
	}

	private boolean isLoggedVoter() {
		return identity().voters().contains(identity().peer());
	}

	/**
	 * Adopts the voter role after the leader has confirmed that this server is a voter.
	 */
	private void vote(List<PeerId> peers) {
		this.membership = this.membership.withRole(Role.VOTER);
		this.membership = this.membership.withRemoved(false);
		voteWith(peers);
	}

	private void voteWith(List<PeerId> peers) {
		this.actions.add(new Action.VoteWith(PeerIds.addresses(peers)));
	}

	private long dataSet() {
		return identity().dataSet();
	}

	private IdentityFile identity() {
		return this.membership.identity();
	}

	private Role role() {
		return this.membership.role();
	}

	private Voters voters() {
		return this.membership.voters();
	}

	private List<ServerAddress> others() {
		return this.membership.others();
	}

	private boolean leading() {
		return this.leadership.leading();
	}

	static List<String> texts(List<?> servers) {
		return servers.stream().map(Object::toString).toList();
	}

	static List<PeerId> peers(Collection<String> texts) {
		return texts.stream().map(PeerId::parsePeer).toList();
	}

	/**
	 * The result of a step: the next state, and the actions to execute in list order.
	 */
	record Result(VoterState state, List<Action> actions) {
	}

}
