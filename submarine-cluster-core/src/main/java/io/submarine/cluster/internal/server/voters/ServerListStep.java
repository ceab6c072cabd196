package io.submarine.cluster.internal.server.voters;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Moment;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.voters.Action.Plain;
import io.submarine.cluster.internal.server.voters.Bootstrapping.Start;
import io.submarine.cluster.internal.server.voters.Observation.Survey;
import io.submarine.cluster.internal.server.voters.VoterState.Role;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;

/**
 * The step of a server with a fixed server list. It applies {@link Bootstrapping},
 * {@link VoterRules} and {@link Recovery}.
 */
final class ServerListStep extends VoterStep {

	static final String REPLACED = "the cluster was recovered without the data of this server. To make it a"
			+ " server again, stop it, move its data directory away, and start it";

	private static final String NO_VOTE = "this server has no vote, and waits until the leader of the other servers adds it";

	ServerListStep(VoterState state, Moment now) {
		super(state, now);
	}

	@Override
	@Nullable InstanceState instance() {
		return null;
	}

	@Override
	void start(VoterHost.Data data) {
		this.actions.add(new Action.SetVoters(this.identity.voters()));
		connectToNamed(List.of());
		boolean alone = this.others.isEmpty();
		this.actions.add(new Action.HoldElections(!alone));
		if (data.replaced()) {
			becomeClient(REPLACED, null);
		}
		else if (data.stored()) {
			ignoreBackup("this server has data");
			// An only voter would lead at once, perhaps beside another cluster.
			if (alone || !this.identity.isOnlyVoter()) {
				this.actions.add(new Action.StartNode(null));
			}
		}
		else if (alone) {
			this.actions.add((this.knowsData && !this.run.restores()) ? Plain.REFUSE_EMPTY_START
					: new Action.Bootstrap(this.identity));
		}
		else if (this.run.restores()) {
			// A damaged backup fails the start, and not the bootstrap much later.
			this.actions.add(Plain.CHECK_BACKUP);
		}
	}

	/** All listed names may lead to empty servers by now, while the old ones run. */
	@Override
	void asked(ServerReport caller) {
		this.askedByVoter |= dataSet() == 0 && caller.getBootstrapped() && caller.getHasVote()
				&& caller.getListedList().equals(texts(this.run.listed()));
	}

