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
 * The membership state of a server, which is kept from the start of the server until it
 * stops or restarts. It is immutable, and only {@link VoterStep} computes the next state.
 *
 * @param run the values that do not change until the server stops
 * @param identity the identity, which every decision stores on disk
 * @param role the role that the server currently acts in
 * @param voters the voters of the latest configuration in the local Raft log
 * @param others the sorted addresses of the servers that are polled for reports
 * @param leading whether the Raft node was the leader when the last decision started
 * @param confirmed on the leader, the voters after the last completed membership change;
 * empty until the leader has confirmed them
 * @param proposed on the leader, the target voters of the membership change in progress;
 * empty if no change is in progress
 * @param attempt the membership change that the leader is attempting, if any
 * @param changedNanos when this server last joined a cluster, gained or lost leadership,
 * or completed a membership change
 * @param knowsData whether this server has no data but has seen that its cluster has data
 * @param askedByVoter whether a voter of a bootstrapped cluster with the same server list
 * has requested this server's report, which shows that the cluster has data
 * @param quorumNanos when a majority of the voters first responded, or 0 if that has not
 * happened yet
 * @param mayElectEarly whether the server has neither known a leader nor started an early
 * election since it started
 */
record VoterState(VoterDriver.Run run, IdentityFile identity, Role role, Voters voters, List<ServerAddress> others,
		boolean leading, List<PeerId> confirmed, List<PeerId> proposed, @Nullable Attempt attempt, long changedNanos,
		boolean knowsData, boolean askedByVoter, long quorumNanos, boolean mayElectEarly) {

	static VoterState initial(VoterDriver.Run run, IdentityFile identity, boolean knowsData) {
		return new VoterState(run, identity, identity.isVoter() ? Role.VOTER : Role.JOINING,
				Voters.of(identity.voters()), List.of(), false, List.of(), List.of(), null, run.createdNanos(),
				knowsData, false, 0, true);
	}

	boolean hasVote() {
		return this.role == Role.VOTER;
	}

	/**
	 * Returns the addresses of the other servers that are voters or are being added as
	 * voters.
	 */
	List<ServerAddress> otherVoters() {
		PeerId self = this.identity.peer();
		return Stream.of(this.proposed, this.confirmed, this.voters.all())
			.flatMap(List::stream)
			.filter((voter) -> !voter.equals(self))
			.map(PeerIds::address)
			.distinct()
			.toList();
	}

	/**
	 * Returns, on the leader, the servers that are receiving a copy of the data in order
	 * to become voters.
	 */
	List<PeerId> newcomers() {
		return this.proposed.stream().filter((server) -> !this.voters.all().contains(server)).toList();
	}

	/**
	 * Returns whether this server holds any part of the Raft log. The last log index is
	 * unavailable while the lock of the Raft node is held, so a running node that knows
	 * of voters is also treated as having data.
	 */
	boolean hasData(StorageAccess.Data data) {
		return data.hasEntries() || (data.nodeStarted() && !this.identity.voters().isEmpty());
	}

	/**
	 * Returns whether a leader is known and this server's role matches the voters in its
	 * log. The log shows that the server is being added or removed before the leader
	 * confirms the change, so a mismatch means that the server should poll more often.
	 */
	boolean isStable(ServerAccess.Status status) {
		return status.leader() != null && this.role == (this.identity.isVoter() ? Role.VOTER : Role.CLIENT);
	}

	VoterRules rules(Voters known, StorageAccess.Store store, Map<ServerAddress, ServerReport> reports) {
		return new VoterRules(known, this.identity.dataSet(), store.formatLevel(), store.neededBytes(), reports);
	}

	/**
	 * The time at which the leader first attempted the current membership change, and the
	 * last failure of that change. Both are shown to operators.
	 */
	record Attempt(Instant since, @Nullable String failure) {
	}

	enum Role {

		/**
		 * The server is a voter.
		 */
		VOTER,

		/**
		 * The server is waiting to be added as a voter. Its application does not report
		 * readiness in this role.
		 */
		JOINING,

		/**
		 * The server does not currently expect to become a voter. Its application acts as
		 * a client of the other servers.
		 */
		CLIENT

	}

}
