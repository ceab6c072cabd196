package io.submarine.cluster.internal.transport;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.submarine.cluster.internal.protocol.Replies;
import io.submarine.cluster.internal.protocol.Requests;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.transport.guard.CallMetadata;

/** Calls a Raft method, which only servers may do. */
final class Impostor {

	private Impostor() {
	}

	/**
	 * Makes one call.
	 * @param real the identity for the connection
	 * @param claimed the identity in the call
	 * @return the status of the call
	 */
	static Status call(ClusterPort port, Identity real, Identity claimed, TransportSettings settings) throws Exception {
		CompletableFuture<Status> ended = new CompletableFuture<>();
		try (EventLoops loops = new EventLoops()) {
			ManagedChannel channel = ReconnectingChannel.newChannel(Loopback.address(port), real, loops.next(),
					settings, () -> {
					});
			ClientCall<Requests, Replies> call = channel.newCall(
					ClusterMethods.CALL.toBuilder().setFullMethodName("submarine.cluster.v1.Raft/STREAM").build(),
					CallOptions.DEFAULT.withWaitForReady());
			call.start(new ClientCall.Listener<>() {

				@Override
				public void onClose(Status status, Metadata trailers) {
					ended.complete(status);
				}

			}, CallMetadata.of(claimed));
			call.sendMessage(Requests.getDefaultInstance());
			call.halfClose();
			call.request(1);
			Status status = ended.get(60, TimeUnit.SECONDS);
			channel.shutdownNow();
			return status;
		}
	}

}
