package io.submarine.cluster.internal.transport;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.Replies;
import io.submarine.cluster.internal.protocol.Requests;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.transport.guard.CallMetadata;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Plain gRPC clients, as used from other languages. */
@Tag("server")
class PlainGrpcClientTests {

	private final Loopback loopback = new Loopback();

	private final ScriptedService service = ScriptedService.answering();

	private final ClusterPort port = this.loopback.port(this.service);

	private final ManagedChannel channel = ManagedChannelBuilder.forAddress("127.0.0.1", this.port.port())
		.usePlaintext()
		.build();

	@AfterEach
	void closeAll() throws InterruptedException {
		this.channel.shutdownNow().awaitTermination(60, TimeUnit.SECONDS);
		this.loopback.close();
	}

	@Test
	void plainGrpcClientReceivesAResponseToEachRequestOfACall() {
		Requests requests = Requests.newBuilder()
			.addRequests(Loopback.request(1))
			.addRequests(Loopback.request(2))
			.build();
		Replies replies = ask(ClusterMethods.CALL, requests,
				CallMetadata.of(new Identity(Loopback.CLUSTER, "python", false)));
		assertThat(replies.getRepliesList()).extracting(CallReply::getId).containsExactlyInAnyOrder(1L, 2L);
	}

	@Test
	void callWithoutRequestsSucceeds() {
		assertEnds(Status.Code.OK, "", () -> ask(ClusterMethods.CALL, Requests.getDefaultInstance(),
				CallMetadata.of(new Identity(Loopback.CLUSTER, "python", false))));
	}

	@Test
	void callWithoutIdentityHeadersIsRejected() {
		assertEnds(Status.Code.UNAUTHENTICATED, "submarine-cluster",
				() -> ask(ClusterMethods.CALL, Requests.getDefaultInstance(), new Metadata()));
	}

	@Test
	void callerOfAnEarlierReleaseIsRejectedWithTheUpgradeStep() {
		Metadata headers = new Metadata();
		headers.put(Metadata.Key.of("submarine-cluster", Metadata.ASCII_STRING_MARSHALLER), Loopback.CLUSTER);
		headers.put(Metadata.Key.of("submarine-member", Metadata.ASCII_STRING_MARSHALLER), "earlier");
		assertEnds(Status.Code.UNAUTHENTICATED, "stop all instances of the earlier release",
				() -> ask(ClusterMethods.CALL, Requests.newBuilder().addRequests(Loopback.request(1)).build(),
						headers));
	}

	@Test
	void callerFromAnotherClusterIsRejected() {
		assertEnds(Status.Code.FAILED_PRECONDITION, "workbench-server", () -> ask(ClusterMethods.CALL,
				Requests.getDefaultInstance(), CallMetadata.of(new Identity("workbench-server", "python", false))));
	}

	@Test
	void clientMayNotCallRaftMethods() {
		assertEnds(Status.Code.PERMISSION_DENIED, "servers", () -> ask(method("submarine.cluster.v1.Raft/PING"),
				Requests.getDefaultInstance(), CallMetadata.of(new Identity(Loopback.CLUSTER, "python", false))));
	}

	@Test
	void unknownGrpcMethodIsRejected() {
		assertEnds(Status.Code.UNIMPLEMENTED, "",
				() -> ask(method("com.alipay.sofa.jraft.rpc.CliRequests$GetLeaderRequest/_call"),
						Requests.getDefaultInstance(),
						CallMetadata.of(new Identity(Loopback.CLUSTER, "python", true))));
	}

	private static MethodDescriptor<Requests, Replies> method(String name) {
		return ClusterMethods.CALL.toBuilder().setFullMethodName(name).build();
	}

	private void assertEnds(Status.Code code, String words, Runnable call) {
		assertThatExceptionOfType(CompletionException.class).isThrownBy(call::run)
			.withMessageContaining(words)
			.havingCause()
			.asInstanceOf(InstanceOfAssertFactories.type(StatusRuntimeException.class))
			.returns(code, (failure) -> failure.getStatus().getCode());
		assertThat(this.service.requests).isEmpty();
	}

	private <Q, R> R ask(MethodDescriptor<Q, R> method, Q request, Metadata metadata) {
		CompletableFuture<R> answer = new CompletableFuture<>();
		ClientCall<Q, R> call = this.channel.newCall(method, CallOptions.DEFAULT);
		call.start(new ClientCall.Listener<>() {

			@Override
			public void onMessage(R message) {
				answer.complete(message);
			}

			@Override
			public void onClose(Status status, Metadata trailers) {
				answer.completeExceptionally(status.asRuntimeException());
			}

		}, metadata);
		call.sendMessage(request);
		call.halfClose();
		call.request(1);
		return answer.orTimeout(60, TimeUnit.SECONDS).join();
	}

}
