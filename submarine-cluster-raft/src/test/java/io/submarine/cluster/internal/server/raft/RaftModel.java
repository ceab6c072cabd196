package io.submarine.cluster.internal.server.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

import io.submarine.cluster.internal.protocol.LeaderClaim;
import io.submarine.cluster.internal.server.raft.VoteRules.Leader;

/**
 * A finite model of Raft with joint consensus as JRaft implements it, in which the
 * library's {@linkplain ModelRules rules} make their decisions.
 * <p>
 * Any voter may become a candidate at any time and in any later term, which covers all
 * timers and all rules about the order of candidates. A leader may change the voters to
 * any other set. It writes its log in parallel with the replication, so a crash can lose
 * entries that a follower already has. A lost message is a step that does not happen.
 * <p>
 * An election, a commit and the delivery of one log entry are single steps. The model has
 * no clocks or threads, and servers do not send snapshots. It leaves out failed
 * elections, which only raise terms, and assumes that a candidate learns the terms of the
 * voters.
 * <p>
 * A read is not a step, because every state is checked for a read that begins in it. If
 * one follower confirms the read, any number of steps can lie between the follower's
 * response and the leader's response, in either order.
 */
final class RaftModel {

	private final Bounds bounds;

	private final ModelRules rules;

	private final ModelLog empty = new ModelLog();

	private final int everyone;

	RaftModel(Bounds bounds, ModelRules rules) {
		this.bounds = bounds;
		this.rules = rules;
		this.everyone = (1 << bounds.servers()) - 1;
	}

	/** Returns the state in which the first server leads the first voters in term 1. */
	State initial() {
		ModelLog log = this.empty.withConfiguration(1, (1 << this.bounds.voters()) - 1, 0);
		List<Server> servers = new ArrayList<>(List.of(Server.leader(1, log, 1, 1)));
		for (int server = 1; server < this.bounds.servers(); server++) {
			servers.add(log.hasVoter(server) ? Server.follower(1, true, log) : Server.follower(0, false, this.empty));
		}
		return new State(servers, new History(log, 1 << 1, 0, 0, false, false));
	}

	// The steps

	void forEachStep(State state, Steps steps) {
		for (int id = 0; id < this.bounds.servers(); id++) {
			Server server = state.server(id);
			if (server.leads()) {
				failAsLeader(state, id, steps);
				replicate(state, id, steps);
				commit(state, id, steps);
				append(state, id, steps);
			}
			else {
				elect(state, id, steps);
				// NodeImpl.initBallotBox sets the commit index to the end of the log if
				// it counts one voter.
				if (Integer.bitCount(server.log().voters) == 1
						&& this.rules.configurationAtStartup(server.log()).getPeers().size() == 1) {
					steps.add(id, "restarts and treats its log as committed", state.withCommitted(server.log()));
				}
			}
			if (this.rules.keepsIdWithoutDisk()) {
				steps.add(id, "loses its disk", state.with(id, Server.follower(0, false, this.empty)));
			}
		}
	}

	private void elect(State state, int id, Steps steps) {
		ModelLog log = state.server(id).log();
		if (!log.hasVoter(id) || state.server(id).term() >= this.bounds.terms()) {
			return;
		}
		int accepting = votesFor(state, id);
		for (int term = state.server(id).term() + 1; term <= this.bounds.terms(); term++) {
			int electionTerm = term;
			int available = accepting & select((voter) -> state.server(voter).canVoteIn(electionTerm));
			for (int votes = 1; votes <= this.everyone; votes++) {
				// Further votes would only tell more servers the term, which a heartbeat
				// does as well.
				if ((votes & ~available) == 0 && isSmallestQuorum(log, votes, id)) {
					steps.add(id, "wins an election", elected(state, id, term, votes));
				}
			}
		}
	}

	private boolean isSmallestQuorum(ModelLog log, int votes, int candidate) {
		return ModelLog.contains(votes, candidate) && log.isQuorum(votes) && select((voter) -> voter != candidate
				&& ModelLog.contains(votes, voter) && log.isQuorum(votes & ~(1 << voter))) == 0;
	}

