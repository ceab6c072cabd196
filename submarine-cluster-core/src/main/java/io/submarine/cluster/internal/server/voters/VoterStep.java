package io.submarine.cluster.internal.server.voters;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Moment;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.voters.Action.Plain;
import io.submarine.cluster.internal.server.voters.Observation.Survey;
import io.submarine.cluster.internal.server.voters.VoterState.Attempt;
import io.submarine.cluster.internal.server.voters.VoterState.Role;
import org.jspecify.annotations.Nullable;

/**
 * One step of a server on the way to the right voters: a pure function. This class has
 * what all servers do: it follows the log and the leader, and carries a change through.
 * {@link ServerListStep} and {@link InstanceStep} decide who votes. An object is the
 * working copy of the state during one call of {@link #step}.
 * <p>
 * A server that was removed keeps its files and its Raft node, and only refuses calls.
 * Raft is safe with such a node, so a report that is out of date can do no harm.
 */
abstract sealed class VoterStep permits ServerListStep, InstanceStep {

	final VoterState before;

	final VoterDriver.Run run;

	final Moment now;

	final List<Action> actions = new ArrayList<>();

	IdentityFile identity;

	Role role;

	Voters voters;

	List<ServerAddress> others;

	boolean knowsData;

	boolean askedByVoter;

	boolean leading;

	List<PeerId> confirmed;

	List<PeerId> proposed;

	long proposedNanos;

	@Nullable Attempt attempt;

	long changedNanos;

	long quorumNanos;

	boolean mayElectEarly;

	VoterStep(VoterState state, Moment now) {
		this.before = state;
		this.run = state.run();
		this.now = now;
		this.identity = state.identity();
		this.role = state.role();
		this.voters = state.voters();
		this.others = state.others();
		this.knowsData = state.knowsData();
		this.askedByVoter = state.askedByVoter();
		this.leading = state.leading();
		this.confirmed = state.confirmed();
		this.proposed = state.proposed();
		this.proposedNanos = state.proposedNanos();
		this.attempt = state.attempt();
		this.changedNanos = state.changedNanos();
		this.quorumNanos = state.quorumNanos();
		this.mayElectEarly = state.mayElectEarly();
	}

	static Result step(VoterState state, Observation observation, Moment now) {
		InstanceState instance = state.instance();
		VoterStep step = (instance != null) ? new InstanceStep(state, instance, now) : new ServerListStep(state, now);
		step.observe(observation);
		return new Result(
				new VoterState(step.run, step.identity, step.role, step.voters, step.others, step.knowsData,
						step.askedByVoter, step.leading, step.confirmed, step.proposed, step.proposedNanos,
						step.attempt, step.changedNanos, step.quorumNanos, step.mayElectEarly, step.instance()),
				step.actions);
	}

	/** Starts the Raft node, unless that depends on what other servers report. */
	abstract void start(VoterHost.Data data);

	/** Another server asks for this server's report. */
	abstract void asked(ServerReport caller);

	abstract void decide(Survey survey);

	/** That part of the next state. */
	abstract @Nullable InstanceState instance();

