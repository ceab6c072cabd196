package io.submarine.cluster.internal.server.raft;

import com.alipay.sofa.jraft.entity.LogId;
import io.submarine.cluster.internal.server.raft.VoteRules.Leader;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Server {@code a} is the voter in all tables. {@link ModelLog#parse} describes the
 * notation of logs.
 */
class VoteRulesTests {

	@ParameterizedTest(name = "{0}")
	@CsvSource(delimiter = '|', textBlock = """
			# Case                            | Voter's log           | Candidate's log       | Up to date
			the logs are equal                | 1:abc 1:write         | 1:abc 1:write         | true
			the candidate's log is longer     | 1:abc                 | 1:abc 1:write         | true
			the candidate's log is shorter    | 1:abc 1:write         | 1:abc                 | false
			a later term beats a longer log   | 1:abc 1:write 1:write | 1:abc 2:abc           | true
			an earlier term loses             | 1:abc 2:abc           | 1:abc 1:write 1:write | false
			a write has the term of its log   | 1:abc 2:abc 2:write   | 1:abc 2:abc           | false
			the voter's log is empty          | ''                    | 1:b                   | true
			""")
	void logsAreComparedByTheirLastTermAndThenByTheirLength(String name, String own, String candidate,
			boolean expected) {
		assertThat(isUpToDate(candidate, ModelLog.parse(own).summary)).isEqualTo(expected);
	}

	@ParameterizedTest(name = "{0}")
	@CsvSource(delimiter = '|', textBlock = """
			# Case                              | Voter's log                  | Candidate's log    | Up to date
			the candidate has the joint entry   | 1:ab 1:ab>b 1:b              | 1:ab 1:ab>b        | true
			writes follow the removal           | 1:ab 1:ab>b 1:b 1:write      | 1:ab 1:ab>b        | true
			the candidate lacks the joint entry | 1:ab 1:ab>b 1:b              | 1:ab               | false
			a new leader repeated that entry    | 1:ab 1:ab>b 2:ab>b 2:b       | 1:ab 1:ab>b        | false
			the change is still joint           | 1:ab 1:ab>b 1:write          | 1:ab 1:ab>b        | false
			another server is removed           | 1:abc 1:abc>ab 1:ab          | 1:abc 1:abc>ab     | false
			a new leader followed the removal   | 1:ab 1:ab>b 1:b 2:b          | 1:ab 1:ab>b 1:b    | false
			a joint entry was repeated          | 1:b 1:b>bc 2:b>bc            | 1:b 1:b>bc         | false
			""")
	void removedServerRequiresOnlyTheJointConfiguration(String name, String own, String candidate, boolean expected) {
		assertThat(isUpToDate(candidate, ModelLog.parse(own).summary)).isEqualTo(expected);
	}

	@ParameterizedTest(name = "a snapshot of {0} entries")
	@CsvSource({ "1, true", "2, true", "3, false", "4, false" })
	void removedServerAlsoRequiresTheEntriesOfItsSnapshot(int compacted, boolean expected) {
		LogSummary own = ModelLog.parse("1:ab 1:ab>b 1:write 1:b").compacted(compacted);
		assertThat(isUpToDate("1:ab 1:ab>b", own)).isEqualTo(expected);
	}

	/** The voter is in term 5, and has the log {@code 1:abc 1:write}. */
	@ParameterizedTest(name = "{0}")
	@CsvSource(delimiter = '|', textBlock = """
			# Case                           | Voter's leader | Candidate's term | Candidate's log        | Granted
			the leader is lost               | NONE           | 6                | 1:abc 1:write          | true
			the voter is one term ahead      | NONE           | 5                | 1:abc 1:write          | true
			the voter is two terms ahead     | NONE           | 4                | 1:abc 1:write          | false
			the candidate's log is shorter   | NONE           | 6                | 1:abc                  | false
			the voter has missed a change    | NONE           | 6                | 1:abc 1:write 1:abc>ad | true
			the voter follows a leader       | FOLLOWED       | 6                | 1:abc 1:write          | false
			that leader has been replaced    | FOLLOWED       | 7                | 1:abc 1:write 6:abc    | true
			the voter is the leader          | SELF           | 6                | 1:abc 1:write          | false
			""")
	void preVoteRequiresAPossibleVoteAndNoLeader(String name, Leader leader, long candidateTerm, String candidate,
			boolean expected) {
		assertThat(VoteRules.grantsPreVote(candidateTerm, ModelLog.parse(candidate).lastId(), 5, leader,
				ModelLog.id('a'), ModelLog.parse("1:abc 1:write").summary))
			.isEqualTo(expected);
	}

	/** The voter is in term 5. */
	@ParameterizedTest
	@CsvSource({ "FOLLOWED, 6, true", "FOLLOWED, 5, false", "SELF, 6, false", "NONE, 6, false" })
	void logEntryOfALaterTermProvesThatTheFollowedLeaderWasReplaced(Leader leader, long lastTerm, boolean expected) {
		assertThat(VoteRules.provesLaterLeader(new LogId(9, lastTerm), 5, leader)).isEqualTo(expected);
	}

	/** The voter is in term 5. */
	@ParameterizedTest(name = "{0}")
	@CsvSource(delimiter = '|', textBlock = """
			# Case                                 | Voter's leader | From it | Candidate's term | Result
			the leader has stepped down            | FOLLOWED       | true    | 6                | NONE
			a request from before its election     | FOLLOWED       | true    | 5                | FOLLOWED
			another server has lost its connection | FOLLOWED       | false   | 6                | FOLLOWED
			the voter is the leader                | SELF           | false   | 6                | SELF
			""")
	void followerStopsRelyingOnALeaderThatRequestsVotesForALaterTerm(String name, Leader leader, boolean fromLeader,
			long candidateTerm, Leader expected) {
		assertThat(VoteRules.leaderAfterRequest(leader, fromLeader, candidateTerm, 5)).isEqualTo(expected);
	}

	private static boolean isUpToDate(String candidate, LogSummary own) {
		return VoteRules.isUpToDate(ModelLog.parse(candidate).lastId(), ModelLog.id('a'), own);
	}

}
