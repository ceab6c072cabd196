package io.submarine.cluster.internal.server.voters;

import java.util.List;

import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Moment;

/**
 * Holds the current {@link VoterState} of a server, and advances that state by one step
 * at a time. This class is thread-safe.
 *
 * @param <M> the type of the state that depends on the mode
 */
final class VoterMachine<M extends VoterState.Mode<M>> {

	private volatile VoterState<M> state;

	VoterMachine(VoterState<M> initial) {
		this.state = initial;
	}

	VoterState<M> state() {
		return this.state;
	}

	/**
	 * Returns the rules for the current state, for queries that do not change the state.
	 */
	VoterStep<M> rules(Clock clock) {
		VoterState<M> present = this.state;
		return present.mode().newStep(present, clock.now());
	}

	/**
	 * Applies an observation to the state, and returns the actions that the caller must
	 * execute. The lock is never held while actions are executed. A JRaft callback may
	 * run a step while holding the lock of the Raft node, so calling JRaft with this lock
	 * held could deadlock.
	 */
	synchronized List<Action> step(Observation observation, Moment now) {
		VoterStep.Result<M> result = VoterStep.step(this.state, observation, now);
		this.state = result.state();
		return result.actions();
	}

}
