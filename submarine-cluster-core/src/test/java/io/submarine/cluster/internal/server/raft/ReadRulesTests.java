package io.submarine.cluster.internal.server.raft;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

}
