package io.submarine.cluster.internal.server.raft;

import com.alipay.sofa.jraft.conf.Configuration;
import io.submarine.cluster.internal.protocol.FollowerTerm;
import io.submarine.cluster.internal.protocol.LeaderClaim;
import io.submarine.cluster.internal.protocol.LeaderClaims;
import io.submarine.cluster.internal.server.raft.VoteRules.Leader;
import io.submarine.cluster.internal.server.storage.StartupConfiguration;

/**
 * The decisions that {@link RaftModel} leaves to the library. Each method calls the real
 * rule, except for the last three, which state assumptions of the rules. A test weakens a
 * rule by overriding its method.
 */
class ModelRules {

	boolean grantsVote(int voter, LogSummary own, ModelLog candidateLog) {
		return VoteRules.isUpToDate(candidateLog.lastId(), ModelLog.id(voter), own);
	}

	/** Decides a pre-vote of a candidate that has reached the voter's term. */
	boolean grantsPreVote(int voter, LogSummary own, int term, Leader leader, int candidate, ModelLog candidateLog) {
		return VoteRules.grantsPreVote(term + 1L, candidateLog.lastId(), term, leader, ModelLog.id(voter), own);
	}

	boolean canConfirmReads(int leader, ModelLog log, int commitIndex) {
		return ReadRules.canConfirmReads(ModelLog.id(leader), log.summary.newest(), commitIndex);
	}

	boolean leadsAlone(int leader, ModelLog log, int commitIndex) {
		return ReadRules.leadsAlone(ModelLog.id(leader), log.summary.newest(), commitIndex);
	}

	boolean needsOneFollower(int leader, ModelLog log, int commitIndex) {
		return ReadRules.needsOneFollower(ModelLog.id(leader), log.summary.newest(), commitIndex);
	}

	LeaderClaim claim(int leader, int term, ModelLog log, int commitIndex) {
		return ReadRules.claim(ModelLog.id(leader), term, log.summary.newest(), commitIndex);
	}

	boolean isConfirmed(LeaderClaim claim, int server, int term) {
		return LeaderClaims.isConfirmed(claim,
				FollowerTerm.newBuilder().setFollower(ModelLog.id(server).toString()).setTerm(term).build());
	}

	int committedPrefix(ModelLog log, int term, int commitIndex) {
		return Math.toIntExact(AppendRules.committedPrefix(log.lastId(), term, commitIndex));
	}

	boolean needsNewTermAfterQuorumLoss(ModelLog log) {
		return ElectionRules.needsNewTerm(log.summary.newest(), false);
	}

	/** Returns the configuration that JRaft sees when a server starts with the log. */
	Configuration configurationAtStartup(ModelLog log) {
		return new StartupConfiguration(log.summary.newest().getConf(), null);
	}

	/**
	 * A server states its term after the read has begun, so it states at least the term
	 * that it had at that time.
	 */
	int lowestStatedTerm(int termAtStartOfRead) {
		return termAtStartOfRead;
	}

	/** JRaft's new leader appends its newest configuration again, even a joint one. */
	ModelLog withFirstEntryOfTerm(ModelLog log, int term) {
		return log.withConfiguration(term, log.voters, log.oldVoters);
	}

	/**
	 * A server that has lost its disk returns with a new ID, and so as another server.
	 */
	boolean keepsIdWithoutDisk() {
		return false;
	}

}