	private State elected(State state, int id, int term, int votes) {
		State next = state.with(state.history().withLeaderIn(term));
		for (int voter = 0; voter < this.bounds.servers(); voter++) {
			if (ModelLog.contains(votes, voter)) {
				next = next.with(voter, Server.follower(term, true, state.server(voter).log()));
			}
		}
		// In the worst case, the new leader knows of no committed entry.
		ModelLog log = state.server(id).log();
		return next.with(id, Server.leader(term, this.rules.withFirstEntryOfTerm(log, term), log.length, 0));
	}

	private void failAsLeader(State state, int id, Steps steps) {
		Server leader = state.server(id);
		ModelLog log = leader.log();
		// JRaft stops the election timer of a leader that is the only old voter.
		boolean stuck = log.oldVoters == (1 << id) && !this.rules.needsNewTermAfterQuorumLoss(log);
		steps.add(id, "loses its quorum", state.with(id, new Server(leader.term(), true, log, false, 0, 0, stuck, 0)));
		for (int kept = leader.durable(); kept <= log.length; kept++) {
			steps.add(id, "crashes", state.with(id, Server.follower(leader.term(), true, log.prefix(kept))));
		}
	}

	private void replicate(State state, int id, Steps steps) {
		Server leader = state.server(id);
		for (int other = 0; other < this.bounds.servers(); other++) {
			Server receiver = state.server(other);
			// After its first commit, a leader can also copy its log to a new server.
			boolean addressed = leader.log().hasVoter(other) || leader.commitIndex() > 0;
			if (other == id || receiver.term() > leader.term() || !addressed) {
				continue;
			}
			boolean voted = receiver.term() == leader.term() && receiver.voted();
			steps.add(other, "receives a heartbeat",
					state.with(other, Server.follower(leader.term(), voted, receiver.log())));
			if (!receiver.log().startsWith(leader.log())) {
				ModelLog log = leader.log().prefix(leader.log().commonPrefix(receiver.log()).length + 1);
				steps.add(other, "receives a log entry", state.with(other, Server.follower(leader.term(), voted, log)));
			}
		}
	}

	/**
	 * JRaft commits an entry of the current term when a quorum of that entry's
	 * configuration has stored it.
	 */
	private void commit(State state, int id, Steps steps) {
		Server leader = state.server(id);
		for (int index = leader.commitIndex() + 1; index <= leader.log().length; index++) {
			ModelLog prefix = leader.log().prefix(index);
			int stored = select((server) -> state.server(server).term() == leader.term()
					&& state.server(server).log().startsWith(prefix));
			if (prefix.term == leader.term() && prefix.isQuorum(stored)) {
				boolean needsOwnDisk = !prefix.isQuorum(stored & ~(1 << id));
				int durable = needsOwnDisk ? Math.max(index, leader.durable()) : leader.durable();
				steps.add(id, "commits", state.with(id, leader.withCommit(durable, index)).withCommitted(prefix));
			}
		}
	}

	private void append(State state, int id, Steps steps) {
		Server leader = state.server(id);
		ModelLog log = leader.log();
		History history = state.history();
		if (history.writes() < this.bounds.writes()) {
			steps.add(id, "appends a write",
					state.with(id, leader.with(log.withWrite(leader.term()))).with(history.withProposals(0, 1)));
		}
		if (leader.commitIndex() < log.configuration.length) {
			return;
		}
		if (log.oldVoters != 0) {
			steps.add(id, "leaves the joint configuration",
					state.with(id, leader.with(log.withConfiguration(leader.term(), log.voters, 0))));
		}
		else if (log.hasVoter(id) && history.changes() < this.bounds.changes()) {
			for (int voters = 1; voters <= this.everyone; voters++) {
				if (voters != log.voters && this.bounds.allowsChangeTo(voters)) {
					steps.add(id, "starts a membership change",
							state.with(id, leader.with(log.withConfiguration(leader.term(), voters, log.voters)))
								.with(history.withProposals(1, 0)));
				}
			}
		}
	}

