package io.submarine.cluster.internal.server.raft;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import io.submarine.cluster.internal.protocol.FollowerTerm;
import io.submarine.cluster.internal.protocol.LeaderClaim;
import io.submarine.cluster.internal.protocol.LeaderClaims;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Server {@code a} is the leader. {@link ModelLog#parse} describes the notation of logs.
 */
class ReadRulesTests {

	@ParameterizedTest(name = "{0}")
	@CsvSource(delimiter = '|', textBlock = """
			# Case                              | Leader's log         | Commit index | Confirms reads | Leads alone
			three voters                        | 1:abc                | 1            | true           | false
			a write is pending                  | 1:abc 1:write        | 1            | true           | false
			the only voter                      | 1:a 1:write          | 1            | true           | true
			JRaft delays a new leader itself    | 1:abc 2:abc          | 1            | true           | false
			the only voter after a restart      | 1:a 1:write 2:a      | 2            | false          | false
			a second voter is being added       | 1:a 1:a>ab           | 1            | false          | false
			a third voter is being added        | 1:ab 1:ab>abc        | 1            | false          | false
			a voter is being replaced           | 1:abc 1:abc>abd      | 1            | false          | false
			that joint entry is committed       | 1:abc 1:abc>abd      | 2            | true           | false
			the final entry is pending          | 1:ab 1:ab>abc 1:abc  | 2            | true           | false
			the other voter is being removed    | 1:ab 1:ab>a          | 2            | true           | false
			that removal is not committed       | 1:ab 1:ab>a 1:a      | 2            | false          | false
			that removal is committed           | 1:ab 1:ab>a 1:a      | 3            | true           | true
			the leader is being removed         | 1:abc 1:abc>bc       | 2            | false          | false
			the leader has been removed         | 1:ab 1:ab>b 1:b      | 3            | false          | false
			the configuration is not known      | ''                   | 3            | false          | false
			""")
	void leaderConfirmsReadsOnlyIfJRaftContactsAQuorumAndKnowsTheCommitIndex(String name, String log, long commitIndex,
			boolean confirms, boolean alone) {
		ConfigurationEntry newest = ModelLog.parse(log).summary.newest();
		assertThat(ReadRules.canConfirmReads(ModelLog.id('a'), newest, commitIndex)).isEqualTo(confirms);
		assertThat(ReadRules.leadsAlone(ModelLog.id('a'), newest, commitIndex)).isEqualTo(alone);
	}

	@ParameterizedTest(name = "{0}")
	@CsvSource(delimiter = '|', textBlock = """
			# Case                          | Leader's log            | Commit index | One follower suffices
			three voters                    | 1:abc                   | 1            | true
			a write is pending              | 1:abc 1:write           | 1            | true
			a new leader                    | 1:abc 2:abc             | 1            | false
			two voters                      | 1:ab                    | 1            | false
			four voters                     | 1:abcd                  | 1            | false
			a voter is being replaced       | 1:abc 1:abc>abd         | 2            | false
			the final entry is pending      | 1:abcd 1:abcd>abc 1:abc | 2            | false
			the final entry is committed    | 1:abcd 1:abcd>abc 1:abc | 3            | true
			the leader has been removed     | 1:abcd 1:abcd>bcd 1:bcd | 3            | false
			the configuration is not known  | ''                      | 3            | false
			""")
	void oneFollowerSufficesOnlyAmongThreeCommittedVoters(String name, String log, long commitIndex, boolean suffices) {
		ConfigurationEntry newest = ModelLog.parse(log).summary.newest();
		assertThat(ReadRules.needsOneFollower(ModelLog.id('a'), newest, commitIndex)).isEqualTo(suffices);
	}

	@ParameterizedTest(name = "{0}")
	@CsvSource(delimiter = '|', textBlock = """
			# Case                          | Server           | Term | Data set | Confirms
			a follower                      | 127.0.0.1:7001:2 | 2    | 0        | true
			the other follower              | 127.0.0.1:7002:3 | 2    | 0        | true
			the leader                      | 127.0.0.1:7000:1 | 2    | 0        | false
			no voter                        | 127.0.0.1:7003:4 | 2    | 0        | false
			a follower with a new disk      | 127.0.0.1:7001:9 | 2    | 0        | false
			a later term                    | 127.0.0.1:7001:2 | 3    | 0        | false
			another data set                | 127.0.0.1:7001:2 | 2    | 5        | false
			""")
	void onlyAFollowerInTheSameTermAndDataSetConfirmsAClaim(String name, String server, long term, long dataSet,
			boolean confirms) {
		LeaderClaim claim = ReadRules.claim(ModelLog.id('a'), 2, ModelLog.parse("1:abc 2:abc").summary.newest(), 2);
		FollowerTerm stated = FollowerTerm.newBuilder().setFollower(server).setTerm(term).setDataSet(dataSet).build();
		assertThat(LeaderClaims.isConfirmed(claim, stated)).isEqualTo(confirms);
	}

}
