package io.submarine.cluster.internal.server.voters;

/**
 * The phases of an instance with DNS discovery. The documentation of this package shows
 * the transitions. The phase is derived from the {@link InstanceState}, so it cannot
 * disagree with that state. A graceful shutdown can start in any phase and is tracked
 * separately, in {@link InstanceState.Application}.
 */
enum Phase {

	/**
	 * The instance knows no leader and is waiting for an election or for responses.
	 */
	DISCOVERING,

	/**
	 * Every address in DNS is responding, and no instance knows a leader.
	 */
	ROLL_CALL,

	/**
	 * The roll call has selected this instance to bootstrap or recover the cluster.
	 */
	CREATING,

	/**
	 * The instance knows a leader, but is not ready to act as a standby or a voter.
	 */
	JOINING,

	/**
	 * The instance knows a leader and acts as a client.
	 */
	STANDBY,

	/**
	 * The instance is a voter, and it is the leader or knows one.
	 */
	VOTER,

	/**
	 * The local data must not be used, so the Raft node stays stopped.
	 */
	REFUSED,

	/**
	 * The server is about to restart with different files and makes no more decisions.
	 */
	RESTARTING;

	static Phase of(InstanceState instance, VoterState.Role role) {
		InstanceState.Progress progress = instance.progress();
		if (progress.restarting()) {
			return RESTARTING;
		}
		if (progress.refusal() != null) {
			return REFUSED;
		}
		if (progress.attendance() != null) {
			return progress.begins() ? CREATING : ROLL_CALL;
		}
		if (!instance.contact().led()) {
			return DISCOVERING;
		}
		return switch (role) {
			case JOINING -> JOINING;
			case CLIENT -> STANDBY;
			case VOTER -> VOTER;
		};
	}

}
