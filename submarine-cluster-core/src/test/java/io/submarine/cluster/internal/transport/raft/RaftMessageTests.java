package io.submarine.cluster.internal.transport.raft;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.google.protobuf.Message;
import io.grpc.Drainable;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.submarine.cluster.internal.protocol.ServerReport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Tests the serialization of Raft messages and the creation of error responses. */
class RaftMessageTests {

	@Test
	void raftFrameSurvivesASerializationRoundTrip() throws IOException {
		ReadIndexRequest request = ReadIndexRequest.newBuilder().setGroupId("g").setServerId("a:1").build();
		RaftFrame frame = new RaftFrame(Long.MIN_VALUE + 5, RaftRequestType.READ_INDEX, request);
		assertThat(RaftFrame.REQUESTS.parse(new ByteArrayInputStream(bytes(frame)))).isEqualTo(frame);
	}

	private static byte[] bytes(RaftFrame frame) throws IOException {
		ByteArrayOutputStream bytes = new ByteArrayOutputStream();
		((Drainable) RaftFrame.REQUESTS.stream(frame)).drainTo(bytes);
		return bytes.toByteArray();
	}

	@Test
	void corruptRaftFrameIsRejected() throws IOException {
		ReadIndexRequest request = ReadIndexRequest.newBuilder().setGroupId("g").setServerId("a:1").build();
		byte[] bytes = bytes(new RaftFrame(1, RaftRequestType.READ_INDEX, request));
		for (int i = 9; i < bytes.length; i++) {
			byte[] damaged = bytes.clone();
			damaged[i] ^= 4;
			assertThatExceptionOfType(StatusRuntimeException.class)
				.isThrownBy(() -> RaftFrame.REQUESTS.parse(new ByteArrayInputStream(damaged)))
				.returns(Status.Code.DATA_LOSS, (failure) -> failure.getStatus().getCode());
		}
	}

	@ParameterizedTest
	@EnumSource(RaftRequestType.class)
	void eachRaftRequestTypeCanBeLookedUpByItsNumber(RaftRequestType type) {
		assertThat(RaftRequestType.numbered(type.number())).isSameAs(type);
		assertThat(RaftRequestType.numbered(-type.number())).isNull();
	}

	@Test
	void bytesThatAreNotARaftFrameAreRejected() {
		for (byte[] bytes : new byte[][] { {}, new byte[8], new byte[9], { 0, 0, 0, 0, 0, 0, 0, 1, 127 },
				{ 0, 0, 0, 0, 0, 0, 0, 1, 8 } }) {
			assertThatExceptionOfType(StatusRuntimeException.class)
				.isThrownBy(() -> RaftFrame.REQUESTS.parse(new ByteArrayInputStream(bytes)))
				.returns(Status.Code.INVALID_ARGUMENT, (failure) -> failure.getStatus().getCode());
		}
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
