package io.submarine.cluster.internal.server.voters;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.voters.Action.Plain;
import io.submarine.cluster.internal.server.voters.Bootstrapping.Start;
import io.submarine.cluster.internal.server.voters.VoterState.Attempt;
import io.submarine.cluster.internal.server.voters.VoterState.Role;
import io.submarine.cluster.internal.support.concurrent.Moment;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;

/**
 * One step of the membership logic of a server. A step starts as a working copy of a
 * {@link VoterState}, and receives one observation through the method of that name. It
 * has no side effects, and only yields the next {@link #state} and the {@link #actions}
 * to execute.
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

	// VoterState documents the remaining fields.

	private IdentityFile identity;

	private Role role;

	private Voters voters;

	private List<ServerAddress> others;

	private boolean leading;

	private List<PeerId> confirmed;

	private List<PeerId> proposed;

	private @Nullable Attempt attempt;

	private long changedNanos;

	private boolean knowsData;

	private boolean askedByVoter;

	private long quorumNanos;

	private boolean mayElectEarly;

	VoterStep(VoterState state, Moment now) {
		this.before = state;
		this.run = state.run();
		this.now = now;
		this.identity = state.identity();
		this.role = state.role();
		this.voters = state.voters();
		this.others = state.others();
		this.leading = state.leading();
		this.confirmed = state.confirmed();
		this.proposed = state.proposed();
		this.attempt = state.attempt();
		this.changedNanos = state.changedNanos();
		this.knowsData = state.knowsData();
		this.askedByVoter = state.askedByVoter();
		this.quorumNanos = state.quorumNanos();
		this.mayElectEarly = state.mayElectEarly();
	}

	VoterState state() {
		return new VoterState(this.run, this.identity, this.role, this.voters, this.others, this.leading,
				this.confirmed, this.proposed, this.attempt, this.changedNanos, this.knowsData, this.askedByVoter,
				this.quorumNanos, this.mayElectEarly);
	}

	/** Returns the actions to execute, in list order. */
	List<Action> actions() {
		return this.actions;
	}

	/** Observes whether the local Raft node is currently the leader. */
	void leadership(boolean leader) {
		if (this.leading != leader) {
			this.leading = leader;
			this.confirmed = List.of();
			this.attempt = null;
			changed();
		}
	}

	/** Observes the voters of the latest configuration in the local Raft log. */
	void logged(Voters logged) {
		if (!logged.equals(this.voters)) {
			this.voters = logged;
			this.identity = this.identity.withVoters(logged.all());
			this.actions.add(new Action.SetVoters(this.identity.voters()));
			if (this.identity.isVoter() && !this.run.hasFreePort()) {
				voteWith(logged.all());
			}
		}
	}

	/** Observes that the data set of an {@link Action.Bootstrap} is on disk. */
	void bootstrapped(IdentityFile first) {
		this.identity = first;
		this.voters = Voters.of(first.voters());
		this.role = Role.VOTER;
		this.actions.add(new Action.SetVoters(first.voters()));
		this.actions.add(new Action.StartNode(this.run.restores() ? null : first.peer()));
	}

	/**
	 * Adopts the identity with which this server has joined a cluster. This happens only
	 * after the Raft node has started, because the leader starts sending log entries as
	 * soon as this server reports the new identity.
	 */
	void joined(IdentityFile joining) {
		this.identity = joining;
		changed();
		this.actions.add(Plain.DECIDE_AGAIN);
	}

	/** Observes that an {@link Action.RememberData} has completed. */
	void dataRemembered(boolean known) {
		this.knowsData = known;
	}

	/**
	 * Observes that the driver is about to submit a membership change to the Raft node.
	 * The decision that requests the change must not record it as in progress. An earlier
	 * action of that decision may fail, and the leader would then wait forever for a
	 * change that was never submitted.
	 */
	void changeBegins(Action.ChangeVoters change) {
		this.proposed = change.after();
	}

	/**
	 * Observes the end of a membership change.
	 * @param failure why the change failed, or {@code null} if it succeeded
	 */
	void changeEnded(Action.ChangeVoters change, @Nullable String failure) {
		this.proposed = List.of();
		if (failure != null) {
			this.attempt = new Attempt(change.since(), failure);
			return;
		}
		this.confirmed = change.after();
		this.attempt = null;
		if (!change.before().equals(change.after())) {
			this.changedNanos = this.now.nanos();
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
		this.changedNanos = this.now.nanos();
		this.actions.add(Plain.ASK_OTHERS);
	}

	/**
	 * Starts the Raft node, unless the reports of other servers must be checked first.
	 */
	void start(StorageAccess.Data data) {
		this.actions.add(new Action.SetVoters(this.identity.voters()));
		connectToNamed(List.of());
		boolean alone = this.others.isEmpty();
		this.actions.add(new Action.HoldElections(!alone));
		if (data.replaced()) {
			becomeClient(REPLACED, null);
		}
		else if (data.stored()) {
			ignoreBackup("this server already has data");
			// If this server is the only voter, it would become the leader immediately,
			// possibly alongside another cluster. In that case resume() starts the node
			// later, after checking the other listed servers.
			if (alone || !this.identity.isOnlyVoter()) {
				this.actions.add(new Action.StartNode(null));
			}
		}
		else if (alone) {
			this.actions.add((this.knowsData && !this.run.restores()) ? Plain.REFUSE_EMPTY_START
					: new Action.Bootstrap(this.identity));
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
	void asked(ServerReport caller) {
		if (dataSet() == 0 && caller.getBootstrapped() && caller.getHasVote()
				&& caller.getListedList().equals(texts(this.run.listed()))) {
			this.askedByVoter = true;
		}
	}

	/** Makes a decision, which is one pass through all rules. */
	void decide(Survey survey) {
		boolean informed = this.leading
				? survey.answers()
					.areComplete(this.before.otherVoters(), survey.down(), this.changedNanos, this.now.nanos())
				: survey.answers().areComplete(this.others, survey.down(), this.run.createdNanos(), this.now.nanos());
		Map<ServerAddress, ServerReport> reports = survey.answers().since(this.run.createdNanos());
		connectToNamed(reports.values());
		ServerReport leader = leader(reports.values());
		Voters known = (leader != null && !this.leading) ? Voters.of(peers(leader.getConfirmedVotersList()))
				: this.voters;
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
		else if (this.leading) {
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
					|| (leader != null && this.role == Role.CLIENT)));
			electAfterRestart(survey, reports);
		}
		this.actions.add(new Action.Show(
				Overviews.of(known.all(), this.leading ? rules.listed() : this.run.listed(), reports), waitingFor));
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
		all.remove(this.identity.server());
		if (!List.copyOf(all).equals(this.others)) {
			this.others = List.copyOf(all);
			this.actions.add(new Action.Connect(this.others));
		}
	}

	/**
	 * Persists the fact that the cluster has data for as long as this server has none
	 * itself. The flag survives restarts and prevents the bootstrap of an empty cluster.
	 * It is cleared when this server has received the data.
	 */
	private void rememberData(boolean hasData, Collection<ServerReport> reports) {
		boolean knows = !hasData && (this.knowsData || this.askedByVoter
				|| reports.stream().anyMatch((report) -> report.getBootstrapped() && report.getDataSet() == dataSet()));
		if (knows != this.knowsData) {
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
				this.actions.add(new Action.Join(this.identity.joining(join.dataSet(), join.replaces())));
				// The server adopts its role in the next decision, when its Raft node is
				// running.
				return NO_VOTE;
			}
			return Decision.PROCEED;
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
			this.actions.add(new Action.Bootstrap(this.identity));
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
			return Decision.PROCEED;
		}
		List<ServerAddress> silent = this.others.stream()
			.filter((other) -> !reports.containsKey(other) && !survey.absent().contains(other))
			.toList();
		Decision reason = rules.checkForeignData()
			.then(() -> silent.isEmpty() ? Decision.PROCEED : Reason.ONLY_VOTER_CHECKS_SERVERS.with(silent));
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
		ServerAddress self = this.identity.server();
		if (leader != null && leader.getConfirmedVotersList().contains(this.identity.peer().toString())) {
			boolean logged = this.identity.voters().contains(this.identity.peer());
			becomeVoter();
			voteWith(logged ? this.identity.voters() : peers(leader.getConfirmedVotersList()));
			return Decision.PROCEED;
		}
		if (leader == null && this.role == Role.VOTER) {
			return (survey.status().leader() == null) ? rules.withoutLeader() : Decision.PROCEED;
		}
		boolean unwanted = leader != null && !(this.run.listed().contains(self) && rules.mayList(self));
		if (unwanted && this.identity.isVoter()) {
			this.identity = this.identity.withRemoved(true);
		}
		if (!this.run.listed().contains(self)) {
			becomeClient(Reason.REMOVED.with(), leader);
			return Decision.PROCEED;
		}
		String ofLeader = (leader != null) ? leader.getOverview().getWaitingFor() : "";
		Decision reason = ((leader != null) ? rules.mayAdd(self) : rules.withoutLeader()).then(() -> ofLeader.isEmpty()
				? NO_VOTE : Decision.all(List.of(NO_VOTE, Reason.LEADER_REPORTS.with(ofLeader))));
		// A server that acts as a client keeps that role until it can serve requests as
		// a voter. Switching to JOINING in between would make a ready application report
		// that it is not ready.
		if (this.role == Role.CLIENT || unwanted) {
			becomeClient(reason, leader);
		}
		else {
			this.role = Role.JOINING;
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
		if (this.quorumNanos == 0 && rules.hasQuorum()) {
			this.quorumNanos = this.now.nanos();
		}
		int answered = reports.size() - 1;
		return this.quorumNanos == 0 || survey.connected() > answered
				|| this.now.nanos() - this.quorumNanos < this.run.electionTimeout().toNanos() / 2;
	}

	/**
	 * Starts an election early after a restart of all servers. No leader can exist in
	 * that case, so there is no need to wait for the election timeout. Only the server
	 * with the most up-to-date log starts the early election, which avoids a split vote.
	 */
	private void electAfterRestart(Survey survey, Map<ServerAddress, ServerReport> reports) {
		if (survey.status().leader() != null) {
			this.mayElectEarly = false;
		}
		// A server reports its last log index only if its Raft node is running and knows
		// no leader.
		if (this.mayElectEarly && this.role == Role.VOTER && reports.keySet().containsAll(this.others)
				&& reports.values().stream().allMatch((report) -> report.getLastLogIndex() > 0)
				&& Recovery.withMostRecentLog(reports.values()).equals(survey.answers().own())) {
			this.mayElectEarly = false;
			this.actions.add(Plain.ELECT_NOW);
		}
	}

	private void lead(Survey survey, boolean informed) {
		if (mayChangeVoters()) {
			// Use only reports that were requested after the last change. An older
			// report may carry the server ID of a disk that has since been replaced.
			VoterRules rules = this.before.rules(this.voters, survey.store(),
					survey.answers().since(this.changedNanos));
			changeTo(informed ? rules.next(this.identity.peer(), survey.random()) : null);
		}
	}

	private void becomeClient(Decision reason, @Nullable ServerReport leader) {
		this.role = Role.CLIENT;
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
	 * Applies the voter role to this server, which is the leader, and returns whether it
	 * may start a membership change. It may do so only if no change is in progress and
	 * the current voters have been confirmed.
	 */
	private boolean mayChangeVoters() {
		becomeVoter();
		this.actions.add(new Action.HoldElections(false));
		this.actions.add(Plain.VOTE_WITH_LOGGED);
		List<PeerId> present = this.voters.current();
		if (!this.proposed.isEmpty() || !this.voters.previous().isEmpty()) {
			return false;
		}
		if (!Set.copyOf(this.confirmed).equals(Set.copyOf(present))) {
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
			this.attempt = null;
		}
		else if (next.contains(this.identity.peer())) {
			change(this.voters.current(), next);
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
		if (waitingFor.proceeds() || this.attempt == null) {
			return waitingFor;
		}
		String failure = this.attempt.failure();
		return (failure != null) ? Reason.CHANGE_FAILED.with(waitingFor, this.attempt.since(), failure)
				: Reason.CHANGE_IN_PROGRESS.with(waitingFor, this.attempt.since());
	}

	private void change(List<PeerId> from, List<PeerId> to) {
		if (this.attempt == null) {
			this.attempt = new Attempt(Instant.ofEpochMilli(this.now.wallMillis()).truncatedTo(ChronoUnit.SECONDS),
					null);
		}
		this.actions.add(new Action.ChangeVoters(from, to, this.attempt.since()));
	}

	private void becomeVoter() {
		this.role = Role.VOTER;
		this.identity = this.identity.withRemoved(false);
	}

	private void voteWith(List<PeerId> peers) {
		this.actions.add(new Action.VoteWith(PeerIds.addresses(peers)));
	}

	private long dataSet() {
		return this.identity.dataSet();
	}

	static List<String> texts(List<?> servers) {
		return servers.stream().map(Object::toString).toList();
	}

	static List<PeerId> peers(Collection<String> texts) {
		return texts.stream().map(PeerId::parsePeer).toList();
	}

}
