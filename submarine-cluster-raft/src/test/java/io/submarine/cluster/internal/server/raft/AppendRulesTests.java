package io.submarine.cluster.internal.server.raft;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.server.raft.AppendRules.Admission;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class AppendRulesTests {

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			# Request  | Starts a term | Disk is full | Log is full | Voter | Result
			ENTRIES    | false         | false        | false       | true  | ACCEPT
			PROBE      | false         | false        | false       | false | ACCEPT
			ENTRIES    | false         | true         | false       | true  | REJECT
			ENTRIES    | true          | true         | false       | true  | REJECT
			PROBE      | true          | true         | false       | true  | REJECT_IF_LOGS_MATCH
			HEARTBEAT  | false         | true         | false       | true  | ACCEPT
			HEARTBEAT  | false         | true         | false       | false | REJECT
			ENTRIES    | false         | false        | true        | true  | REJECT
			ENTRIES    | true          | false        | true        | true  | ACCEPT
			PROBE      | false         | false        | true        | true  | REJECT_IF_LOGS_MATCH
			PROBE      | true          | false        | true        | true  | ACCEPT
			HEARTBEAT  | false         | false        | true        | false | ACCEPT
			""")
	void followerWithoutRoomRejectsEntriesButKeepsFollowing(Kind kind, boolean startsTerm, boolean noSpace,
			boolean logFull, boolean voter, Admission expected) {
		assertThat(AppendRules.admit(request(kind, 10, startsTerm ? 4 : 5), noSpace, logFull, voter))
			.isEqualTo(expected);
	}

	/** The follower's log ends at index 10. */
	@ParameterizedTest
	@CsvSource({ "ENTRIES, 11, true", "ENTRIES, 10, true", "ENTRIES, 9, false", "HEARTBEAT, 9, true",
			"HEARTBEAT, 8, false" })
	void requestForAnOlderEntryMayReadTheDisk(Kind kind, long previousIndex, boolean continuesLog) {
		assertThat(AppendRules.continuesLog(request(kind, previousIndex, 5), 10)).isEqualTo(continuesLog);
	}

	/** The request has term 5. An empty cell means that JRaft responds later. */
	@ParameterizedTest
	@CsvSource({ ", true", "5, true", "6, false" })
	void requestIsContactWithTheLeaderUnlessItsTermIsStale(Long responseTerm, boolean expected) {
		AppendEntriesResponse response = (responseTerm != null)
				? AppendEntriesResponse.newBuilder().setTerm(responseTerm).setSuccess(false).build() : null;
		assertThat(AppendRules.isFromCurrentLeader(request(Kind.ENTRIES, 10, 5), response)).isEqualTo(expected);
	}

	private static AppendEntriesRequest request(Kind kind, long previousIndex, long previousTerm) {
		AppendEntriesRequest.Builder request = AppendEntriesRequest.newBuilder()
			.setTerm(5)
			.setPrevLogIndex(previousIndex)
			.setPrevLogTerm(previousTerm);
		if (kind == Kind.ENTRIES) {
			request.addEntries(EntryMeta.newBuilder().setTerm(5).setType(EntryType.ENTRY_TYPE_NO_OP));
		}
		if (kind != Kind.HEARTBEAT) {
			request.setData(ByteString.EMPTY);
		}
		return request.buildPartial();
	}

	enum Kind {

		ENTRIES, PROBE, HEARTBEAT

	}

}
