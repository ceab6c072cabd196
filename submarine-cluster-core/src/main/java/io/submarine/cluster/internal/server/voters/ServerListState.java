package io.submarine.cluster.internal.server.voters;

import java.util.Map;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.support.concurrent.Moment;

/**
 * The state that a server with a server list needs in addition to the common
 * {@link VoterState}. Only {@link ServerListStep} computes the next state.
 *
 * @param knowsData whether this server has no data but has seen that its cluster has data
 * @param askedByVoter whether a voter of a bootstrapped cluster with the same server list
 * has requested this server's report, which shows that the cluster has data
 * @param quorumNanos when a majority of the voters first responded, or 0 if that has not
 * happened yet
 * @param mayElectEarly whether the server has neither known a leader nor started an early
 * election since it started
 */
record ServerListState(boolean knowsData, boolean askedByVoter, long quorumNanos,
		boolean mayElectEarly) implements VoterState.Mode<ServerListState> {

	ServerListState withKnowsData(boolean known) {
		return new ServerListState(known, this.askedByVoter, this.quorumNanos, this.mayElectEarly);
	}

	ServerListState withAskedByVoter() {
		return new ServerListState(this.knowsData, true, this.quorumNanos, this.mayElectEarly);
	}

	ServerListState withQuorumAt(long nanos) {
		return new ServerListState(this.knowsData, this.askedByVoter, nanos, this.mayElectEarly);
	}

	ServerListState withoutEarlyElection() {
		return new ServerListState(this.knowsData, this.askedByVoter, this.quorumNanos, false);
	}

	@Override
	public ServerListStep newStep(VoterState<ServerListState> state, Moment now) {
		return new ServerListStep(state, now);
	}

	@Override
	public Map<Integer, ServerAddress> addresses() {
		return Map.of();
	}

}
