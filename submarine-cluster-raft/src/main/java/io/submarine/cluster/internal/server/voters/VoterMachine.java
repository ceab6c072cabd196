package io.submarine.cluster.internal.server.voters;

import java.util.List;
import java.util.function.Consumer;

import io.submarine.cluster.internal.support.concurrent.Moment;

/**
 * Holds the current {@link VoterState} of a server, and advances that state by one step
 * at a time. This class is thread-safe.
 */
final class VoterMachine {

	private volatile VoterState state;

	VoterMachine(VoterState initial) {
		this.state = initial;
	}

	VoterState state() {
		return this.state;
	}

	/**
	 * Applies an observation to the state, and returns the actions that the caller must
	 * execute. The lock is never held while actions are executed. A JRaft callback may
	 * run a step while holding the lock of the Raft node, so calling JRaft with this lock
	 * held could deadlock.
	 */
	synchronized List<Action> step(Consumer<VoterStep> observation, Moment now) {
		VoterStep step = new VoterStep(this.state, now);
		observation.accept(step);
		this.state = step.state();
		return step.actions();
	}

}