	// The properties

	boolean satisfies(State state, Property property) {
		return switch (property) {
			case ELECTION_SAFETY -> !state.history().twoLeadersInOneTerm();
			case STATE_MACHINE_SAFETY -> !state.history().conflictingCommits();
			case LEADER_COMPLETENESS -> select((id) -> !state.hasAllCommits(id) && state.server(id).log().hasVoter(id)
					&& state.server(id).log().isQuorum(votesFor(state, id))) == 0;
			case LINEARIZABLE_READS -> select((id) -> state.server(id).leads()
					&& state.server(id).commitIndex() < state.history().committed().length
					&& confirmsReads(state, id)) == 0;
			case LINEARIZABLE_SHORT_READS ->
				select((id) -> state.server(id).leads() && oneFollowerConfirmsStaleRead(state, id)) == 0;
			case SAFE_COMMIT_NOTICES ->
				select((id) -> state.server(id).leads() && noticeCommitsWrongEntry(state, state.server(id))) == 0;
			case ELECTABILITY -> select((id) -> state.server(id).leads()) != 0 || everyQuorumCanElect(state);
			case LEADER_STABILITY -> select((id) -> state.server(id).leads() && canBeDisrupted(state, id)) == 0;
		};
	}

	/** Returns the servers that accept the log of the candidate. */
	private int votesFor(State state, int candidate) {
		return select((voter) -> this.rules.grantsVote(voter, state.server(voter).log().summary,
				state.server(candidate).log()));
	}

	/**
	 * Returns whether the leader confirms a read if all servers respond. After the
	 * library's rules, this method follows {@code NodeImpl.readLeader}.
	 */
	private boolean confirmsReads(State state, int id) {
		Server leader = state.server(id);
		ModelLog log = leader.log();
		if (this.rules.leadsAlone(id, log, leader.commitIndex())) {
			return true;
		}
		if (!this.rules.canConfirmReads(id, log, leader.commitIndex())) {
			return false;
		}
		int voters = Integer.bitCount(log.voters);
		int followers = log.voters & select((other) -> other != id && state.server(other).term() <= leader.term());
		return voters == 1 || (log.prefix(leader.commitIndex()).term == leader.term()
				&& 2 * (Integer.bitCount(followers) + 1) > voters);
	}

	/**
	 * Returns whether any server can confirm a claim that the leader makes now, although
	 * the claim lacks a write that was committed before the read started.
	 */
	private boolean oneFollowerConfirmsStaleRead(State state, int id) {
		Server leader = state.server(id);
		if (leader.commitIndex() >= state.history().committed().length
				|| !this.rules.needsOneFollower(id, leader.log(), leader.commitIndex())) {
			return false;
		}
		LeaderClaim claim = this.rules.claim(id, leader.term(), leader.log(), leader.commitIndex());
		return select((other) -> {
			int termAtStart = ModelLog.contains(leader.unaware(), other)
					? Math.min(leader.term(), state.server(other).term()) : state.server(other).term();
			return IntStream.rangeClosed(this.rules.lowestStatedTerm(termAtStart), this.bounds.terms())
				.anyMatch((term) -> this.rules.isConfirmed(claim, other, term));
		}) != 0;
	}

	private boolean noticeCommitsWrongEntry(State state, Server leader) {
		return select((id) -> {
			ModelLog log = state.server(id).log();
			int index = this.rules.committedPrefix(log, leader.term(), leader.commitIndex());
			return index > log.length || !state.history().committed().startsWith(log.prefix(index));
		}) != 0;
	}