	void observe(Observation observation) {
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
			this.knowsData = remembered.known();
		}
		else if (observation instanceof Observation.ChangeBegins begins) {
			this.proposed = begins.change().after();
			this.proposedNanos = this.now.nanos();
		}
		else if (observation instanceof Observation.ChangeEnded ended) {
			changeEnded(ended.change(), ended.failure());
		}
	}

	private void leadership(boolean leads) {
		if (this.leading != leads) {
			this.leading = leads;
			this.confirmed = List.of();
			this.attempt = null;
			changed();
		}
	}

	private void logged(Voters logged) {
		if (!logged.equals(this.voters)) {
			this.voters = logged;
			this.identity = this.identity.withVoters(logged.all());
			this.actions.add(new Action.SetVoters(this.identity.voters()));
			if (this.identity.isVoter() && !this.run.hasFreePort()) {
				voteWith(logged.all());
			}
		}
	}

	private void bootstrapped(IdentityFile first) {
		this.identity = first;
		this.voters = Voters.of(first.voters());
		this.role = Role.VOTER;
		this.actions.add(new Action.SetVoters(first.voters()));
		this.actions.add(new Action.StartNode((this.run.restores() || first.instance()) ? null : first.peer()));
	}

	/**
	 * The leader sends entries as soon as this identity is reported, so the node runs
	 * first.
	 */
	private void joined(IdentityFile joining) {
		this.identity = joining;
		changed();
		this.actions.add(Plain.DECIDE_AGAIN);
	}

	private void changeEnded(Action.ChangeVoters change, @Nullable String failure) {
		this.proposed = List.of();
		if (failure != null) {
			this.attempt = new Attempt(change.since(), "; the last attempt failed: " + failure);
			return;
		}
		this.attempt = null;
		this.confirmed = change.after();
		if (!change.before().equals(change.after())) {
			this.changedNanos = this.now.nanos();
			this.actions.add(new Action.Announce(change.after()));
		}
		this.actions.add(Plain.DECIDE_AGAIN);
	}

	/**
	 * Tells the others at once: a start or a change has many steps, which must not each
	 * wait for a round.
	 */
	private void changed() {
		this.changedNanos = this.now.nanos();
		this.actions.add(Plain.ASK_OTHERS);
	}

	/** The newest leader of this data set that knows its voters. */
	@Nullable ServerReport leader(Collection<ServerReport> reports) {
		return reports.stream()
			.filter((report) -> report.getDataSet() == dataSet() && report.getConfirmedVotersCount() > 0)
			.max(Comparator.comparingLong(ServerReport::getTerm))
			.orElse(null);
	}

	void ignoreBackup(String reason) {
		if (this.run.restores()) {
			this.actions.add(new Action.IgnoreBackup(reason));
		}
	}

	/** Keeps connections to these servers, which are those that it asks. */
	void connect(Set<ServerAddress> servers) {
		List<ServerAddress> sorted = servers.stream()
			.filter((server) -> !server.equals(this.identity.server()))
			.sorted()
			.toList();
		if (!sorted.equals(this.others)) {
			this.others = sorted;
			this.actions.add(new Action.Connect(sorted));
		}
	}

	/** Acts as the leader, and returns whether no change of the voters is in flight. */
	boolean mayChangeVoters() {
		this.role = Role.VOTER;
		this.identity = this.identity.withRemoved(false);
		this.actions.add(new Action.HoldElections(false));
		this.actions.add(Plain.VOTE_WITH_LOGGED);
		List<PeerId> present = this.voters.current();
		if (!this.proposed.isEmpty() || !this.voters.previous().isEmpty()) {
			return false;
		}
		if (!Set.copyOf(this.confirmed).equals(Set.copyOf(present))) {
			// JRaft confirms the present voters only if no change is in flight.
			change(present, present);
			return false;
		}
		return true;
	}

	/**
	 * Changes the voters, or hands leadership over if this server is to be removed.
	 * @param next {@code null} if nothing is to be changed
	 * @param successor {@code null} for the voter that has most of the log
	 */
	void changeTo(@Nullable List<PeerId> next, @Nullable ServerAddress successor) {
		if (next == null) {
			this.attempt = null;
		}
		else if (next.contains(this.identity.peer())) {
			change(this.voters.current(), next);
		}
		else {
			// If this fails, the next round tries again.
			this.actions.add(new Action.TransferLeadership(successor));
		}
	}

	/** Adds to what the leader waits for since when it has tried. */
	@Nullable String withAttempt(@Nullable String waitingFor) {
		return (waitingFor == null || this.attempt == null) ? waitingFor
				: waitingFor + " (since %s%s)".formatted(this.attempt.since(), this.attempt.failure());
	}

	private void change(List<PeerId> from, List<PeerId> to) {
		if (this.attempt == null) {
			this.attempt = new Attempt(Instant.ofEpochMilli(this.now.wallMillis()).truncatedTo(ChronoUnit.SECONDS), "");
		}
		this.actions.add(new Action.ChangeVoters(from, to, this.attempt.since()));
	}

	boolean isLoggedVoter() {
		return this.identity.voters().contains(this.identity.peer());
	}

	/** The leader has confirmed the vote of this server. */
	void vote(List<PeerId> peers) {
		this.role = Role.VOTER;
		this.identity = this.identity.withRemoved(false);
		voteWith(peers);
	}

	void voteWith(List<PeerId> peers) {
		this.actions.add(new Action.VoteWith(addresses(peers)));
	}

	void becomeClient(String reason, @Nullable ServerReport leader, List<ServerAddress> voting) {
		this.role = Role.CLIENT;
		this.actions.add((leader != null)
				? new Action.BecomeClient(reason, ServerAddress.parse(leader.getAddress()), leader.getTerm(), voting)
				: new Action.BecomeClient(reason, null, 0, voting));
	}

	List<ServerAddress> addresses(List<PeerId> peers) {
		return VoterState.addresses(peers, instance());
	}

	long dataSet() {
		return this.identity.dataSet();
	}

	static List<String> texts(List<?> servers) {
		return servers.stream().map(Object::toString).toList();
	}

	static List<PeerId> peers(Collection<String> texts) {
		return texts.stream().map(PeerId::parsePeer).toList();
	}

	/** The next state, and what to do, in this order. */
	record Result(VoterState state, List<Action> actions) {
	}

}
