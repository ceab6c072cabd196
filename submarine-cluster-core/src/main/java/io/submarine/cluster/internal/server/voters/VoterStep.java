package io.submarine.cluster.internal.server.voters;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.voters.Action.Plain;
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
 * This base class contains the logic that does not depend on how servers find each other.
 * It tracks the voters in the log and the leadership, and it carries out membership
 * changes. The subclasses {@link ServerListStep} and {@link DatabaseStep} decide which
 * servers should be voters.
 * <p>
 * A server that has been removed keeps its files and its running Raft node, and only
 * rejects client requests. Raft remains safe when a removed node keeps running, so no
 * harm is done if a server wrongly concludes from an outdated report that it has been
 * removed.
 *
 * @param <M> the type of the state that the subclass maintains
 */
abstract sealed class VoterStep<M extends VoterState.Mode<M>> permits ServerListStep, DatabaseStep {

	final VoterState<M> before;

	final VoterDriver.Run run;

	final Moment now;

	final List<Action> actions = new ArrayList<>();

	VoterState.Membership membership;

	VoterState.Leadership leadership;

	VoterStep(VoterState<M> state, Moment now) {
		this.before = state;
		this.run = state.run();
		this.now = now;
		this.membership = state.membership();
		this.leadership = state.leadership();
	}

	static <M extends VoterState.Mode<M>> Result<M> step(VoterState<M> state, Observation observation, Moment now) {
		VoterStep<M> step = state.mode().newStep(state, now);
		step.observe(observation);
		return new Result<>(new VoterState<>(step.run, step.membership, step.leadership, step.mode()), step.actions);
	}

	/**
	 * Handles the start of the server. Starts the Raft node, unless the reports of other
	 * servers must be checked first.
	 */
	abstract void start(StorageAccess.Data data);

	/**
	 * Handles a request from another server for this server's report.
	 */
	abstract void asked(ServerReport caller);

	abstract void decide(Survey survey);

	/**
	 * Returns the part of the next state that the subclass maintains.
	 */
	abstract M mode();

	// The driver calls the following queries on a step that it then discards.

	/**
	 * Returns how often the other servers are polled in the current state.
	 * @param stable the result of {@link #isStable}
	 * @param serving whether this server is the leader and is ready to serve clients
	 */
	abstract Polling polling(boolean stable, boolean serving);

	/**
	 * Returns whether nothing is expected to change soon, so that the server can poll
	 * less often.
	 */
	abstract boolean isStable(StatusAccess.Status status);

	/**
	 * Returns whether this server knows of no other server and cannot discover one.
	 */
	abstract boolean isAlone();

	/**
	 * Returns whether a server is polled as soon as a connection to it is established.
	 */
	abstract boolean pollsOnConnect(ServerAddress other);

	/**
	 * Returns whether the report that a caller sent with its request is stored like a
	 * response.
	 */
	abstract boolean storesRequestOf(ServerReport caller);

	/**
	 * Returns whether the leader keeps sending its overview to this server.
	 */
	abstract boolean hearsFromLeader();

	/**
	 * Returns whether it is a mistake to reach a server under an address other than its
	 * own.
	 */
	abstract boolean reportsAliases();

	/**
	 * Returns how long the server may wait for the same reason before it logs a warning.
	 */
	abstract long quietNanos();

	/**
	 * Adds the fields to this server's report that depend on how servers find each other.
	 */
	abstract void describe(ServerReport.Builder report, StorageAccess.Data data, StorageAccess.Store store);

	/**
	 * Returns, on the leader, the IDs of the instances that are shutting down and may
	 * exit now. These instances are not voters and are not being added as voters.
	 */
	abstract List<Integer> released();

	/**
	 * Checks whether an operator may recover the cluster on this server.
	 * @param lost the addresses that the operator has declared lost
	 * @param recent the reports that were collected for the request
	 */
	abstract Decision mayRecover(Collection<ServerAddress> lost, Map<ServerAddress, ServerReport> recent,
			StorageAccess.Store store);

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
		else if (observation instanceof Observation.ChangeBegins begins) {
			this.leadership = this.leadership.changeBegun(begins.change().after(), this.now.nanos());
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
	 * Returns the report of the leader of this data set, or {@code null} if none has
	 * reported. Only leaders that have confirmed their voters are considered. If there
	 * are several, the one with the highest term is returned.
	 */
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

	/**
	 * Sets the servers that this server stays connected to and polls for reports.
	 */
	void connect(Set<ServerAddress> servers) {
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
	boolean mayChangeVoters() {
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
	 * @param successor the server to transfer leadership to, or {@code null} for the
	 * voter with the most up-to-date log
	 */
	void changeTo(@Nullable List<PeerId> next, @Nullable ServerAddress successor) {
		if (next == null) {
			this.leadership = this.leadership.withAttempt(null);
		}
		else if (next.contains(identity().peer())) {
			change(voters().current(), next);
		}
		else {
			// If the transfer fails, the next decision requests it again.
			this.actions.add(new Action.TransferLeadership(successor));
		}
	}

	/**
	 * Appends the start time and the last failure of the current membership change, if
	 * there is one, to the leader's reason for waiting.
	 */
	Decision withAttempt(Decision waitingFor) {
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

	boolean isLoggedVoter() {
		return identity().voters().contains(identity().peer());
	}

	/**
	 * Adopts the voter role after the leader has confirmed that this server is a voter.
	 */
	void vote(List<PeerId> peers) {
		this.membership = this.membership.withRole(Role.VOTER);
		this.membership = this.membership.withRemoved(false);
		voteWith(peers);
	}

	void voteWith(List<PeerId> peers) {
		this.actions.add(new Action.VoteWith(addresses(peers)));
	}

	void becomeClient(Decision reason, @Nullable ServerReport leader, List<ServerAddress> voting) {
		this.membership = this.membership.withRole(Role.CLIENT);
		this.actions.add((leader != null)
				? new Action.BecomeClient(reason, ServerAddress.parse(leader.getAddress()), leader.getTerm(), voting)
				: new Action.BecomeClient(reason, null, 0, voting));
	}

	List<ServerAddress> addresses(List<PeerId> peers) {
		return PeerIds.addresses(peers, mode().addresses());
	}

	long dataSet() {
		return identity().dataSet();
	}

	IdentityFile identity() {
		return this.membership.identity();
	}

	Role role() {
		return this.membership.role();
	}

	Voters voters() {
		return this.membership.voters();
	}

	List<ServerAddress> others() {
		return this.membership.others();
	}

	boolean leading() {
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
	record Result<M extends VoterState.Mode<M>>(VoterState<M> state, List<Action> actions) {
	}

	/**
	 * The work of a polling round.
	 *
	 * @param allNanos the minimum interval at which all other servers are polled
	 * @param voters whether the voters are polled in the remaining rounds
	 * @param onChange whether a voter sends its report to the leader when the report has
	 * changed, so that a quiet cluster can skip requests and decisions
	 */
	record Polling(long allNanos, boolean voters, boolean onChange) {

		static final long NEVER = Long.MAX_VALUE;

	}

}