	/**
	 * Returns whether every set of running servers can elect a leader, provided that the
	 * set is a quorum of the committed configuration and of all pending ones.
	 */
	private boolean everyQuorumCanElect(State state) {
		int[] supporters = new int[this.bounds.servers()];
		for (int id = 0; id < supporters.length; id++) {
			int candidate = id;
			Server server = state.server(id);
			if (server.log().hasVoter(id) && !server.electionTimerStopped()) {
				supporters[id] = select((voter) -> supportsAfterCompaction(state, voter, candidate));
			}
		}
		for (int running = 1; running <= this.everyone; running++) {
			int up = running;
			boolean quorum = state.history().committed().isQuorum(up)
					&& select((id) -> state.hasAllCommits(id) && !state.server(id).log().isQuorum(up)) == 0;
			if (quorum && (up & select((id) -> state.server(id).log().isQuorum(supporters[id] & up))) == 0) {
				return false;
			}
		}
		return true;
	}

	/**
	 * A voter demands most from a candidate if its snapshot covers all committed entries.
	 */
	private boolean supportsAfterCompaction(State state, int voter, int candidate) {
		ModelLog log = state.server(voter).log();
		LogSummary own = log.compacted(log.commonPrefix(state.history().committed()).length);
		ModelLog candidateLog = state.server(candidate).log();
		return this.rules.grantsVote(voter, own, candidateLog) && this.rules.grantsPreVote(voter, own,
				state.server(voter).term(), Leader.NONE, candidate, candidateLog);
	}

	/**
	 * Returns whether a server passes the pre-vote although a quorum follows the leader.
	 */
	private boolean canBeDisrupted(State state, int id) {
		Server leader = state.server(id);
		if (select((other) -> state.server(other).term() > leader.term()) != 0) {
			return false;
		}
		int informed = select((other) -> state.server(other).term() == leader.term());
		return select((candidate) -> {
			ModelLog log = state.server(candidate).log();
			if (candidate == id || !log.hasVoter(candidate)) {
				return false;
			}
			int withLeader = select(
					(voter) -> preVote(state, voter, (voter == id) ? Leader.SELF : Leader.FOLLOWED, candidate));
			int withoutLeader = select((voter) -> preVote(state, voter, Leader.NONE, candidate));
			for (int loyal = 1; loyal <= this.everyone; loyal++) {
				if ((loyal & ~informed) == 0 && ModelLog.contains(loyal, id) && !ModelLog.contains(loyal, candidate)
						&& leader.log().isQuorum(loyal)
						&& log.isQuorum((withLeader & loyal) | (withoutLeader & ~loyal))) {
					return true;
				}
			}
			return false;
		}) != 0;
	}

	private boolean preVote(State state, int voter, Leader leader, int candidate) {
		Server server = state.server(voter);
		return this.rules.grantsPreVote(voter, server.log().summary, server.term(), leader, candidate,
				state.server(candidate).log());
	}

	private int select(IntPredicate condition) {
		int selected = 0;
		for (int server = 0; server < this.bounds.servers(); server++) {
			if (condition.test(server)) {
				selected |= 1 << server;
			}
		}
		return selected;
	}

	/**
	 * What must hold in every state. The first three are from figure 3 of the Raft paper.
	 */
	enum Property {

		/** At most one leader is elected in each term. */
		ELECTION_SAFETY,

		/** No two different entries are committed at the same index. */
		STATE_MACHINE_SAFETY,

		/** Every server that could win an election has all committed entries. */
		LEADER_COMPLETENESS,

		/** A leader that can confirm a read knows of all committed entries. */
		LINEARIZABLE_READS,

		/**
		 * A claim that one follower confirms covers all entries that were committed
		 * before the read started.
		 */
		LINEARIZABLE_SHORT_READS,

		/** A leader's commit notice makes any server apply only committed entries. */
		SAFE_COMMIT_NOTICES,

		/** If there is no leader, every running quorum can elect one. */
		ELECTABILITY,

		/** No candidate passes the pre-vote while a quorum follows the leader. */
		LEADER_STABILITY

	}

	/**
	 * The size of the model.
	 *
	 * @param servers the number of servers
	 * @param voters how many of them are the first voters
	 * @param terms the last term
	 * @param changes the number of membership changes that may be started
	 * @param writes the number of writes, in addition to the first entry of each term
	 * @param newVoters the number of voters after a change, or 0 for any number
	 */
	record Bounds(int servers, int voters, int terms, int changes, int writes, int newVoters) {

