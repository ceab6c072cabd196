package io.submarine.cluster.internal.server.raft;

import java.util.List;

import com.alipay.sofa.jraft.entity.PeerId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * In all tables, the election timeout is 640 and its extension is 160. Times are relative
 * to the present, and an empty cell means that the event happened long ago.
 */
class ElectionRulesTests {

	/** The clock overflows shortly before this time, as {@link System#nanoTime} may. */
	private static final long NOW = Long.MIN_VALUE + 50;

	private static final List<PeerId> VOTERS = ModelLog.ids(ModelLog.setOf("abc"));

	@ParameterizedTest(name = "{0}")
	@CsvSource(delimiter = '|', textBlock = """
			# Case                          | Contact | Down | Voted | Yielded | Avoids | Suspended | Start | Extension
			a follower                      | -100    |      |       |         | false  | false     | -100  | 160
			a vote restarts the timeout     | -100    |      | -20   |         | false  | false     | -20   | 160
			yielding restarts the timeout   | -100    |      | -70   | -30     | false  | false     | -30   | 160
			the leader is down              | -100    | -10  |       |         | false  | false     | -100  | 0
			a candidate may be slow         | -100    | -60  | -20   |         | false  | false     | -20   | 160
			the server avoids leadership    | -100    |      |       | -30     | true   | false     | 1820  | 160
			elections are suspended         | -900    |      |       |         | false  | true      | 0     | 0
			""")
	void electionTimeoutStartsAtTheLastSignOfALeaderOrCandidate(String name, Long contact, Long down, Long voted,
			Long yielded, boolean avoids, boolean suspended, long start, long extension) {
		ElectionRules rules = new ElectionRules(NOW, 640, 160, at(contact), at(down), at(voted), at(yielded), false,
				avoids, suspended);
		assertThat(rules.timeoutStart() - NOW).isEqualTo(start);
		assertThat(rules.timeoutExtension()).isEqualTo(extension);
		assertThat(rules.mayElectEarly()).isEqualTo(!avoids);
	}

	@ParameterizedTest(name = "{0}")
	@CsvSource(delimiter = '|', textBlock = """
			# Case                            | Contact | Down | Knows a leader | Leader is down | Follows
			a recent heartbeat                | -100    |      | true           | false          | true
			within the extension              | -799    |      | true           | false          | true
			after the extension               | -800    |      | true           | false          | false
			a new term has begun              | -100    |      | false          | false          | false
			the leader's port is closed       | -100    | -10  | true           | true           | false
			a heartbeat followed the finding  | -10     | -100 | true           | false          | true
			the finding has expired           | -900    | -640 | true           | false          | false
			""")
	void serverFollowsItsLeaderUntilTheLeaderIsSilentOrDown(String name, Long contact, Long down, boolean knowsLeader,
			boolean leaderDown, boolean follows) {
		ElectionRules rules = rules(contact, down, null, false);
		assertThat(rules.isLeaderDown()).isEqualTo(leaderDown);
		assertThat(rules.followsLeader(knowsLeader)).isEqualTo(follows);
	}

	@ParameterizedTest
	@CsvSource({ ", true", "-2401, true", "-2400, false", "-1, false" })
	void serverYieldsAtMostOnceInThreeExtendedTimeouts(Long yielded, boolean expected) {
		assertThat(rules(null, null, yielded, false).yields()).isEqualTo(expected);
	}

	@ParameterizedTest(name = "{0}")
	@CsvSource(delimiter = '|', textBlock = """
			# Case                             | Contact | Yielded | To a lower ID | Counts
			there is no rival                  |         |         | false         | true
			the leader has returned            | -100    |         | false         | false
			the rival has a higher ID          |         | -10     | false         | true
			the rival has a lower ID           |         | -399    | true          | false
			that rival has not been elected    |         | -400    | true          | true
			""")
	void grantedPreVoteCountsUnlessItWouldDeposeALeaderOrSplitTheVote(String name, Long contact, Long yielded,
			boolean toLowerId, boolean expected) {
		assertThat(rules(contact, null, yielded, toLowerId).countsGrantedPreVote(true)).isEqualTo(expected);
	}

	@ParameterizedTest
	@CsvSource({ "-641, , true", "-640, , false", "-900, -100, false", "-100, -900, false" })
	void electionIsOverdueOneTimeoutAfterTheStartupAndTheLastContact(Long started, Long contact, boolean expected) {
		assertThat(rules(contact, null, null, false).isElectionOverdue(at(started))).isEqualTo(expected);
	}

	@ParameterizedTest
	@CsvSource({ "a, b, 20", "a, c, 100", "b, a, 20", "b, c, 100", "c, a, 20", "c, b, 100" })
	void survivorsTakeTheSameTurnsWhicheverVoterHasFailed(char failed, char self, long delay) {
		assertThat(rules(null, null, null, false).delaysAfterFailure(VOTERS, ModelLog.id(failed), ModelLog.id(self)))
			.containsExactly(delay, delay + 160, delay + 320, delay + 480, delay + 640);
	}

	@ParameterizedTest
	@CsvSource({ "a, b, true", "b, a, false" })
	void exactlyOneOfTwoRivalsTakesPrecedence(char rival, char self, boolean expected) {
		assertThat(ElectionRules.hasLowerId(ModelLog.id(rival).toString(), ModelLog.id(self))).isEqualTo(expected);
	}

	@ParameterizedTest
	@CsvSource({ "0, 213", "-200, 13", "-300, 0" })
	void restartedServerWaitsForAThirdOfTheTimeout(Long started, long delay) {
		assertThat(rules(null, null, null, false).delayAfterRestart(at(started))).isEqualTo(delay);
	}

	@ParameterizedTest
	@CsvSource({ "a, 80", "b, 160", "c, 240", "d, 80" })
	void votersTakeTurnsAfterASuspension(char self, long delay) {
		assertThat(rules(null, null, null, false).delayAfterSuspension(VOTERS, ModelLog.id(self))).isEqualTo(delay);
	}

	@ParameterizedTest
	@CsvSource({ "1:a 1:a>abc, false, true", "1:a 1:a>abc, true, false", "1:ab 1:ab>a, false, false",
			"1:a 1:a>ab 1:ab, false, false", "'', false, false" })
	void onlyAFormerOnlyVoterWithoutALeaderNeedsANewTerm(String log, boolean knowsLeader, boolean expected) {
		assertThat(ElectionRules.needsNewTerm(ModelLog.parse(log).summary.newest(), knowsLeader)).isEqualTo(expected);
	}

	private static ElectionRules rules(Long contact, Long down, Long yielded, boolean toLowerId) {
		return new ElectionRules(NOW, 640, 160, at(contact), at(down), at(null), at(yielded), toLowerId, false, false);
	}

	private static long at(Long relative) {
		return NOW + ((relative != null) ? relative : -100_000);
	}

}
