package io.submarine.cluster.internal.server.voters;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;

/**
 * What one run of a server knows about the voters. Only {@link VoterStep} makes the next
 * one.
 *
 * @param run what does not change until the server stops
 * @param voters the newest voters in the log
 * @param others the servers that are asked for reports, sorted
 * @param knowsData whether this server has no data, and has seen that its cluster has
 * some
 * @param askedByVoter whether a voter with the same server list has asked, whose cluster
 * has data
 * @param leading whether the Raft node led when the last decision began
 * @param confirmed as leader: the voters after the last completed change; empty until
 * that is known
 * @param proposed as leader: the voters after the change in flight; empty if there is
 * none
 * @param proposedNanos when that change began
 * @param attempt as leader: the change that it tries
 * @param changedNanos when this server joined, began or ceased to lead, or completed a
 * change
 * @param quorumNanos when most voters had answered for the first time; 0 before
 * @param mayElectEarly whether this run has neither known a leader nor begun an early
 * election
 * @param instance {@code null} with a fixed server list
 */
record VoterState(VoterDriver.Run run, IdentityFile identity, Role role, Voters voters, List<ServerAddress> others,
		boolean knowsData, boolean askedByVoter, boolean leading, List<PeerId> confirmed, List<PeerId> proposed,
		long proposedNanos, @Nullable Attempt attempt, long changedNanos, long quorumNanos, boolean mayElectEarly,
		@Nullable InstanceState instance) {

	static VoterState initial(VoterDriver.Run run, IdentityFile identity, boolean knowsData) {
		return new VoterState(run, identity, identity.isVoter() ? Role.VOTER : Role.JOINING,
				Voters.of(identity.voters()), List.of(), knowsData, false, false, List.of(), List.of(), 0, null,
				run.createdNanos(), 0, true,
				(run.instance() != null) ? InstanceState.initial(run.createdNanos()) : null);
	}

	boolean hasVote() {
		return this.role == Role.VOTER;
	}

	/** The other servers that vote, or are about to. */
	List<ServerAddress> otherVoters() {
		PeerId self = this.identity.peer();
		return Stream.of(this.proposed, this.confirmed, this.voters.all())
			.flatMap(List::stream)
			.filter((voter) -> !voter.equals(self))
			.map((voter) -> (this.instance != null) ? this.instance.known().address(voter) : PeerIds.address(voter))
			.distinct()
			.toList();
	}

	/** As leader: the servers that get the data, and then a vote. */
	List<PeerId> newcomers() {
		return this.proposed.stream().filter((server) -> !this.voters.all().contains(server)).toList();
	}

	/** As leader: the leaving instances that neither vote nor are about to. */
	List<Integer> released() {
		return (this.instance == null || this.confirmed.isEmpty()) ? List.of()
				: this.instance.leaving()
					.stream()
					.filter((id) -> Stream.of(this.proposed, this.confirmed, this.voters.all())
						.noneMatch((peers) -> peers.contains(PeerIds.ofInstance(id))))
					.toList();
	}

	/** Where some servers are, sorted. */
	static List<ServerAddress> addresses(List<PeerId> peers, @Nullable InstanceState instance) {
		return PeerIds.addresses(peers, (instance != null) ? instance.known().addresses() : Map.of());
	}

	/**
	 * Whether the Raft node has a part of the log. Its index is not known while it is
	 * locked.
	 */
	boolean hasData(VoterHost.Data data) {
		return data.hasEntries() || (data.nodeStarted() && !this.identity.voters().isEmpty());
	}

	/**
	 * The log tells a server that its vote comes or goes before the leader confirms it.
	 */
	boolean isStable(VoterHost.Status status) {
		return status.leader() != null && this.role == (this.identity.isVoter() ? Role.VOTER : Role.CLIENT);
	}

	VoterRules rules(Voters known, VoterHost.Store store, Map<ServerAddress, ServerReport> reports) {
		return new VoterRules(known, this.identity.dataSet(), store.formatLevel(), store.neededBytes(), reports);
	}

	/** Since when a leader tries a change, and the last failure, for operators. */
	record Attempt(Instant since, String failure) {
	}

	enum Role {

		/** Has a vote. */
		VOTER,

		/** Expects a vote. Its process is not ready before it has one. */
		JOINING,

		/** Expects no vote now. Its process uses the other servers. */
		CLIENT

	}

}
