package io.submarine.cluster.internal.transport;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.submarine.cluster.internal.protocol.TopicBatch;
import io.submarine.cluster.internal.protocol.TopicListenRequest;
import io.submarine.cluster.internal.security.Identity;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("server")
class ReconnectingChannelTests {

	private ReconnectingChannel channel;

	@ParameterizedTest
	@ValueSource(strings = { "start", "halfClose" })
	void callThatIsCanceledByAConcurrentCloseNotifiesItsListener(String step) {
		CompletableFuture<Status> closed = new CompletableFuture<>();
		try (EventLoops loops = new EventLoops(1)) {
			this.channel = new ReconnectingChannel(Loopback.ANY_PORT, new Identity(Loopback.CLUSTER, "test", false),
					loops.next(), Loopback.settings(new ClosingInterceptor(step)), () -> {
					}, (wasUp) -> {
					});
			this.channel.call(ClusterMethods.LISTEN, CallOptions.DEFAULT, TopicListenRequest.getDefaultInstance(),
					new ClientCall.Listener<TopicBatch>() {
						@Override
						public void onClose(Status status, Metadata trailers) {
							closed.complete(status);
						}
					})
				.request(1);
			assertThat(closed).succeedsWithin(Duration.ofSeconds(30)).isNotEqualTo(Status.OK);
		}
	}

	/**
	 * Closes the connection before one step of the first call, and then throws the
	 * exception that gRPC throws if its own threads interleave in the worst order.
	 */
	private final class ClosingInterceptor implements ClientInterceptor {

		private final String step;

		private boolean closed;

		ClosingInterceptor(String step) {
			this.step = step;
		}

		@Override
		public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
			return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
				@Override
				public void start(Listener<R> listener, Metadata headers) {
					before("start");
					super.start(listener, headers);
				}

				@Override
				public void halfClose() {
					before("halfClose");
					super.halfClose();
				}
			};
		}

		private void before(String current) {
			if (current.equals(this.step) && !this.closed) {
				this.closed = true;
				ReconnectingChannelTests.this.channel.close();
				throw new IllegalStateException("call was cancelled");
			}
		}

	}

}
