package io.submarine.cluster.internal.server.voters;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.voters.Action.Plain;
import io.submarine.cluster.internal.server.voters.Bootstrapping.Start;
import io.submarine.cluster.internal.server.voters.Observation.Survey;
import io.submarine.cluster.internal.server.voters.VoterState.Role;
import io.submarine.cluster.internal.support.concurrent.Moment;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;

/**
 * The {@link VoterStep} for a server that is configured with a server list. It applies
 * {@link Bootstrapping} while the server has no data, {@link VoterRules} to change the
 * voters, and {@link Recovery} to detect that a recovery has replaced the local data.
 */
final class ServerListStep extends VoterStep<ServerListState> {

	static final Decision REPLACED = Reason.DATA_REPLACED.with();

	private static final Decision NO_VOTE = Reason.NOT_A_VOTER_YET.with();

	/**
	 * How long a server may wait for the same reason before it logs that reason. A normal
	 * startup or membership change completes within this time.
	 */
	private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(5);

	private ServerListState state;

	ServerListStep(VoterState<ServerListState> before, Moment now) {
		super(before, now);
		this.state = before.mode();
	}

	@Override
	ServerListState mode() {
		return this.state;
	}

	@Override
	void observe(Observation observation) {
		if (observation instanceof Observation.DataRemembered remembered) {
			this.state = this.state.withKnowsData(remembered.known());
		}
		else {
			super.observe(observation);
		}
	}

	@Override
	void start(StorageAccess.Data data) {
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
			this.actions.add((this.state.knowsData() && !this.run.restores()) ? Plain.REFUSE_EMPTY_START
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
	@Override
	void asked(ServerReport caller) {
		if (dataSet() == 0 && caller.getBootstrapped() && caller.getHasVote()
				&& caller.getListedList().equals(texts(this.run.listed()))) {
			this.state = this.state.withAskedByVoter();
		}
	}

	@Override
	void decide(Survey survey) {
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
		boolean knows = !hasData && (this.state.knowsData() || this.state.askedByVoter()
				|| reports.stream().anyMatch((report) -> report.getBootstrapped() && report.getDataSet() == dataSet()));
		if (knows != this.state.knowsData()) {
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
		if (this.state.quorumNanos() == 0 && rules.hasQuorum()) {
			this.state = this.state.withQuorumAt(this.now.nanos());
		}
		int answered = reports.size() - 1;
		return this.state.quorumNanos() == 0 || survey.connected() > answered
				|| this.now.nanos() - this.state.quorumNanos() < this.run.electionTimeout().toNanos() / 2;
	}

	/**
	 * Starts an election early after a restart of all servers. No leader can exist in
	 * that case, so there is no need to wait for the election timeout. Only the server
	 * with the most up-to-date log starts the early election, which avoids a split vote.
	 */
	private void electAfterRestart(Survey survey, Map<ServerAddress, ServerReport> reports) {
		if (survey.status().leader() != null) {
			this.state = this.state.withoutEarlyElection();
		}
		// A server reports its last log index only if its Raft node is running and knows
		// no leader.
		if (this.state.mayElectEarly() && role() == Role.VOTER && reports.keySet().containsAll(others())
				&& reports.values().stream().allMatch((report) -> report.getLastLogIndex() > 0)
				&& Recovery.withMostRecentLog(reports.values()).equals(survey.answers().own())) {
			this.state = this.state.withoutEarlyElection();
			this.actions.add(Plain.ELECT_NOW);
		}
	}

	private void lead(Survey survey, boolean informed) {
		if (mayChangeVoters()) {
			// Use only reports that were requested after the last change. An older
			// report may carry the server ID of a disk that has since been replaced.
			VoterRules rules = this.before.rules(voters(), survey.store(),
					survey.answers().since(this.leadership.changedNanos()));
			changeTo(informed ? rules.next(identity().peer(), survey.random()) : null, null);
		}
	}

	private void becomeClient(Decision reason, @Nullable ServerReport leader) {
		becomeClient(reason, leader,
				(leader != null) ? addresses(peers(leader.getConfirmedVotersList())) : this.run.listed());
	}

	@Override
	Polling polling(boolean stable, boolean serving) {
		boolean asks = !stable || serving || !this.before.hasVote() || !this.run.listed().contains(identity().server());
		// No round is skipped, because a new server bootstraps a cluster unless a leader
		// calls it in time.
		return new Polling(asks ? 0 : Polling.NEVER, false, false);
	}

	@Override
	boolean isStable(StatusAccess.Status status) {
		return this.before.isStable(status);
	}

	@Override
	boolean isAlone() {
		return others().isEmpty();
	}

	@Override
	boolean pollsOnConnect(ServerAddress other) {
		return false;
	}

	@Override
	boolean storesRequestOf(ServerReport caller) {
		return false;
	}

	@Override
	boolean hearsFromLeader() {
		return this.before.hasVote();
	}

	@Override
	boolean reportsAliases() {
		return true;
	}

	@Override
	long quietNanos() {
		return QUIET_NANOS;
	}

	@Override
	void describe(ServerReport.Builder report, StorageAccess.Data data, StorageAccess.Store store) {
		report.setKnowsData(this.state.knowsData() || this.state.askedByVoter());
	}

	@Override
	List<Integer> released() {
		return List.of();
	}

	@Override
	Decision mayRecover(Collection<ServerAddress> lost, Map<ServerAddress, ServerReport> recent,
			StorageAccess.Store store) {
		return Recovery.mayRecover(Objects.requireNonNull(recent.get(this.run.address())),
				this.before.rules(voters(), store, recent), recent.values(), lost);
	}

}