		Bounds(int servers, int voters, int terms, int changes, int writes) {
			this(servers, voters, terms, changes, writes, 0);
		}

		boolean allowsChangeTo(int voters) {
			return this.newVoters == 0 || Integer.bitCount(voters) == this.newVoters;
		}

	}

	/**
	 * The state of one server.
	 *
	 * @param durable for a leader, how many entries are certainly on its disk
	 * @param unaware for a leader that lacks a committed entry, the servers that had not
	 * reached a later term when that entry was committed. A read may have begun then, and
	 * they may have stated their terms for it
	 */
	record Server(int term, boolean voted, ModelLog log, boolean leads, int durable, int commitIndex,
			boolean electionTimerStopped, int unaware) {

		static Server follower(int term, boolean voted, ModelLog log) {
			return new Server(term, voted, log, false, 0, 0, false, 0);
		}

		static Server leader(int term, ModelLog log, int durable, int commitIndex) {
			return new Server(term, true, log, true, durable, commitIndex, false, 0);
		}

		Server with(ModelLog longer) {
			return new Server(this.term, true, longer, true, this.durable, this.commitIndex, false, this.unaware);
		}

		Server withCommit(int durable, int commitIndex) {
			return new Server(this.term, true, this.log, true, durable, commitIndex, false, this.unaware);
		}

		Server withUnaware(int servers) {
			return new Server(this.term, true, this.log, true, this.durable, this.commitIndex, false, servers);
		}

		boolean canVoteIn(int electionTerm) {
			return this.term < electionTerm || (this.term == electionTerm && !this.voted);
		}

		@Override
		public String toString() {
			return "term %s%s [%s]".formatted(this.term, this.leads ? " (leader)" : "", this.log);
		}

	}

	/**
	 * What has happened so far.
	 *
	 * @param committed the longest log that any server has treated as committed
	 * @param termsWithLeader a bit for each term in which a leader was elected
	 */
	record History(ModelLog committed, int termsWithLeader, int changes, int writes, boolean twoLeadersInOneTerm,
			boolean conflictingCommits) {

		History withLeaderIn(int term) {
			return new History(this.committed, this.termsWithLeader | (1 << term), this.changes, this.writes,
					this.twoLeadersInOneTerm || (this.termsWithLeader & (1 << term)) != 0, this.conflictingCommits);
		}

		History withProposals(int moreChanges, int moreWrites) {
			return new History(this.committed, this.termsWithLeader, this.changes + moreChanges,
					this.writes + moreWrites, this.twoLeadersInOneTerm, this.conflictingCommits);
		}

		History withCommitted(ModelLog log) {
			return this.committed.startsWith(log) ? this : new History(log, this.termsWithLeader, this.changes,
					this.writes, this.twoLeadersInOneTerm, this.conflictingCommits || !log.startsWith(this.committed));
		}

	}

	record State(List<Server> servers, History history) {

		Server server(int id) {
			return this.servers.get(id);
		}

		boolean hasAllCommits(int id) {
			return server(id).log().startsWith(this.history.committed());
		}

		State with(int id, Server server) {
			Server[] changed = this.servers.toArray(new Server[0]);
			changed[id] = server;
			return new State(List.of(changed), this.history);
		}

		State with(History changed) {
			return new State(this.servers, changed);
		}

		State withCommitted(ModelLog log) {
			State next = with(this.history.withCommitted(log));
			for (int id = 0; id < this.servers.size(); id++) {
				Server server = server(id);
				if (server.leads() && server.unaware() == 0 && !next.hasAllCommits(id)) {
					next = next.with(id, server.withUnaware(serversUpTo(server.term())));
				}
			}
			return next;
		}

		private int serversUpTo(int term) {
			return IntStream.range(0, this.servers.size()).map((id) -> (server(id).term() <= term) ? 1 << id : 0).sum();
		}

	}

	interface Steps {

		void add(int server, String action, State next);

	}

}
