package io.submarine.cluster.internal.server.voters;

/**
 * What a server has learned while it starts, which decides whether it may bootstrap a
 * cluster and when it may start an election.
 *
 * @param knowsData whether this server has no data but has seen that its cluster has data
 * @param askedByVoter whether a voter of a bootstrapped cluster with the same server list
 * has requested this server's report, which shows that the cluster has data
 * @param quorumNanos when a majority of the voters first responded, or 0 if that has not
 * happened yet
 * @param mayElectEarly whether the server has neither known a leader nor started an early
 * election since it started
 */
record StartupState(boolean knowsData, boolean askedByVoter, long quorumNanos, boolean mayElectEarly) {

	StartupState withKnowsData(boolean known) {
		return new StartupState(known, this.askedByVoter, this.quorumNanos, this.mayElectEarly);
	}

	StartupState withAskedByVoter() {
		return new StartupState(this.knowsData, true, this.quorumNanos, this.mayElectEarly);
	}

	StartupState withQuorumAt(long nanos) {
		return new StartupState(this.knowsData, this.askedByVoter, nanos, this.mayElectEarly);
	}

	StartupState withoutEarlyElection() {
		return new StartupState(this.knowsData, this.askedByVoter, this.quorumNanos, false);
	}

}
