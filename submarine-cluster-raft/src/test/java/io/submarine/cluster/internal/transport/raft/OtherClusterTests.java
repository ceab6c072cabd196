package io.submarine.cluster.internal.transport.raft;

import java.util.concurrent.TimeUnit;

import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** A process may be a server of two clusters, each with its own port and credentials. */
@Tag("server")
class OtherClusterTests {

	@Test
	void voteRequestForTheRaftGroupOfAnotherClusterIsRejected() throws Exception {
		try (TwoPorts ports = new TwoPorts()) {
			ports.process(RequestVoteRequest.class, (context, request) -> context
				.sendResponse(RequestVoteResponse.newBuilder().setTerm(9).setGranted(true).build()));
			assertThat(vote(ports, ports.asked.cluster()).getGranted()).isTrue();
			assertThat(vote(ports, "other").getErrorResponse().getErrorMsg())
				.contains("Raft group or snapshot does not exist");
		}
	}

	private static RequestVoteResponse vote(TwoPorts ports, String group) throws Exception {
		RequestVoteRequest request = RequestVoteRequest.newBuilder()
			.setGroupId(group)
			.setServerId("a:1")
			.setPeerId("b:1")
			.setTerm(9)
			.setLastLogTerm(9)
			.setLastLogIndex(9)
			.setPreVote(false)
			.build();
		return (RequestVoteResponse) ports.invoke(ports.connected(), request, 60_000).get(60, TimeUnit.SECONDS);
	}

}