	@Override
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
		String waitingFor;
		if (survey.data().replaced() || (hasData && Recovery.replacing(dataSet(), reports.values()) != null)) {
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
			if (waitingFor == null) {
				waitingFor = follow(survey, leader, rules);
			}
			this.actions.add(new Action.HoldElections((!informed && expectsAnswers(survey, rules, reports))
					|| (leader != null && this.role == Role.CLIENT)));
			electAfterRestart(survey, reports);
		}
		this.actions.add(new Action.Show(
				Overviews.of(known.all(), this.leading ? rules.listed() : this.run.listed(), reports, waitingFor)));
		this.actions.add(Plain.STORE_IDENTITY);
	}

	/**
	 * Connects to the listed servers and the voters, and to those that they name: the
	 * leader may be the last to get a new list, and a new server may not list the leader.
	 */
	private void connectToNamed(Collection<ServerReport> reports) {
		Set<ServerAddress> near = new TreeSet<>(this.run.listed());
		near.addAll(this.before.otherVoters());
		// Most servers name the same ones, so each text is parsed only once.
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
	 * Keeps the knowledge of the cluster's data on disk until this server has the data.
	 */
	private void rememberData(boolean hasData, Collection<ServerReport> reports) {
		boolean knows = !hasData && (this.knowsData || this.askedByVoter
				|| reports.stream().anyMatch((report) -> report.getBootstrapped() && report.getDataSet() == dataSet()));
		if (knows != this.knowsData) {
			this.actions.add(new Action.RememberData(knows));
		}
	}

	/** Starts the node of a server without data, or returns what it waits for. */
	private @Nullable String begin(Survey survey, Start start) {
		if (start instanceof Start.Wait wait) {
			return wait.reason();
		}
		if (start instanceof Start.Join join && (dataSet() == 0 || dataSet() == join.dataSet())) {
			if (!survey.data().nodeStarted()) {
				ignoreBackup("it gets the data of other listed servers");
				this.actions.add(new Action.Join(this.identity.joining(join.dataSet(), join.replaces())));
				// It takes a role in the next decision, when its node runs.
				return NO_VOTE;
			}
			return null;
		}
		if (dataSet() != 0) {
			// Servers of the other cluster may know the id.
			this.actions.add(Plain.RESTART_AS_NEW);
			return "this server starts again";
		}
		if (survey.unlistedCaller() != null) {
			return "%s has data and counts this server among its own, but is not in the server list of this server: correct the server lists"
				.formatted(survey.unlistedCaller());
		}
		if (this.now.nanos() - this.run.createdNanos() > ServerReports.CALL_NANOS) {
			this.actions.add(new Action.Bootstrap(this.identity));
		}
		return "this server is bootstrapping the cluster";
	}

	/**
	 * Starts the node of an only voter, or returns what it waits for. It leads at once,
	 * so no time limit replaces the answer of a server that may have other data.
	 */
	private @Nullable String resume(Survey survey, VoterRules rules, Map<ServerAddress, ServerReport> reports) {
		if (survey.data().nodeStarted()) {
			return null;
		}
		List<ServerAddress> silent = this.others.stream()
			.filter((other) -> !reports.containsKey(other) && !survey.absent().contains(other))
			.toList();
		String reason = rules.strangers();
		if (reason == null && !silent.isEmpty()) {
			reason = "this server was the only voter, and begins when these listed servers have answered or are stopped: "
					+ VoterRules.names(silent);
		}
		if (reason == null) {
			this.actions.add(new Action.StartNode(null));
		}
		return reason;
	}

	/** Takes the role that the leader reports, and returns what this server waits for. */
	private @Nullable String follow(Survey survey, @Nullable ServerReport leader, VoterRules rules) {
		ServerAddress self = this.identity.server();
		if (leader != null && leader.getConfirmedVotersList().contains(this.identity.peer().toString())) {
			vote(isLoggedVoter() ? this.identity.voters() : peers(leader.getConfirmedVotersList()));
			return null;
		}
		if (leader == null && this.role == Role.VOTER) {
			return (survey.status().leader() == null) ? rules.withoutLeader() : null;
		}
		boolean unwanted = leader != null && !(this.run.listed().contains(self) && rules.mayList(self));
		if (unwanted && this.identity.isVoter()) {
			this.identity = this.identity.withRemoved(true);
		}
		if (!this.run.listed().contains(self)) {
			becomeClient("this server was removed from the cluster. Its process is a client now, and may be stopped",
					leader);
			return null;
		}
		String ofLeader = (leader != null) ? leader.getOverview().getWaitingFor() : "";
		String reason = Objects.requireNonNullElse((leader != null) ? rules.obstacle(self) : rules.withoutLeader(),
				NO_VOTE + (ofLeader.isEmpty() ? "" : ": " + ofLeader));
		// A client stays one until it serves, so that its process is ready all the time.
		if (this.role == Role.CLIENT || unwanted) {
			becomeClient(reason, leader);
		}
		else {
			this.role = Role.JOINING;
		}
		return reason;
	}

	/**
	 * A server that has not answered yet may have recovered the cluster. But one that is
	 * not even connected a while after the majority is switched off, and must not delay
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
	 * If all servers have been restarted, no leader's silence has to be awaited. Only the
	 * one with most of the log makes use of that, so that the vote does not split.
	 */
	private void electAfterRestart(Survey survey, Map<ServerAddress, ServerReport> reports) {
		this.mayElectEarly &= survey.status().leader() == null;
		// Only a running node without a leader reports its log.
		if (this.mayElectEarly && this.role == Role.VOTER && reports.keySet().containsAll(this.others)
				&& reports.values().stream().allMatch((report) -> report.getLastLogIndex() > 0)
				&& Recovery.withMostOfTheLog(reports.values()).equals(survey.answers().own())) {
			this.mayElectEarly = false;
			this.actions.add(Plain.ELECT_NOW);
		}
	}

	private void lead(Survey survey, boolean informed) {
		if (mayChangeVoters()) {
			// An older report may name a disk that has been replaced since.
			VoterRules rules = this.before.rules(this.voters, survey.store(),
					survey.answers().since(this.changedNanos));
			changeTo(informed ? rules.next(this.identity.peer(), survey.random()) : null, null);
		}
	}

	private void becomeClient(String reason, @Nullable ServerReport leader) {
		becomeClient(reason, leader,
				(leader != null) ? addresses(peers(leader.getConfirmedVotersList())) : this.run.listed());
	}

}
