package io.submarine.cluster.internal.transport.raft;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.google.protobuf.Message;
import io.submarine.cluster.internal.protocol.ServerReport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Tests the numbers of Raft requests and the creation of error responses. */
class RaftMessageTests {

	@ParameterizedTest
	@EnumSource(RaftRequestType.class)
	void eachRaftRequestTypeCanBeLookedUpByItsNumber(RaftRequestType type) {
		assertThat(RaftRequestType.ofFrame(type.frameType())).isSameAs(type);
		assertThat(RaftRequestType.ofFrame(-type.frameType())).isNull();
	}

	@ParameterizedTest
	@EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "REPORT")
	void errorIsWrappedInTheResponseClassOfEachRequestType(RaftRequestType type) {
		Message response = new RaftResponses().newResponse(type.response(), 42, "no %s", "way");
		assertThat(response).isInstanceOf(type.response().getClass());
		assertThat(response.isInitialized()).isTrue();
		assertThat(response.toString()).contains("42", "no way");
	}

	@Test
	void errorResponseToAPeerStatusRequestIsAnEmptyStatusMessage() {
		Message response = new RaftResponses().newResponse(RaftRequestType.REPORT.response(), 42, "no way");
		assertThat(response).isEqualTo(ServerReport.getDefaultInstance());
	}

	@Test
	void errorTextWithoutArgumentsIsNotFormatted() {
		ErrorResponse error = (ErrorResponse) new RaftResponses().newResponse(null, 1, "disk 100%full");
		assertThat(error.getErrorMsg()).isEqualTo("disk 100%full");
		AppendEntriesResponse answer = (AppendEntriesResponse) new RaftResponses()
			.newResponse(AppendEntriesResponse.getDefaultInstance(), 1, null);
		assertThat(answer.getErrorResponse().hasErrorMsg()).isFalse();
		assertThatIllegalArgumentException()
			.isThrownBy(() -> new RaftResponses().newResponse(PingRequest.getDefaultInstance(), 1, "x"));
	}

}
